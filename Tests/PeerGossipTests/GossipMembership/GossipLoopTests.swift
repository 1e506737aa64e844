import GossipCore
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import PeerGossip

/// Inputs that are posted before the node runs are read together.
@Suite("Gossip loop", .realTime)
struct GossipLoopTests {
  @Test("A second leave ends even if the first one has already stopped the node")
  func secondLeave() async throws {
    let node = try TestNode()
    let (left, leave) = AsyncStream.makeStream(of: Never.self)
    let (leftAgain, secondLeave) = AsyncStream.makeStream(of: Never.self)
    node.driver.inputs.post(.leave(leave))
    node.driver.inputs.post(.leave(secondLeave))
    try await node.run { _ in
      for await _ in left {}
      for await _ in leftAgain {}
    }
    #expect(node.driver.localMember?.status == .left)
  }

  @Test("A cancelled join ends without a result")
  func cancelledJoin() async throws {
    let node = try TestNode()
    let (outcomes, answer) = AsyncStream.makeStream(of: ExchangeResult.self)
    node.driver.inputs.post(.join(JoinID(1), PeerAddress(.loopbackV4, port: 1), nil, JoinTerms(), answer))
    node.driver.inputs.post(.cancelJoin(JoinID(1)))
    try await node.run { _ in
      let outcome = await outcomes.first { _ in true }
      #expect(outcome == nil)
    }
  }
}
