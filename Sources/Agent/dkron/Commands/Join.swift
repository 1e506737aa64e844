import ArgumentParser
import DkronAgent
import JoinDiscovery
import JoinPrimitives

struct Join: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "join", abstract: "Look up entries and join the members that they return, once.",
    discussion: """
      The agent on this machine does this, with its own files and variables for @file: and @env: references. If it has \
      given up joining, it also tries its configured entries again. If this node has lost all its servers, the command \
      moves it to the new ones, and marks the failed members as left. Do that only if the old servers are gone for \
      good. Exit code 0: joined at least one member; 1: joined none; \
      69: a lookup failed and nothing was found, or no agent answers; 78: invalid entry.
      """)

  @OptionGroup var local: LocalAgentOptions
  @Flag(help: "Print one JSON object.") var json = false
  @Flag(help: "Join even if that merges two clusters that both have live servers. The jobs of one of them then stop.")
  var merge: Bool = false
  @Option(help: "The time limit, at most 10m.") var timeout = "60s"
  @Argument(help: "Addresses, DNS names or cloud queries, as for --retry-join.", completion: .entry)
  var entries: [String]

  func run() async throws {
    let limit = try parseTimeout()
    try CommandEnvironment().checkSpelling(entries)
    let request = JoinRequest(entries: entries, milliseconds: Int(limit / .milliseconds(1)), merge: merge)
    let response = try await local.agentToChange().post("/v1/join", json: request.jsonLine, within: limit)
    let result = try response.decode(JoinResponse.self)
    // Names and errors come from the network and may contain control characters.
    for warning in result.warnings { StandardError.write("warning: \(UntrustedText.excerpt(warning, limit: 500))\n") }
    if json {
      StandardOutput.write(response.text + "\n")
    } else {
      for entry in result.entries {
        StandardOutput.write(UntrustedText.excerpt("\(entry.entry): \(entry.result)", limit: 4000) + "\n")
      }
    }
    if result.hasJoined { return }
    throw CommandFailure(result.hasFailedWithoutSeeds ? .unavailable : .notJoined, "")
  }

  private func parseTimeout() throws -> Duration {
    let longest = Duration.milliseconds(JoinRequest.maximumMilliseconds)
    guard let limit = GoDuration.parse(timeout), limit >= .milliseconds(1), limit <= longest else {
      let problem = "is not a duration up to \(GoDuration.format(longest)); write it like 30s or 1m30s"
      throw CommandFailure("--timeout", value: timeout, problem)
    }
    return limit
  }
}
