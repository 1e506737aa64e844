import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import GossipCore
@testable import PeerGossip

@Suite("The states that seeds send for a sidecar's join", .timeLimit(.minutes(60)))
struct JoinCostTests {
  private let me = NodeState("me", at: 1, tags: Tags.worker)
  private let servers = members(2...4, Tags.dkron())

  private func states(_ network: FakeNetwork) -> Int { (2...4).reduce(0) { $0 + (network[$1]?.reads ?? 0) } }

  @Test(
    "Three servers send fewer than six, also to a program that has restarted",
    arguments: [(nil, 4), (PeerState.dead, 5), (.left, 5)])
  func threeServers(formerState: PeerState?, count: Int) async {
    let former = formerState.map { [NodeState("me", at: 1, $0, incarnation: 5, tags: Tags.worker)] } ?? []
    let network = FakeNetwork(clusters: [me], servers + former)
    #expect(await Set(network.join(2, 3, 4).map { "\($0)" }) == Set(servers.map { "\(joined($0.name))" }))
    #expect(states(network) == count && (2...4).count(where: network.isJoined) == 1)
  }

  private func joined(_ name: String) -> DialResult { .joined(name: name) }

  @Test("Servers that have waited for a silent seed are not all read again")
  func afterWait() async throws {
    let network = FakeNetwork(clusters: [me], servers)
    var first = JoinTerms()
    first.mayPostpone = true
    first.openSeeds = [PeerAddress.host(9).endpoint]
    var second = JoinTerms()
    for host in 2...4 as ClosedRange<UInt8> {
      let exchange = try await network.introduce(host, on: first)
      #expect(exchange.verdict?.obstacle == .unreadSeeds)
      second.survey.record(exchange, of: PeerAddress.host(host).endpoint, memory: ClusterMemory())
    }
    for host in 2...4 as ClosedRange<UInt8> {
      #expect(try await network.introduce(host, on: second).result == joined("n\(host)"))
    }
    #expect(states(network) == 5 && network.isJoined(to: 2))
  }

  enum Cause: CaseIterable {
    case command, restartedAlone, restartedAsPair, hasFormerRecord
  }

  @Test("A second seed is joined too if gossip would not tell it, or on command", arguments: Cause.allCases)
  func secondJoin(cause: Cause) async throws {
    let network = FakeNetwork(clusters: [me], servers)
    network.hosts.change { hosts in
      switch cause {
      case .command: break
      case .restartedAlone: hosts[3] = FakeNode(servers[1]).withSerf()
      case .restartedAsPair: hosts[3] = FakeNode(servers[1], servers[2]).withSerf()
      case .hasFormerRecord: hosts[3]?.nodes["me"] = NodeState("me", at: 1, .dead, incarnation: 5, tags: Tags.worker)
      }
    }
    _ = try await network.introduce(2)
    _ = try await network.introduce(3, on: JoinTerms(source: cause == .command ? .command : .entry))
    #expect(network.isJoined(to: 3))
  }

  @Test("A Dkron that has the name at another address is asked whether it has accepted the join")
  func takenName() async {
    let network = FakeNetwork(clusters: [me], servers + [NodeState("me", at: 7, .dead, tags: Tags.worker)])
    #expect(await network.join(2).reasons.contains("is not accepted yet"))
    #expect(network[1]?.received == [])
  }
}
