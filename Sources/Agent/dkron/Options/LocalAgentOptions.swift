import AgentConfiguration
import ArgumentParser
import DkronAgent
import JoinDiscovery

/// The options of commands that talk to the agent on this machine. The agent's socket is in its data directory.
struct LocalAgentOptions: ParsableArguments {
  @Option(
    help: "The data-dir of the agent. Default: your agent in this folder, or else your only agent or the service.",
    completion: .directory)
  var dataDir: String?
  @OptionGroup var config: ConfigFileOption

  /// The value of `--data-dir` as a setting.
  private var flags: [FlagValue] { dataDir.map { [FlagValue(Settings.dataDirectory.key, [$0])] } ?? [] }

  /// Finds the agents that the command may mean.
  func choice() async throws(CommandFailure) -> AgentChoice {
    try await CommandEnvironment().findAgents(flags: flags, configFile: config.file)
  }

  /// Finds the agent for a command that only reads. If that takes a search, names the agent on standard error.
  func agentToRead() async throws(CommandFailure) -> LocalAgent {
    let choice = try await choice()
    let agent = try CommandEnvironment().agent(of: choice)
    if choice.wasSearched { agent.announce() }
    return agent
  }

  /// Finds the agent for a command that changes something, and names its node on standard error.
  func agentToChange() async throws(CommandFailure) -> LocalAgent {
    struct Health: Decodable {
      let node: String
    }
    let agent = try CommandEnvironment().agent(of: await choice())
    agent.announce(node: try await agent.fetch(Health.self, from: "/health").document.node)
    return agent
  }
}

extension LocalAgent {
  /// Tells the user on standard error which agent the command has chosen.
  func announce(node: String? = nil) {
    let name: String = node.map { " '\(UntrustedText.excerpt($0))'" } ?? ""
    StandardError.write("Using the agent\(name) with \(Self.flag(for: folder))\n")
  }
}
