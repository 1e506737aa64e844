/// The version of this program, equal to that of the newest release in CHANGELOG.md.
package enum Version {
  /// The semantic version, without a leading `v`.
  package static let current = "0.7.0"
}
