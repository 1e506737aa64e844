package import AgentConfiguration

/// The body of `POST /v1/doctor`: what the user has given `dkron doctor`. It may contain secrets.
package struct DoctorRequest: Codable, Sendable {
  /// The entries to test instead of the agent's own.
  package var entries: [String]
  /// The flags, which replace those of the agent.
  package var flags: [FlagValue]
  /// The value of `--config`.
  package var configFile: String?
  /// The variables that are settings, or to which the other values refer.
  package var variables: [String: String] = [:]
  /// The working folder of the command, for the relative paths in the other values.
  package var folder: String = ""

  /// Creates a request without variables.
  package init(entries: [String], flags: [FlagValue], configFile: String?) {
    self.entries = entries
    self.flags = flags
    self.configFile = configFile
  }

  /// All text that the user has given.
  package var texts: [String] {
    entries + flags.flatMap(\.texts) + variables.values + [configFile].compactMap(\.self)
  }
}
