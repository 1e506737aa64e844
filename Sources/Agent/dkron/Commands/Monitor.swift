import AgentConfiguration
import ArgumentParser
import DkronAgent
import JoinPrimitives

struct Monitor: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "monitor", abstract: "Show the log of the agent on this machine until the agent stops.",
    discussion: "It begins with up to 100 earlier lines. The agent's own log does not change.")

  @OptionGroup var local: LocalAgentOptions
  @Option(
    help: "The minimum severity of the lines. Default: the log-level of the agent.",
    completion: .values(of: Settings.logLevel.untyped))
  var logLevel: String?

  func run() async throws {
    let query = logLevel.map { "?level=\(PercentEncoding.encode($0))" } ?? ""
    StandardOutput.exitWithReader()
    try await local.agentToRead().stream("/v1/monitor\(query)", to: StandardOutput.write)
    StandardError.write("The agent has stopped.\n")
  }
}
