import JoinMembership
import JoinPrimitives
import Testing

@testable import DkronAgent
@testable import dkron

@Suite("Warnings of force-leave")
struct ForceLeaveTests {
  @Test(
    "Only a Consul server that is also in the WAN pool needs a second command",
    arguments: [
      ("n2", ["role": "consul", "wan_join_port": "8302"], true), ("n2", ["role": "consul"], false),
      ("n2.dc1", ["role": "consul"], false), ("n2", ["role": "node"], false), ("n2", ["role": "nomad"], false),
    ], [true, false])
  func wanPool(example: (name: String, tags: [String: String], warns: Bool), prune: Bool) {
    let tags = example.tags.merging(["vsn": "2", "dc": "dc1"]) { $1 }
    let member = Member(name: example.name, address: .loopbackV4, port: 9000, tags: tags)
    let warning = ForceLeave.warning(about: member, prune: prune)
    #expect(warning?.contains("WAN pool, where its name is n2.dc1,") == (example.warns ? true : nil))
  }

  @Test(
    "Without a leader, the vote of a server stays, and so may that of a member whose role is unknown",
    arguments: [(["role": "dkron", "server": "true"], true), (["role": "dkron"], false), (nil, true)]
      as [([String: String]?, Bool)], [Finding.Kind.noServers, .noLeader, .deadVoter])
  func vote(example: (tags: [String: String]?, mayVote: Bool), kind: Finding.Kind) {
    let diagnosis = Diagnosis([Finding(kind, "", severity: .pending)], calmHeadline: "")
    let status = JoinStatus(
      node: "a", membership: "sidecar", phase: .joined, attempt: 1, peers: 1, entries: [], diagnosis: diagnosis)
    let member = example.tags.map { Member(name: "b", address: .loopbackV4, port: 1, tags: $0) }
    #expect(ForceLeave.keepsVote(member, in: status) == (example.mayVote && kind != .deadVoter))
  }
}
