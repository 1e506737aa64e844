import ArgumentParser
import DkronAgent
import JoinPrimitives

struct OkToStop: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "ok-to-stop", abstract: "Check that Dkron's servers keep their quorum without this machine's Dkron.",
    discussion: """
      Exit code 0: it is a worker, or there is a leader, and the other voters that answer now are a majority; \
      1: not yet; 69: the votes cannot be read.
      """)

  @OptionGroup var local: LocalAgentOptions
  @Option(help: .init("Wait this long until Dkron may be stopped, for example 5m.", valueName: "duration"))
  var wait: String?

  func run() async throws {
    let deadline = try ContinuousClock.now + (wait.map(Duration.init(waitOption:)) ?? .zero)
    let agent = try await local.agentToRead()
    var last: StopVerdict?
    while true {
      let isLastTry = ContinuousClock.now >= deadline
      do {
        guard let verdict = try await agent.stopVerdict() else { break }
        if verdict != exchange(&last, with: verdict) {
          StandardOutput.write("\(verdict.isSafe ? "ok" : "not ok") to stop: \(verdict.reason.escapingControls)\n")
        }
        if verdict.isSafe { return }
        if isLastTry { throw CommandFailure(.notJoined, "") }
      } catch {
        if isLastTry { throw error }
      }
      try await ContinuousClock().sleep(until: min(.now + .seconds(1), deadline))
    }
    throw CommandFailure(.unavailable, "cannot read the votes: this agent is not the sidecar of a Dkron")
  }
}
