import AgentAPI
import ArgumentParser
import DkronAgent

struct Health: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "health",
    abstract: "Exit with code 0 if the agent on this machine answers, for health checks of containers.",
    discussion: "Without a data-dir, it asks the agent of this folder or else the service, and searches no further.")

  @OptionGroup var local: LocalAgentOptions

  func run() async throws {
    // Another agent of this user must not pass the check for one that has ended.
    let folder: String = try await CommandEnvironment().findDataDirectory(
      flags: local.flags, configFile: local.config.path)
    let response = try await LocalAgent(dataDirectory: folder).get("/health")
    guard response.status == 200 else {
      throw CommandFailure(.unavailable, "the agent answered \(response.status) to /health")
    }
    StandardOutput.write(String(decoding: response.body, as: UTF8.self) + "\n")
  }
}
