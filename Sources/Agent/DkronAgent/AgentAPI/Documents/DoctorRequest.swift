package import AgentConfiguration

/// The body of `POST /v1/doctor`, which holds the arguments that the user passed to `dkron doctor`. A request may
/// contain secrets.
package struct DoctorRequest: Codable, Sendable {
  /// The entries to test instead of the agent's own.
  package var entries: [String]
  /// The command-line flags. Each flag overrides the agent's flag of the same name.
  var flags: [FlagValue]
  /// The value of `--config`.
  var configFile: String?
  /// The command's environment variables that define settings (`DKRON_…`), or that the request refers to with `@env:`.
  var variables: [String: String] = [:]
  /// The working directory of the command. Relative paths in the request are resolved against this directory.
  package var folder: String = ""

  /// Creates a request without environment variables.
  package init(entries: [String], flags: [FlagValue], configFile: String?) {
    self.entries = entries
    self.flags = flags
    self.configFile = configFile
  }

  /// All strings that the user supplied: the entries, the values of flags and variables, and the path of `--config`.
  package var texts: [String] {
    entries + flags.flatMap(\.texts) + variables.values + [configFile].compactMap(\.self)
  }
}
