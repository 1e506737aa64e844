/// The version of this program, equal to that of the newest release in CHANGELOG.md.
@_documentation(visibility: internal)
public enum Version {
  /// The semantic version, without a leading `v`.
  public static let current = "0.6.0"
}
