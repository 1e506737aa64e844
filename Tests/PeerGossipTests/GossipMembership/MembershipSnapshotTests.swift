import HashTreeCollections
import JoinMembership
import JoinPrimitives
import Testing

@testable import GossipCore
@testable import PeerGossip

@Suite("The snapshot of the members")
struct MembershipSnapshotTests {
  @Test("The live members are those of the full list after any changes", arguments: 1...5 as ClosedRange<UInt64>)
  func liveMembers(seed: UInt64) {
    var random = SeededGenerator(seed: seed)
    var node = GossipNode(
      configuration: GossipConfiguration(name: "n0", address: PeerAddress(.loopbackV4, port: 1)), seed: seed,
      now: GossipInstant())
    node.acceptance.confirm()
    let snapshot = MembershipSnapshot()
    snapshot.update(from: node)
    var counts: Set<Int> = []
    for time in UInt32(1)...500 {
      // Few names and ports, so that members move, and share addresses. One packet can change a member twice.
      let messages = (0..<3).map { _ -> PacketMessage in
        let name = "n\(Int.random(in: 1...6, using: &random))"
        let address = PeerAddress(.loopbackV4, port: .random(in: 2...5, using: &random))
        return switch Int.random(in: 0..<4, using: &random) {
        case 0: .dead(Accusation(incarnation: time, node: name, from: "n1"))
        case 1: .user(SerfMessage.leave(LeaveIntent(time: UInt64(time), node: name, prune: true)).encoded)
        default: .alive(Alive(incarnation: time, node: name, address: address, meta: [], versions: .serf))
        }
      }
      let packet = Packet(decoding: Packet.encode(messages.map(\.encoded), isCompressed: false, isChecksummed: false))
      let effects = node.step(.packet(packet, from: PeerAddress(.loopbackV4, port: 2)), now: GossipInstant())
      if case .membersChanged(let changes)? = effects.first { snapshot.update(from: node, after: changes) }

      let others = node.members.filter { $0.name != "n0" }
      let (expected, live) = (LiveMembers(among: others), snapshot.liveMembers)
      #expect(snapshot.members == node.members && live.count == expected.count && live.endpoints == expected.endpoints)
      let endpoint = HostPort(.loopbackV4, port: 2)
      #expect(
        snapshot.joinedName(at: endpoint) == others.first { $0.endpoint == endpoint && $0.status == .alive }?.name)
      counts.insert(live.count)
    }
    #expect(counts.count > 3)
  }
}
