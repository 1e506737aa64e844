import HashTreeCollections
import JoinMembership
import JoinPrimitives
import Testing

@testable import GossipCore

@Suite("Push/pull")
struct PushPullTests {
  @Test("A push/pull is answered with this node's state, and the received state is merged")
  func exchange() throws {
    var test = TestNode()
    test.addMembers(3)
    let nodes = [
      TestNode.record(2), TestNode.record(3, state: .dead), TestNode.record(4, state: .left),
      TestNode.record(5, state: .suspect),
    ]
    let answer = try test.receiveOnStream(.pushPull(PushPull(isJoin: true, nodes: nodes)))
    let reply = try #require(answer?.pushPull)
    #expect(reply.isJoin)
    #expect(Set(reply.nodes.map(\.name)) == ["local", "n3"])
    #expect(test.status("n2") == .alive)
    // A dead member becomes a suspect first. Unknown nodes are added only if they are alive.
    #expect(test.node.peers["n3"]?.state == .suspect)
    #expect(test.node.peers["n4"] == nil)
    #expect(test.node.peers["n5"] == nil)
  }

  static let invalidFields: [(String, MessagePackValue)] = [
    ("Name", .string(String(repeating: "n", count: 513))), ("Name", .unsigned(1)),
    ("Meta", .raw([UInt8](repeating: 0, count: 513))), ("State", .unsigned(9)), ("Addr", .raw([10, 0, 0])),
  ]

  @Test("An invalid entry is skipped and counted, and the others are merged", arguments: invalidFields)
  func invalidEntry(field: String, value: MessagePackValue) throws {
    let pairs = try #require(TestNode.record(2).body.pairs).map { pair in
      pair.key == .string(field) ? MessagePackValue.Pair(key: pair.key, value: value) : pair
    }
    var bytes = PushPull.Header(nodeCount: 3, userStateLength: 0, isJoin: true).encoded(MessageType.pushPull.rawValue)
    for record in [TestNode.record(4).body, .map(pairs), TestNode.record(3).body] { record.encode(into: &bytes) }

