import FoundationEssentials
import JoinMembership
import JoinPrimitives
import Testing

@testable import DkronAgent

@Suite("Responses of the status server")
struct StatusServerTests {
  @Test(
    "A node is ready if it has joined, is the first node, or does not have to join",
    arguments: [
      (JoinStatus.Phase.standalone, true), (.trying, false), (.alone, true), (.joined, true), (.exhausted, false),
    ])
  func readiness(phase: JoinStatus.Phase, isReady: Bool) {
    let status = JoinStatus(
      node: "a", membership: "stub", phase: phase, attempt: 1, peers: 0, entries: [],
      diagnosis: Diagnosis([], calmHeadline: ""))
    #expect(status.isReady == isReady)
  }

  static let headlines: [(JoinStatus, String)] = [
    (status(.joined, attempt: 2, peers: 1), "a: joined, attempt 2, 1 other live member"),
    (status(.joined, peers: 3), "a: joined, 3 other live members"),
    (status(.joined, "stub", attempt: 1, peers: 1), "a: joined, attempt 1, 1 other live member, membership stub"),
    (
      status(.joined, "serf", attempt: 1, peers: 3, membershipError: "not available"),
      "a: joined, attempt 1, 3 other live members (last known), membership serf"
    ),
    (status(.trying), "a: trying, before the first attempt, 0 other live members"),
    (status(.alone, attempt: 4), "a: alone, attempt 4, 0 other live members"),
    (status(.standalone), "a: standalone, nothing to join, 0 other live members"),
    (status(.standalone, attempt: 3, gaveUp: true), "a: standalone, gave up after attempt 3, 0 other live members"),
    (status(.exhausted, attempt: 3, gaveUp: true), "a: exhausted, gave up after attempt 3, 0 other live members"),
  ]

  private static func status(
    _ phase: JoinStatus.Phase, _ membership: String = "gossip", attempt: Int = 0, gaveUp: Bool = false, peers: Int = 0,
    membershipError: String? = nil
  ) -> JoinStatus {
    JoinStatus(
      node: "a", membership: membership, phase: phase, attempt: attempt, gaveUp: gaveUp, peers: peers, entries: [],
      membershipError: membershipError, diagnosis: Diagnosis([], calmHeadline: ""))
  }

  @Test("The headline contains the state, and the setting membership if it is not gossip", arguments: headlines)
  func headline(_ status: JoinStatus, _ line: String) {
    #expect(status.headline == line)
  }

  @Test("More than eight entries with the same result share a line, and 40 lines are shown at most")
  func entryLines() {
    func lines(_ entries: [JoinStatus.Entry]) -> [String] {
      JoinStatus(
        node: "a", membership: "gossip", phase: .trying, attempt: 1, peers: 0, entries: entries,
        diagnosis: Diagnosis([], calmHeadline: "")
      ).entryLines
        .map(\.text)
    }
    let addresses = (1...1000).map { JoinStatus.Entry(entry: "10.0.0.\($0)", result: "an address") }
    let cloud = JoinStatus.Entry(entry: "provider=aws", result: "2 found")
    #expect(
      lines(addresses.prefix(8) + [cloud])
        == (1...8).map { "10.0.0.\($0): an address" } + ["provider=aws: 2 found"])
    #expect(
      lines([cloud] + addresses) == [
        "provider=aws: 2 found", "10.0.0.1, 10.0.0.2, 10.0.0.3 and 997 more: an address",
      ])
    let failed = (1...60).map { JoinStatus.Entry(entry: "n\($0)", result: "failed: n\($0) is unknown") }
    #expect(lines(failed).count == 41)
    #expect(lines(failed).last == "20 more lines; use --json to see all")
  }

  @Test(
    "A line ends with the age of its oldest result",
    arguments: [([0], "a: x (0s ago)"), ([65], "a: x (1m5s ago)"), (Array(1...9), "a, a, a and 6 more: x (9s ago)")])
  func ages(seconds: [Int], line: String) {
    var status = Self.status(.joined)
    status.entries = seconds.map { JoinStatus.Entry(entry: "a", result: "x", secondsAgo: $0) }
    #expect(status.entryLines.map(\.text) == [line])
  }

  @Test("A member has the same JSON keys as in Dkron, and an address without brackets and port")
  func member() throws {
    let member = Member(name: "a", address: try #require(IPAddress("2001:db8::1")), port: 8946, tags: ["dc": "x"])
    let encoder = JSONEncoder()
    encoder.outputFormatting = .sortedKeys
    let json = try encoder.encode(member)
    #expect(
      String(decoding: json, as: UTF8.self)
        == #"{"Addr":"2001:db8::1","Name":"a","Port":8946,"Tags":{"dc":"x"},"statusText":"alive"}"#)
    #expect(try JSONDecoder().decode(Member.self, from: json) == member)
  }

  @Test("The latency of a member is in milliseconds with at most three decimals, and is omitted if it is unknown")
  func latency() throws {
    let member = Member(name: "a", address: .loopbackV4, port: 8946)
    let coordinate = MemberStatus.Coordinate(position: [0.0012346, -0.5], height: 0.00005)
    let status = MemberStatus(member, roundTrip: .nanoseconds(420_400), coordinate: coordinate)
    let encoder = JSONEncoder()
    encoder.outputFormatting = .sortedKeys
    let json = try encoder.encode(status)
    let text = String(decoding: json, as: UTF8.self)
    #expect(text.contains(#""coordinate":{"height":0.05,"position":[1.235,-500]}"#))
    #expect(text.contains(#""roundTripMs":0.42"#))
    #expect(try JSONDecoder().decode(Member.self, from: json) == member)
    #expect(!String(decoding: try encoder.encode(MemberStatus(member)), as: UTF8.self).contains("roundTripMs"))
  }

  @Test(
    "The status of a member has Serf's number", arguments: zip([Member.Status.alive, .leaving, .left, .failed], 1...4))
  func statusNumber(status: Member.Status, number: Int) throws {
    let json = try JSONEncoder().encode(MemberStatus(Member(name: "a", address: .loopbackV4, port: 1, status: status)))
    #expect(String(decoding: json, as: UTF8.self).contains(#""Status":\#(number)"#))
  }
}
