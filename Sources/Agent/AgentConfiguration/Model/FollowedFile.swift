package import JoinPrimitives

/// Dkron's own configuration file, together with the settings that a sidecar takes from it.
///
/// The sidecar "follows" the file: while it runs, it can pick up new values for these settings.
package struct FollowedFile: Sendable {
  /// The path of the file.
  package let path: String
  /// The keys of the settings that the sidecar takes from the file. A key is included even if the file currently has no
  /// value for it.
  package let keys: Set<String>
  /// The place at which the file sets an option twice, with the remedy. Dkron then ignores the whole file.
  package var repetition: Explanation?
}

extension AgentConfiguration {
  /// Takes the repetition in Dkron's file from a later reading of that file.
  package mutating func updateRepetition(from later: AgentConfiguration) {
    if dkronFile?.path == later.dkronFile?.path { dkronFile?.repetition = later.dkronFile?.repetition }
  }

  /// Returns a copy of this configuration in which the settings from Dkron's file have the values of `other`.
  ///
  /// A setting is replaced only if both configurations take it from the same file.
  package func withDkronValues(of other: AgentConfiguration) -> AgentConfiguration {
    guard let own = dkronFile, let theirs = other.dkronFile, own.path == theirs.path else { return self }
    return replacing(other.values.filter { own.keys.contains($0.key) && theirs.keys.contains($0.key) })
  }

  /// Returns a warning if Dkron's file has changed, but the running sidecar still uses the old values. This
  /// configuration must hold the file's current values.
  package func warningAboutDkronValues(unusedBy running: AgentConfiguration) -> Explanation? {
    let keys = withDkronValues(of: running).changes(to: self).map(\.key)
    guard let dkronFile, !keys.isEmpty else { return nil }
    return Explanation(
      "\(dkronFile.path.escapingControls) has changed, but the sidecar keeps its \(keys.joined(separator: " and ")) "
        + "until Dkron restarts with other settings", remedy: "to apply the change, restart Dkron")
  }
}
