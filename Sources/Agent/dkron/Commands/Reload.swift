import ArgumentParser
import DkronAgent
import JoinDiscovery

struct Reload: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "reload", abstract: "Let the agent read its configuration again, and show what has changed.",
    discussion: """
      SIGHUP has the same effect. The agent reads its own file; --config only names the agent. Exit code 0: the \
      configuration is accepted; 78: it is refused, and nothing has changed; 69: no agent answers.
      """)

  @OptionGroup var local: LocalAgentOptions
  @Flag(help: "Print one JSON object.") var json: Bool = false

  func run() async throws {
    // The agent may have to wait for an earlier reload, and for files that hang.
    let response: LocalAgent.Response = try await local.agentToChange().post("/v1/reload", within: .seconds(30))
    let result: ReloadResponse = try response.decode(ReloadResponse.self)
    if json {
      StandardOutput.write(response.text + "\n")
      if !result.isAccepted { throw CommandFailure(.configuration, "") }
      return
    }
    guard result.isAccepted else {
      let summary: String = "the agent has refused the configuration, and keeps its current settings"
      throw CommandFailure(.configuration, problems: result.errors + [summary])
    }
    for warning in result.warnings { StandardError.write("warning: \(UntrustedText.excerpt(warning, limit: 4000))\n") }
    for line in Self.lines(for: result) { StandardOutput.write("\(UntrustedText.excerpt(line, limit: 4000))\n") }
  }

  private static func lines(for result: ReloadResponse) -> [String] {
    let headline: String =
      result.file.map { "The agent has accepted \($0)." } ?? "The agent has reloaded, but has no configuration file."
    let changes: [String] =
      result.changed.map { "changed: \($0)" } + result.restartRequired.map { "needs a restart: \($0)" }
    let overridden: [String] = result.overridden.map { "overridden: \($0)" }
    return [headline] + (changes.isEmpty ? ["No setting has changed."] : changes) + overridden
  }
}
