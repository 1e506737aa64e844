package import AgentAPI
package import AgentConfiguration
internal import Glibc
internal import LocalSystem

// These functions collect the facts from which `AgentChoice` chooses. They work even if other settings than `data-dir`
// are invalid. `configFile` is the value of `--config`, which may be empty or have quotes.
extension CommandEnvironment {
  /// Returns the agent that a command means. Throws a list of all agents if that is in doubt.
  package func findAgent(
    to purpose: AgentChoice.Purpose, flags: [FlagValue], configFile: String?
  ) async throws(CommandFailure) -> AgentLocation {
    var choice = try await givenFacts(flags: flags, configFile: configFile)
    if choice.namedFolder == nil || choice.emptyFlag != nil {
      await choice.addExpectedAgents()
      if choice.localAgent?.fitsFile != true { await choice.addOwnAgents() }
    }
    return try choice.choose(to: purpose)
  }

  /// Returns the named data folder, or else that of the current folder or of the service. It searches no further.
  package func findDataDirectory(flags: [FlagValue], configFile: String?) async throws(CommandFailure) -> String {
    var choice = try await givenFacts(flags: flags, configFile: configFile)
    if choice.namedFolder == nil { await choice.addExpectedAgents() }
    return choice.expectedFolder
  }

  /// Returns what the flags, the variables and the file say.
  private func givenFacts(flags: [FlagValue], configFile: String?) async throws(CommandFailure) -> AgentChoice {
    let path = QuotedText.string(in: configFile)
    let folder = try await load { loader throws(ConfigurationError) in
      try loader.loadDataDirectory(flags: flags, configFile: path)
    }
    var choice = AgentChoice(configFile: path)
    if let folder, case .file(let file, _) = folder.origin, !folder.path.hasPrefix("/") {
      // Each agent that runs with this file takes the path from its own working folder.
      choice.localFolder = folder.path
      if folder.path != Settings.dataDirectory.defaultValue { choice.configFile = file }
    } else if let folder {
      choice.namedFolder = folder.path
      choice.isNamedByDefaultFile = folder.origin.isFile && path == nil
    }
    if configFile != nil, path == nil { choice.emptyFlag = "--config" }
    if flags.contains(where: { $0.key == Settings.dataDirectory.key }), folder?.origin.isFlag != true {
      choice.emptyFlag = "--data-dir"
    }
    return choice
  }
}

extension AgentChoice {
  /// Adds the facts about the current folder and the service.
  fileprivate mutating func addExpectedAgents() async {
    agents = await AgentSearch.expectedAgents(localFolder: localFolder, configFile: configFile)
    hasServiceFolder = await BlockingExecutor.run { access(LocalAgent.serviceDirectory, F_OK) == 0 }
    for folder in Set([localFolder, Settings.dataDirectory.defaultValue]) {
      remains = max(remains, await AgentSearch.remains(in: folder))
    }
  }

  /// Adds the other agents of this user.
  fileprivate mutating func addOwnAgents() async {
    let all = await AgentSearch.addingOwnAgents(to: agents, configFile: configFile)
    agents = all ?? agents
    isSearchComplete = all != nil
  }
}
