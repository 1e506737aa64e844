import ArgumentParser
import DkronAgent
import JoinMembership
import JoinPrimitives

struct Members: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "members", abstract: "List the members of the cluster.",
    discussion: """
      With --watch, the command prints no list while this node is outside its cluster, because it would lack live \
      members. It exits with code 69 when the agent stops. A pattern is a regular expression that must match the whole \
      text. A tag that a member does not have counts as empty. For example: \(ProgramName.current) members --status \
      'failed|left' --tag role=web
      """)

  @OptionGroup var local: LocalAgentOptions
  @OptionGroup var selection: MemberFilterOptions
  @Flag(help: "Print one JSON array.") var json = false
  @Flag(help: "Then print each change. With --json, print all members again.") var watch = false

  func run() async throws {
    let filter = try MemberFilter(selection)
    let agent = try await local.agentToRead()
    if watch { return try await MemberFollower(agent: agent, filter: filter, isJSON: json).run() }
    let members = try await agent.fetch([Member].self, from: "/v1/members")
    let listing = MemberFilter.withTimeLimit { MemberListing(members, filter: filter) }
    StandardOutput.write(json ? listing.json + "\n" : listing.table.text)
  }
}
