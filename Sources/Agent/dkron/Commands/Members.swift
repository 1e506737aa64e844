import AgentAPI
import ArgumentParser
import DkronAgent
import JoinMembership

struct Members: AsyncParsableCommand {
  static let configuration = CommandConfiguration(commandName: "members", abstract: "List the members of the cluster.")

  @OptionGroup var local: LocalAgentOptions
  @Flag(help: "Print one JSON array.") var json = false
  @Flag(help: "Then print each change until the agent stops. With --json, print all members again.") var watch = false

  func run() async throws {
    let agent = try await local.agent()
    var response = try await agent.fetch([Member].self, from: "/v1/members")
    let table = TextTable([["NAME", "ADDRESS", "STATUS", "TAGS"]] + response.document.map(Self.row))
    StandardOutput.write(json ? response.json + "\n" : table.text)
    if watch { StandardOutput.exitWithReader() }
    var lastError: String?
    while watch {
      try await ContinuousClock().sleep(for: .seconds(1))
      let former = Set(response.document)
      do {
        response = try await agent.fetch([Member].self, from: "/v1/members")
        lastError = nil
      } catch {
        // The agent runs, but cannot read the members from another program at the moment.
        if await agent.isRunning() {
          if exchange(&lastError, with: error.message) != error.message {
            StandardError.write(error.formatted(as: .text))
          }
          continue
        }
        guard await agent.waitForEnd() else { throw error }
        StandardError.write("The agent has stopped.\n")
        return
      }
      let changed = response.document.filter { !former.contains($0) }
      let names = Set(response.document.map(\.name))
      let removed = former.filter { !names.contains($0.name) }.sorted { $0.name < $1.name }
      if json {
        if !changed.isEmpty || !removed.isEmpty { StandardOutput.write(response.json + "\n") }
      } else {
        let rows = changed.map(Self.row) + removed.map { [$0.name, "\($0.endpoint)", "removed", ""] }
        for row in rows { StandardOutput.write(table.line(row)) }
      }
    }
  }

  private static func row(_ member: Member) -> [String] {
    let tags = member.tags.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
    return [member.name, "\(member.endpoint)", member.status.rawValue, tags.joined(separator: ",")]
  }
}
