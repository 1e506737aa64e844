import JoinMembership
import Testing

@testable import GossipCore

@Suite("The tags of a node beside Dkron members")
struct DkronTagsTests {
  private static let configured = ["region": "global", "rack": "r7"]
  private static let harmless = ["rack": "r7", "rpc_addr": "none"]

  private static func state(role: String, isJoin: Bool) throws -> StreamMessage {
    var record = TestNode.record(2)
    record.meta = try MemberTags.encode(["role": role])
    return .pushPull(PushPull(isJoin: isJoin, nodes: [record]))
  }

  private static func tags(in message: StreamMessage?) -> [String: String]? {
    message?.pushPull?.nodes.first { $0.name == TestNode.name }.map { MemberTags.decode($0.meta) }
  }

  @Test("A seed never sees the tag region if it is a Dkron", arguments: [("dkron", harmless), ("web", configured)])
  func joining(role: String, tags: [String: String]) throws {
    var test = TestNode(tags: Self.configured)
    test.step(.join(JoinID(1), TestNode.peerAddress(2)))
    let read = try #require(test.openedStreams.last).id
    test.step(.stream(read, .opened))
    test.step(.stream(read, .message(try Self.state(role: role, isJoin: false))))
    let announcement = try #require(test.openedStreams.last).id
    test.step(.stream(announcement, .opened))
    #expect(Self.tags(in: try test.sentMessage(on: announcement)) == tags)
  }

  @Test("Neither does a Dkron that joins this node", arguments: [("dkron", harmless), ("web", configured)])
  func joined(role: String, tags: [String: String]) throws {
    var test = TestNode(tags: Self.configured)
    #expect(Self.tags(in: try test.receiveOnStream(try Self.state(role: role, isJoin: true))) == tags)
  }

  @Test("The tags change from the first Dkron member until the last one has left, also after new tags")
  func membership() {
    var test = TestNode(tags: Self.configured)
    test.addMembers(2)
    #expect(test.node.localMember.tags == Self.configured)
    test.receive(.alive(TestNode.alive(3, tags: ["role": "dkron"])))
    #expect(test.node.localMember.tags == Self.harmless)
    test.receive(.dead(Accusation(incarnation: 1, node: "n3", from: "n2")))
    test.step(.setTags(["region": "eu", "rpc_addr": "10.0.0.1:1"]))
    #expect(test.node.localMember.tags == ["rpc_addr": "10.0.0.1:1"], "a failed member may return")
    test.step(.forceLeave(name: "n3", prune: false))
    #expect(test.node.localMember.tags == ["region": "eu", "rpc_addr": "10.0.0.1:1"])
  }

  @Test("If the tags leave no room for rpc_addr, the longest one is not sent")
  func noRoom() {
    var test = TestNode(tags: ["a": "b", "long": String(repeating: "x", count: 495)])
    test.receive(.alive(TestNode.alive(2, tags: ["role": "dkron"])))
    #expect(test.node.localMember.tags == ["a": "b", "rpc_addr": "none"])
    #expect(test.logEvents == [.tagOmitted(name: "long")])
  }
}
