import AgentAPI
import ArgumentParser
import DkronAgent
import JoinDiscovery
import JoinPrimitives

struct JoinStatusCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "join-status",
    abstract: "Show whether the agent has joined the cluster, the result of each entry, and current problems.",
    discussion: """
      Exit code 0: joined, alone as the first node of a cluster, or without entries; 1: not joined yet, or without \
      its address; 2: gave up; 69: no agent answers. Other problems do not change it.
      """)

  @OptionGroup var local: LocalAgentOptions
  @Flag(help: "Print one JSON object.") var json = false
  @Option(
    help: .init(
      "Wait this long for the agent to start and for the node to be ready, for example 2m.", valueName: "duration"))
  var wait: String?

  private static let pollInterval: Duration = .milliseconds(200)

  func run() async throws {
    let agent: LocalAgent =
      if let limit = try parseWait() { try await waitUntilReady(within: limit) } else { try await local.agentToRead() }
    let (status, text) = try await agent.fetch(JoinStatus.self, from: "/v1/join")
    let width = StandardOutput.isTerminal ? FindingText.terminalWidth : nil
    let summary = JoinStatusText(status: status, palette: .standard, width: width, suggestions: agent.suggestions)
    StandardOutput.write(json ? text + "\n" : summary.text)
    if status.gaveUp { throw CommandFailure(.gaveUp, "") }
    if !status.isReady { throw CommandFailure(.notJoined, "") }
  }

  /// Returns the agent as soon as its node is ready, or when the time is over.
  private func waitUntilReady(within limit: Duration) async throws -> LocalAgent {
    let clock = ContinuousClock()
    let deadline: ContinuousClock.Instant = clock.now + limit
    while true {
      let choice: AgentChoice = try await local.choice()
      do throws(CommandFailure) {
        let timeout: Duration = min(max(deadline - clock.now, .seconds(1)), .seconds(10))
        let agent = try CommandEnvironment().agent(of: choice, timeout: timeout)
        let status: JoinStatus = try await agent.fetch(JoinStatus.self, from: "/v1/join").document
        if status.isReady || clock.now >= deadline {
          if choice.wasSearched { agent.announce() }
          return agent
        }
      } catch {
        if error.code != .unavailable || !choice.mayAwaitAgent || clock.now >= deadline { throw error }
      }
      try await clock.sleep(until: min(clock.now + Self.pollInterval, deadline))
    }
  }

  private func parseWait() throws -> Duration? {
    guard let wait else { return nil }
    guard let limit = GoDuration.parse(wait), limit >= .zero else {
      throw CommandFailure(
        .configuration,
        "--wait: '\(UntrustedText.excerpt(wait, limit: 40))' is not a duration; write it like 30s or 1m30s")
    }
    return limit
  }
}
