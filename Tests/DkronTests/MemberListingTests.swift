import ArgumentParser
import FoundationEssentials
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import DkronAgent
@testable import dkron

@Suite("The selection of dkron members")
struct MemberListingTests {
  private static func member(_ name: String, _ status: Member.Status = .alive, _ tags: [String: String] = [:]) -> Member
  {
    Member(name: name, address: .loopbackV4, port: 8946, tags: tags, status: status)
  }

  private static let members = [
    member("web-1", .alive, ["role": "web", "note": #"a="}{\"#]), member("web-10", .failed, ["role": "web"]),
    member("db", .left, ["role": "db", "dc": "x"]), member("plain"),
  ]

  private func filter(_ flags: [String]) throws -> MemberFilter {
    try MemberFilter(MemberFilterOptions.parse(Array(GoFlagSyntax.normalize(["members"] + flags).dropFirst())))
  }

  private func json(_ members: [Member]) throws -> String {
    let encoder = JSONEncoder()
    encoder.outputFormatting = .sortedKeys
    let statuses = members.map { MemberStatus($0, coordinate: .init(position: [0.5], height: 0)) }
    return String(decoding: try encoder.encode(statuses), as: UTF8.self)
  }

  private func listing(_ members: [Member], _ flags: [String]) throws -> MemberListing {
    MemberListing((members, try json(members)), filter: try filter(flags))
  }

  static let selections: [([String], [String])] = [
    ([], ["web-1", "web-10", "db", "plain"]),
    (["-status=", "-name", ""], ["web-1", "web-10", "db", "plain"]),
    (["-status=alive"], ["web-1", "plain"]),
    (["--status", "failed|left"], ["web-10", "db"]),
    (["-name", "web-1"], ["web-1"]),
    (["--name", "web"], []),
    (["--name", "web|db"], ["db"]),
    (["--name", "web-.*", "-status", "failed"], ["web-10"]),
    (["-tag", "role=web"], ["web-1", "web-10"]),
    (["--tag", "role=.+", "-tag=dc=x"], ["db"]),
    (["--tag", "role="], ["plain"]),
    (["--tag", "role=web", "--tag", "role=db"], ["db"]),
    (["--tag", "note=a=.*"], ["web-1"]),
  ]

  @Test("The table and the JSON array have the members that match all patterns as a whole", arguments: selections)
  func selection(_ flags: [String], names: [String]) throws {
    let listing = try listing(Self.members, flags)
    #expect(listing.table.text.split(separator: "\n").map { String($0.prefix { $0 != " " }) } == ["NAME"] + names)
    #expect(try listing.json == json(Self.members.filter { names.contains($0.name) }))
  }

  static let mistakes: [([String], String)] = [
    (["--status", "dead"], "--status: 'dead' matches no status; use alive, leaving, left or failed"),
    (["--name", "*"], "--name: '*' is not a usable regular expression, such as 'web-.*': "),
    (["--tag", "role=a)(b"], "--tag: 'a)(b' is not a usable regular expression, such as 'web-.*': "),
    (["--tag", "role"], "--tag: 'role' is not a name with a pattern; write it like role=web"),
    (["--tag", "=web"], "--tag: '=web' is not a name with a pattern; write it like role=web"),
  ]

  @Test("An invalid pattern is an error with a remedy", arguments: mistakes)
  func mistake(_ flags: [String], message: String) {
    let failure = #expect(throws: CommandFailure.self) { _ = try filter(flags) }
    #expect(failure?.message.hasPrefix(message) == true)
  }

  @Test("A pattern that backtracks without end on a long tag ends the command with an error", .slow)
  func timeLimit() async {
    let result = await #expect(processExitsWith: .exitCode(78), observing: [\.standardErrorContent]) {
      let filter = try MemberFilter(MemberFilterOptions.parse(["--tag", "roles=(.*,)*web"]))
      let member = MemberListingTests.member("a", .alive, ["roles": String(repeating: "db,", count: 100)])
      _ = MemberFilter.withTimeLimit { filter.includes(member) }
    }
    let message = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
    #expect(message.contains("take more than 5s"))
  }

  @Test("A change is shown if its member is selected before or after it")
  func changes() throws {
    let flags = ["--status", "alive"]
    let before = [
      Self.member("stays"), Self.member("fails"), Self.member("returns", .failed), Self.member("leaves", .failed),
      Self.member("goes"), Self.member("gone", .left),
    ]
    let after = [
      Self.member("stays"), Self.member("fails", .failed), Self.member("returns"), Self.member("leaves", .left),
      Self.member("new"),
    ]
    let rows = try listing(after, flags).rows(changedSince: listing(before, flags))
    #expect(rows.map { "\($0[0]) \($0[2])" } == ["fails failed", "returns alive", "new alive", "goes removed"])
  }
}
