package import AgentConfiguration
internal import FoundationEssentials
internal import Glibc
package import JoinPrimitives
internal import LocalSystem

extension CommandEnvironment {
  /// Finds the agents that a command may mean. This works even if the configuration is invalid.
  ///
  /// - Parameter configFile: the value of `--config`, which may be empty or have quotes.
  package func findAgents(flags: [FlagValue], configFile: String?) async throws(CommandFailure) -> AgentChoice {
    let setting: AnySetting = Settings.dataDirectory.untyped
    let names: [(place: String, value: String?)] = [
      ("--\(setting.flag)", flags.last { $0.key == setting.key }.map { $0.texts.last ?? "" }),
      (setting.variable, variables.variables[setting.variable]), ("--config", configFile),
    ]
    // An empty value suggests a script whose variable is not set, and which means a certain agent.
    for (place, value) in names where value != nil && QuotedText.string(in: value) == nil {
      throw CommandFailure(
        .configuration, "cannot choose an agent: \(place) is empty", remedy: "give it a path, or leave it out")
    }
    let path = QuotedText.string(in: configFile)
    let folder = try await load { loader throws(ConfigurationError) in
      try loader.loadDataDirectory(flags: flags, configFile: path)
    }
    let found = try await AgentSearch(configFile: path, givenFolder: folder.path).run(isFolderNamed: folder.isNamed)
    return AgentChoice(
      agents: found.agents, expectedFolder: found.expectedFolder, isFolderNamed: folder.isNamed, configFile: path,
      brokenFile: folder.brokenFile)
  }

  /// Returns the client for the chosen agent. The commands that it suggests reach that agent from this shell.
  package func agent(of choice: AgentChoice, timeout: Duration = .seconds(10)) throws(CommandFailure) -> LocalAgent {
    let folder: String = try choice.folder()
    SuggestedCommand.aim(at: .init(dataDirectory: choice.isNamed ? folder : nil, needsSudo: runsWithSudo))
    return LocalAgent(dataDirectory: folder, timeout: timeout)
  }

  /// Returns how the commands that an agent suggests reach it from any shell. They find the service by themselves.
  package func target(ofAgentIn folder: String) -> SuggestedCommand.Target {
    if folder == LocalAgent.serviceDirectory {
      return .init(needsSudo: runsWithSudo || SystemdNotifier(variables) != nil)
    }
    let path: String = folder.hasPrefix("/") ? folder : "\(FileManager.default.currentDirectoryPath)/\(folder)"
    return .init(dataDirectory: path, needsSudo: runsWithSudo)
  }

  private var runsWithSudo: Bool { geteuid() == 0 && variables["SUDO_USER"] != nil }
}
