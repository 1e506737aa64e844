import ArgumentParser
import DkronAgent

struct Health: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "health",
    abstract: "Exit with code 0 if the agent on this machine answers, for health checks of containers.")

  @OptionGroup var local: LocalAgentOptions

  func run() async throws {
    let response = try await local.agentToRead().get("/health")
    guard response.status == 200 else {
      throw CommandFailure(.unavailable, "the agent answered \(response.status) to /health")
    }
    StandardOutput.write(response.text + "\n")
  }
}
