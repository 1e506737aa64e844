import Glibc
import JoinDrivers
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import GossipCore
@testable import PeerGossip

@Suite("What a sidecar asks before it lets its program join other servers", .timeLimit(.minutes(60)))
struct FollowingTests {
  private static let green = members(11...13, Tags.dkron())

  private static func node(failing failure: StreamRequest.Failure) -> FakeNode {
    var node = FakeNode(.init("n2", at: 2))
    node.failure = failure
    return node
  }

  @Test(
    "A worker follows only if another node answers at the address of its server",
    arguments: [
      (nil, false), (FakeNode(.init("other", at: 2)), true), (node(failing: .timedOut), false),
      (node(failing: .unreachable(SocketFailure(errno: EHOSTUNREACH))), false), (node(failing: .silent), false),
      (node(failing: .closed), false), (node(failing: .otherKey), false),
    ] as [(FakeNode?, Bool)])
  func evidence(atOldAddress: FakeNode?, follows: Bool) async throws {
    let old = members(1...1, Tags.worker) + members(2...2, Tags.dkron(expect: 1), .dead)
    let network = FakeNetwork(clusters: old + members(3...3, Tags.worker, .dead), Self.green)
    network.hosts.change { $0[2] = atOldAddress }
    let exchange = try await network.introduce(11)
    #expect(network.isJoined(to: 11) == follows)
    #expect(network[1]?.leaves.map(\.node) == (follows ? ["n2", "n3"] : []))
    if follows {
      #expect(network[11]?.received.first?.serfMembers?.left == ["n2", "n3"])
    } else {
      #expect(network.receivers == [])
      #expect(exchange.result.explanation.remedy.hasSuffix("run 'dkron join 10.0.0.11:8946'"))
    }
  }

  @Test(
    "A server is joined unless both sides tell voters, and have none in common",
    arguments: [
      (["n1", "n2"], ["n11", "n12"], false), (["n1", "n11"], ["n11", "n12"], true), ([], ["n11"], true),
      (nil, ["n11"], true), (["n1"], nil, true),
    ] as [([String]?, [String]?, Bool)])
  func voters(own: [String]?, others: [String]?, isJoined: Bool) async throws {
    let asked = AwaitableValue<Set<String>>([])
    let network = FakeNetwork(clusters: members(1...1, Tags.dkron()), Self.green) {
      $0.interfaces.askServers = { servers in
        asked.change { $0.formUnion(servers.map(\.name)) }
        let voters = (servers[0].name == "n1" ? own : others)?.map { Voter(name: $0, address: "", isLeader: false) }
        return [servers[0].name: voters.map { .success($0) } ?? .failure(VoteFailure("no answer"))]
      }
    }
    #expect(try await network.faults(of: 11) == (isJoined ? [] : [.otherCluster]))
    _ = await network.join(11)
    #expect(network.isJoined(to: 11) == isJoined)
    #expect(asked.current == ["n1", "n11", "n12", "n13"])
  }
}

extension FakeNetwork {
  /// Returns what `doctor` would find wrong with the seed at a host.
  func faults(of host: UInt8) async throws -> [Finding.Kind] {
    var examiner = try await SeedExaminer(beside: sidecar.configuration, transport: FakeTransport(hosts: hosts))
    examiner.terms.run = examiner.runOfNewAgent
    let seed = Seed(PeerAddress.host(host).address, port: 8946)
    return try await examiner.examine([seed], limit: 1, clock: clock) { _ in }.seeds.flatMap(\.faults).map(\.kind)
  }
}