    var test = TestNode()
    let message = try #require(try StreamMessage.decode(bytes))
    #expect(try test.receiveOnStream(message) != nil)
    #expect(test.node.members.map(\.name) == ["local", "n3", "n4"])
    #expect(test.node.statistics.malformed == 1)
  }

  @Test("Members whose names are not UTF-8 are listed, and are passed on with the same bytes")
  func latin1Names() throws {
    let names: [[UInt8]] = [[0x4D, 0xE4], [0x4D, 0xFC], [UInt8](repeating: 0xFC, count: 512)]
    var bytes = PushPull.Header(nodeCount: 3, userStateLength: 0, isJoin: true).encoded(MessageType.pushPull.rawValue)
    for (index, name) in names.enumerated() {
      let pairs = try #require(TestNode.record(UInt8(index + 2)).body.pairs).filter { $0.key != .string("Name") }
      MessagePackValue.map(pairs + [.init(key: .string("Name"), value: .raw(name))]).encode(into: &bytes)
    }

    var test = TestNode()
    _ = try test.receiveOnStream(try #require(try StreamMessage.decode(bytes)))
    #expect(test.node.members.count == 4)
    let reply = try #require(try test.receiveOnStream(.pushPull(PushPull(isJoin: false, nodes: [])))?.pushPull)
    #expect(Set(reply.nodes.compactMap { $0.body["Name"]?.bytes }) == Set(names + [Array("local".utf8)]))
  }

  @Test("Names in Serf's state that are too long are skipped")
  func invalidNameInSerfState() throws {
    let invalid = MessagePackValue.raw([UInt8](repeating: 0x61, count: 513))
    let value = MessagePackValue.fields([
      "LeftMembers": .array([invalid, .string("n2")]),
      "StatusLTimes": .map([.init(key: invalid, value: .unsigned(1)), .init(key: .string("n2"), value: .unsigned(2))]),
    ])
    let state = try SerfState(value)
    #expect(state.leftMembers == ["n2"])
    #expect(state.statusTimes == ["n2": 2])
  }

  @Test("Invalid events in Serf's state are skipped and counted")
  func invalidEventInSerfState() throws {
    func event(_ name: MessagePackValue) -> MessagePackValue {
      .fields(["Name": name, "Payload": .raw([7])])
    }
    let value = MessagePackValue.fields([
      "LTime": .unsigned(50), "LeftMembers": .array([.string("n2")]),
      "Events": .array([
        .fields(["LTime": .unsigned(3), "Events": .array([event(.unsigned(1)), event(.string("deploy"))])]),
        .string("invalid"), .null,
      ]),
    ])
    let state = try SerfState(value)
    #expect(state.events == [SerfState.Events(time: 3, events: [SerfState.Event(name: "deploy", payload: [7])])])
    #expect(state.malformedEntries == 2)
    #expect(state.time == 50)
    #expect(state.leftMembers == ["n2"])
  }

  @Test(
    "A negative number in the header is an error that names the field",
    arguments: [(-1, 0, "Nodes"), (0, -1, "UserStateLen")])
  func negativeNumber(nodeCount: Int, userStateLength: Int, field: String) {
    let header = PushPull.Header(nodeCount: nodeCount, userStateLength: userStateLength, isJoin: false)
    #expect(throws: WireError.badField(field)) { try PushPull.Header(header.body) }
  }

  @Test("The decoder does not copy a large state for each piece that arrives")
  func pieces() throws {
    let count = 2000
    let record = TestNode.record(2).body.encoded
    var decoder = StreamMessageDecoder()
    let header = PushPull.Header(nodeCount: count, userStateLength: 0, isJoin: true)
    #expect(try decoder.append(header.encoded(MessageType.pushPull.rawValue)) == nil)
    var addresses: [UnsafePointer<NodeState>?] = []
    for _ in 1..<count {
      #expect(try decoder.append(record) == nil)
      let address = decoder.nodes.withUnsafeBufferPointer(\.baseAddress)
      if address != addresses.last { addresses.append(address) }
    }
    // The array moves only when it grows, and then doubles its capacity.
    #expect(addresses.count < 20)
    #expect(try decoder.append(record) != nil)
  }

  @Test("A state with an incompatible protocol version is rejected as a whole")
  func versions() throws {
    var test = TestNode()
    let nodes = [TestNode.record(2), TestNode.record(3, versions: .unknown)]
    #expect(try test.receiveOnStream(.pushPull(PushPull(isJoin: false, nodes: nodes))) != nil)
    #expect(test.node.members.count == 1)
    #expect(test.node.statistics.mergesRejected == 1)
  }

  @Test(
    "A state in which this node is dead, suspect or left is refuted",
    arguments: [PeerState.dead, .suspect, .left])
  func refuted(state: PeerState) throws {
    var test = TestNode()
    let entry = TestNode.record(1, name: "local", incarnation: 6, state: state)
    _ = try test.receiveOnStream(.pushPull(PushPull(isJoin: false, nodes: [entry])))
    #expect(test.node.peers.local.incarnation == 7)
    #expect(test.status("local") == .alive)
  }

  @Test("The log event of a refutation names the member that has sent the state")
  func reporter() throws {
    var test = TestNode()
    let nodes = [
      TestNode.record(1, name: "local", incarnation: 6, state: .dead), TestNode.record(2), TestNode.record(3),
    ]
    _ = try test.receiveOnStream(.pushPull(PushPull(isJoin: false, nodes: nodes)))
    #expect(test.logEvents == [.refuted(by: "n2", incarnation: 7)])
  }

  @Test("The node regularly exchanges the state with a live member")
  func interval() {
    // Without probes, only push/pulls open streams.
    var test = TestNode { $0.timing.probeInterval = .seconds(1_000_000) }
    test.addMembers(2)
    test.advance(by: .seconds(120))
    #expect(test.openedStreams.map(\.to) == [PeerAddress](repeating: TestNode.peerAddress(2), count: 4))
  }

  @Test("Streams above the limit are closed at once")
  func streamLimit() {
    var test = TestNode()
    for number in 1...129 {
      test.step(.stream(StreamID(.incoming, number: UInt64(number)), .accepted(from: TestNode.peerAddress(2))))
    }
    #expect(test.effects.contains(.closeStream(StreamID(.incoming, number: 129))))
    #expect(test.node.streams.incoming.count == 128)
  }

  @Test("A stream without a message is closed after the stream timeout")
  func idleStream() {
    var test = TestNode()
    let id = StreamID(.incoming, number: 1)
    test.step(.stream(id, .accepted(from: TestNode.peerAddress(2))))
    test.advance(by: .seconds(10))
    #expect(test.effects.contains(.closeStream(id)))
  }

  @Test("Serf's state advances the clocks, and brings events and members that have left")
  func serfState() throws {
    var test = TestNode()
    test.addMembers(2, 3)
    test.receive(.dead(Accusation(incarnation: 1, node: "n3", from: "n2")))
    let state = SerfState(
      time: 50, statusTimes: ["n2": 7, "n3": 9], leftMembers: ["n3"], eventTime: 60,
      events: [SerfState.Events(time: 55, events: [SerfState.Event(name: "deploy", payload: [1])])], queryTime: 70)
    _ = try test.receiveOnStream(.pushPull(PushPull(isJoin: false, userState: SerfMessage.state(state).encoded)))
    #expect(
      [test.node.roster.clock.time, test.node.userEvents.clock.time, test.node.queries.clock.time] == [50, 60, 70])
    #expect(test.status("n3") == .left)
    #expect(test.node.roster["n2"]?.statusTime == 7)
    #expect(test.node.userEvents.ring.inOrder.flatMap(\.items).map(\.name) == ["deploy"])
  }
}
