import JoinMembership
import Testing

@testable import GossipCore

/// Joins to a cluster that has another address for this node's name.
extension JoinTests {
  @Test("If a join fails and the cluster has another address for this node's name, the reason names that address")
  func remembered() throws {
    var test = try announceNode(toClusterOf: [TestNode.record(2), TestNode.record(9, name: "local", state: .dead)])
    test.advance(by: .seconds(3))
    #expect(outcome(test)?.failureReason?.contains("10.0.0.9:8946") == true)
  }

  @Test(
    "Members that still have this node's name at a failed address are told that it has left there",
    arguments: [(9, true), (nil, true), (1, false)] as [(UInt8?, Bool)])
  func freesName(knownHost: UInt8?, isTold: Bool) throws {
    let failed = TestNode.record(9, name: "local", incarnation: 5, state: .dead)
    var test = try announceNode(toClusterOf: [TestNode.record(2), TestNode.record(3), failed])
    test.effects = []
    #expect(test.node.queries.nameQuery != nil)
    // After a prune, a Serf agent answers without an address, but still rejects this node.
    let withoutAddress = [SerfMessage.Kind.conflictResponse.rawValue, 0xC0]
    test.receiveNameResponse(from: "n3", with: knownHost.map { TestNode.conflictResponse(at: $0) } ?? withoutAddress)
    #expect(test.openedStreams.map(\.to) == (isTold ? [TestNode.peerAddress(3)] : []))
    if let stream = test.openedStreams.first {
      test.step(.stream(stream.id, .opened))
      let state = try #require(try test.sentMessage(on: stream.id)?.pushPull)
      let entries = state.nodes.map { "\($0.state) (\($0.incarnation)) at \($0.address)" }
      #expect(entries == ["alive (6) at 10.0.0.9:8946", "left (6) at 10.0.0.9:8946", "alive (7) at 10.0.0.1:8946"])
    }
    test.receive(.ping(Ping(sequence: 1, node: "local", source: Self.seed, sourceName: "n2")))
    #expect(outcome(test) == .joined(name: "n2"))
  }

  @Test("If the cluster accepts this node during a name check, the node does not refute its current address")
  func acceptedDuringNameCheck() throws {
    var (test, read) = try startJoin()
    let failed = PushPull(isJoin: false, nodes: [TestNode.record(2), TestNode.record(9, name: "local", state: .dead)])
    test.step(.stream(read, .message(.pushPull(failed))))
    test.step(.stream(try #require(test.openedStreams.last).id, .failed(.refused)))
    for isJoin in [false, true] {
      let stream = try #require(test.openedStreams.last)
      test.step(.stream(stream.id, .opened))
      let accepted = PushPull(isJoin: isJoin, nodes: [TestNode.record(2), test.node.peers.local.record])
      test.step(.stream(stream.id, .message(.pushPull(accepted))))
    }
    test.receive(.alive(test.node.peers.local.alive))
    #expect(outcome(test) == .joined(name: "n2"))
    #expect(test.node.statistics.refutations == 0)
  }

  @Test(
    "A join fails if another node answers at the address that the cluster has for this node's name",
    arguments: [PeerState.alive, .dead])
  func nameTaken(state: PeerState) throws {
    var (test, read) = try startJoin()
    let nodes = [TestNode.record(2), TestNode.record(9, name: "local", state: state)]
    test.step(.stream(read, .message(.pushPull(PushPull(isJoin: false, nodes: nodes)))))
    let owner = TestNode.peerAddress(9)
    let check = try #require(test.openedStreams.last)
    #expect(check.to == owner)
    test.step(.stream(check.id, .opened))
    test.step(.stream(check.id, .message(.ack(Ack(sequence: 0)))))
    #expect(outcome(test) == .nameTaken("local", by: owner, thisNode: TestNode.address))
    #expect(test.openedStreams.count == 2)
    #expect(test.node.findings() == [.nameConflict("local", at: TestNode.address.endpoint, and: owner.endpoint)])
  }

  @Test(
    "If nothing answers at the other address, the join waits up to 12 seconds until the cluster sees it as failed",
    arguments: [2, 20])
  func nameNotFree(readsUntilFailure: Int) throws {
    var (test, _) = try startJoin()
    var reads = 0
    while outcome(test) == nil, let stream = test.openedStreams.last {
      test.effects = []
      test.step(.stream(stream.id, .opened))
      if stream.to == Self.seed {
        if try test.sentMessage(on: stream.id)?.pushPull?.isJoin == true { break }
        reads += 1
        let nodes = [
          TestNode.record(2), TestNode.record(9, name: "local", state: reads > readsUntilFailure ? .dead : .suspect),
        ]
        test.step(.stream(stream.id, .message(.pushPull(PushPull(isJoin: false, nodes: nodes)))))
      } else {
        test.step(.stream(stream.id, .closed))
        if test.openedStreams.isEmpty { test.advance(by: .seconds(2)) }
      }
    }
    // The third read finds the failure, and the fourth one follows the name check. Without a failure, the join reads
    // every two seconds, and gives up after twelve seconds.
    #expect(reads == (readsUntilFailure == 2 ? 4 : 7))
    #expect(outcome(test) == (readsUntilFailure == 2 ? nil : .nameNotFree("local", at: TestNode.peerAddress(9))))
  }

  @Test("A node that the cluster lists at another of its addresses leaves there and returns at the current one")
  func otherAddressOfThisNode() throws {
    var (test, read) = try startJoin()
    let nodes = [TestNode.record(2), TestNode.record(9, name: "local", incarnation: 5)]
    test.step(.stream(read, .message(.pushPull(PushPull(isJoin: false, nodes: nodes)))))
    let check = try #require(test.openedStreams.last)
    test.step(.stream(check.id, .opened))
    let ping = try #require(try test.sentMessage(on: check.id))
    #expect(try test.receiveOnStream(ping) == nil)
    for isJoin in [false, true] {
      let stream = try #require(test.openedStreams.last)
      #expect(stream.to == Self.seed)
      test.step(.stream(stream.id, .opened))
      test.step(.stream(stream.id, .message(.pushPull(PushPull(isJoin: isJoin, nodes: nodes)))))
    }
    // This ping does not confirm the join, since the member still has the other address.
    test.receive(.ping(Ping(sequence: 1, node: "local", source: Self.seed, sourceName: "n2")))
    #expect(outcome(test) == nil)
    test.effects = []
    test.advance(by: .seconds(4))
    #expect(test.announcements(above: 5) == ["alive at 10.0.0.9:8946", "left", "alive at 10.0.0.1:8946"])
    #expect(outcome(test) == nil)
  }
}
