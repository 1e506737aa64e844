import ArgumentParser
import DkronAgent

struct JoinStatusCommand: AsyncParsableCommand {
  private struct Answer {
    let status: JoinStatus
    /// What the command prints.
    let text: String
  }

  static let configuration = CommandConfiguration(
    commandName: "join-status",
    abstract: "Show whether the agent has joined the cluster, the result of each entry, and current problems.",
    discussion: """
      Exit code 0: joined, alone as the first node of a cluster, or without entries; 1: not joined yet, or the \
      cluster does not reach this node; 2: gave up; 69: no agent answers. Other problems do not change it.
      """)

  @OptionGroup var local: LocalAgentOptions
  @Flag(help: "Print one JSON object.") var json = false
  @Option(
    help: .init(
      "Wait this long for the agent to start and for the node to be ready, for example 2m.", valueName: "duration"))
  var wait: String?

  private static let pollInterval: Duration = .milliseconds(200)

  func run() async throws {
    let answer: Answer =
      if let limit = try wait.map(Duration.init(waitOption:)) { try await waitUntilReady(within: limit) } else {
        try await ask(local.agentToRead())
      }
    StandardOutput.write(answer.text)
    if answer.status.gaveUp { throw CommandFailure(.gaveUp, "") }
    if !answer.status.isReady { throw CommandFailure(.notJoined, "") }
  }

  private func ask(_ agent: LocalAgent) async throws(CommandFailure) -> Answer {
    let (status, text) = try await agent.fetch(JoinStatus.self, from: "/v1/join")
    let width = StandardOutput.isTerminal ? FindingText.terminalWidth : nil
    let summary = JoinStatusText(status: status, palette: .standard, width: width)
    return Answer(status: status, text: json ? text + "\n" : summary.text)
  }

  /// Returns the agent's answer as soon as its node is ready, or when the time is over.
  private func waitUntilReady(within limit: Duration) async throws -> Answer {
    let clock = ContinuousClock()
    let deadline: ContinuousClock.Instant = clock.now + limit
    var lastAnswer: Answer?
    while true {
      let choice: AgentChoice = try await local.choice()
      do throws(CommandFailure) {
        let timeout: Duration = min(max(deadline - clock.now, .seconds(1)), .seconds(10))
        let agent = try CommandEnvironment().agent(of: choice, timeout: timeout)
        let answer: Answer = try await ask(agent)
        if answer.status.isReady || clock.now >= deadline {
          if choice.wasSearched { agent.announce() }
          return answer
        }
        lastAnswer = answer
      } catch {
        if error.code != .unavailable || !choice.mayAwaitAgent || clock.now >= deadline {
          // The agent may have given up and ended, so only its last answer shows why.
          if let lastAnswer { StandardOutput.write(lastAnswer.text) }
          throw error
        }
      }
      try await clock.sleep(until: min(clock.now + Self.pollInterval, deadline))
    }
  }
}
