package import AgentAPI
package import AgentConfiguration
internal import Glibc
internal import JoinDiscovery

/// The agent that a command talks to.
package struct AgentLocation: Sendable {
  package let dataDirectory: String
  /// Whether the agent is at another place than `findDataDirectory` returns, so that the user should be told.
  package let wasSearched: Bool

  /// The flag that selects this agent, as it is typed in a shell.
  package var flag: String {
    let path: String = UntrustedText.excerpt(dataDirectory, limit: 500)
    let isPlain: Bool = path.allSatisfy { $0.isLetter || $0.isNumber || "/._-".contains($0) }
    return isPlain ? "--data-dir \(path)" : "--data-dir '\(path.replacing("'", with: #"'\''"#))'"
  }
}

extension CommandEnvironment {
  /// The number of agents that an error lists.
  private static let listLimit: Int = 20

  /// Returns the data directory of the agent on this machine, even if other settings than `data-dir` are invalid.
  /// Without this setting, the agent was started in the current directory, or else as the systemd service.
  package func findDataDirectory(flags: [FlagValue], configFile: String?) async throws(CommandFailure) -> String {
    try await expectedFolder(flags: flags, configFile: configFile).path
  }

  /// Returns the folder of `findDataDirectory`. If no setting names it and it has no agent, returns that of this user's
  /// only agent instead, if there is one. Throws a list if this user has several.
  ///
  /// The agent that the user means may have ended. So this never chooses an agent with another file than `configFile`,
  /// or one in another folder if the working folder has a data folder. It throws a list of those, too.
  package func findAgent(flags: [FlagValue], configFile: String?) async throws(CommandFailure) -> AgentLocation {
    let (path, isNamed) = try await expectedFolder(flags: flags, configFile: configFile)
    let expected = AgentLocation(dataDirectory: path, wasSearched: false)
    if isNamed { return expected }
    if await AgentSearch.hasAgent(in: path) { return expected }
    let all = await AgentSearch.run(defaultFolder: Settings.dataDirectory.defaultValue, configFile: configFile)
    let running = all.filter { !$0.hasLostFolder }
    let matches = running.filter(\.isCandidate)
    if matches.isEmpty, let lost = all.first(where: \.isCandidate) {
      throw CommandFailure(
        .unavailable,
        "cannot reach the agent: it runs, but its data-dir \(UntrustedText.excerpt(lost.dataDirectory, limit: 500)) was "
          + "removed; stop it with 'kill \(lost.processID)', and start it again")
    }
    if matches.count > 1 {
      throw Self.failure("cannot choose an agent: this user runs \(matches.count); add one of these options:", matches)
    }
    if matches.isEmpty, !running.isEmpty {
      let socket = LocalAgent.socketPath(in: path)
      throw Self.failure("no agent answers at \(socket); if you mean another agent, add its option:", running)
    }
    return matches.first.map(AgentLocation.init) ?? expected
  }

  private func expectedFolder(
    flags: [FlagValue], configFile: String?
  ) async throws(CommandFailure) -> (path: String, isNamed: Bool) {
    try await load { loader throws(ConfigurationError) in
      let named: String? = try loader.loadDataDirectory(flags: flags, configFile: configFile)
      let path: String = named ?? Settings.dataDirectory.defaultValue
      let isService: Bool =
        path == Settings.dataDirectory.defaultValue && access(LocalAgent.socketPath(in: path), F_OK) != 0
        && access(LocalAgent.serviceDirectory, F_OK) == 0
      return (isService ? LocalAgent.serviceDirectory : path, named != nil)
    }
  }

  private static func failure(_ headline: String, _ matches: [AgentSearch.Match]) -> CommandFailure {
    var lines = [headline]
    lines += matches.prefix(listLimit).map { "  \(AgentLocation($0).flag)    # process \($0.processID)" }
    if matches.count > listLimit { lines.append("  and \(matches.count - listLimit) more") }
    return CommandFailure(.unavailable, lines.joined(separator: "\n"))
  }
}

extension AgentLocation {
  fileprivate init(_ match: AgentSearch.Match) {
    self.init(dataDirectory: match.dataDirectory, wasSearched: true)
  }
}
