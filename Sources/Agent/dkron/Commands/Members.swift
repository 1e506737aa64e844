import AgentAPI
import ArgumentParser
import DkronAgent
import JoinMembership
import LocalSystem

struct Members: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "members", abstract: "List the members of the cluster.",
    discussion: """
      A pattern is a regular expression that must match the whole text. A tag that a member does not have counts as \
      empty. For example: dkron members --status 'failed|left' --tag role=web
      """.replacing("dkron ", with: "\(ProgramName.current) "))

  @OptionGroup var local: LocalAgentOptions
  @OptionGroup var selection: MemberFilterOptions
  @Flag(help: "Print one JSON array.") var json = false
  @Flag(help: "Then print each change until the agent stops. With --json, print all members again.") var watch = false

  func run() async throws {
    let filter = try MemberFilter(selection)
    let agent = try await local.agentToRead()
    var listing = MemberListing(try await agent.fetch([Member].self, from: "/v1/members"), filter: filter)
    let table: TextTable = listing.table
    StandardOutput.write(json ? listing.json + "\n" : table.text)
    if watch { StandardOutput.exitWithReader() }
    var lastError: String?
    while watch {
      try await ContinuousClock().sleep(for: .seconds(1))
      let former: MemberListing = listing
      do {
        listing = MemberListing(try await agent.fetch([Member].self, from: "/v1/members"), filter: filter)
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
      let rows: [[String]] = listing.rows(changedSince: former)
      if json {
        if !rows.isEmpty { StandardOutput.write(listing.json + "\n") }
      } else {
        for row in rows { StandardOutput.write(table.line(row)) }
      }
    }
  }
}
