import JoinMembership
import JoinPrimitives
import Testing

@testable import GossipCore

@Suite("Events and queries")
struct QueryTests {
  private static func query(
    id: UInt32 = 9, filters: [[UInt8]] = [], flags: UInt32 = QueryMessage.ackFlag, relayFactor: UInt8 = 0,
    name: String = "who", payload: [UInt8] = []
  ) -> QueryMessage {
    QueryMessage(
      time: 5, id: id, replyTo: TestNode.peerAddress(9), sourceNode: "n9", filters: filters, flags: flags,
      relayFactor: relayFactor, timeout: 3_000_000_000, name: name, payload: payload)
  }

  private static func nodeFilter(_ names: String...) -> [UInt8] {
    [0] + MessagePackValue.array(names.map { .string($0) }).encoded
  }

  private static func tagFilter(_ name: String, _ expression: String) -> [UInt8] {
    [1] + MessagePackValue.fields(["Expr": .string(expression), "Tag": .string(name)]).encoded
  }

  /// The queries that the node has confirmed.
  private func confirmed(_ test: TestNode) -> [UInt32] {
    test.queryResponses.filter { $0.flags == QueryResponse.ackFlag && $0.payload.isEmpty }.map(\.id)
  }

  private func events(_ test: TestNode) -> [SerfState.Event] { test.node.userEvents.ring.inOrder.flatMap(\.items) }

  // MARK: - Events

  @Test("An event is stored and passed on once; different events can have the same Lamport time")
  func distinctEvents() {
    var test = TestNode()
    test.addMembers(2)
    let first = UserEventMessage(time: 7, name: "deploy", payload: [1])
    let other = UserEventMessage(time: 7, name: "deploy", payload: [2], coalesce: true)
    for event in [first, first, other, first] { test.receive(.userEvent(event)) }
    #expect(events(test).map(\.payload) == [[1], [2]])
    #expect(test.node.broadcasts[.events].count == 2)
    #expect(test.node.userEvents.clock.time == 8)
    test.advance(by: .milliseconds(300))
    #expect(Set(test.sentSerfMessages) == [.userEvent(first), .userEvent(other)])
  }

  @Test("An event that is older than the stored times is ignored")
  func oldEvents() {
    var test = TestNode()
    for (time, name) in [(UInt64(1000), "latest"), (488, "too old"), (489, "oldest")] {
      test.receive(.userEvent(UserEventMessage(time: time, name: name, payload: [])))
    }
    #expect(events(test).map(\.name) == ["oldest", "latest"])
  }

  @Test("An event that does not fit into a packet is stored, but not passed on")
  func hugeEvent() {
    var test = TestNode()
    test.addMembers(2)
    test.receive(.userEvent(UserEventMessage(time: 7, name: "big", payload: [UInt8](repeating: 0, count: 5000))))
    #expect(events(test).map(\.name) == ["big"])
    #expect(test.node.broadcasts[.events].isEmpty)
    #expect(test.node.statistics.dropped == 1)
  }

  @Test(
    "An event above Serf's size limit is dropped and counted, from gossip and from a push/pull",
    arguments: [true, false])
  func eventLimit(byGossip: Bool) throws {
    var test = TestNode()
    for count in [9215, 9214] {
      let payload = [UInt8](repeating: 0, count: count)
      if byGossip {
        test.receive(.userEvent(UserEventMessage(time: 7, name: "ab", payload: payload)))
      } else {
        let events = SerfState.Events(time: 7, events: [SerfState.Event(name: "ab", payload: payload)])
        let state = SerfState(time: 1, eventTime: 7, events: [events], queryTime: 1)
        let exchange = PushPull(isJoin: false, userState: SerfMessage.state(state).encoded)
        _ = try test.receiveOnStream(.pushPull(exchange))
      }
    }
    #expect(events(test).map(\.payload.count) == [9214])
    #expect(test.node.statistics.dropped > 0)
    #expect(test.node.userEvents.ring.bytes == 9216)
  }

  @Test("If the stored events take too many bytes, the oldest are removed, and never count as new again")
  func ringBytes() {
    var ring = LamportRing<String>(size: 8, depth: 8, bytes: 10)
    let items = [("a", 3, UInt64(1)), ("b", 3, 2), ("c", 3, 2), ("d", 3, 3), ("a", 3, 1)]
    let areNew = items.map { item, bytes, time in ring.insert(item, bytes: bytes, at: time, clock: 5) }
    #expect(areNew == [true, true, true, true, false])
    #expect(ring.inOrder.map(\.items) == [["b", "c"], ["d"]])
    #expect(ring.bytes == 9)
    // A later time replaces an earlier one in the same slot.
    let isNew = ring.insert("e", bytes: 7, at: 10, clock: 11)
    #expect(isNew)
    #expect(ring.inOrder.map(\.items) == [["d"], ["e"]])
    #expect(ring.bytes == 10)
  }

  // MARK: - Queries

  @Test("A query is passed on once, and is confirmed once if it requests that")
  func confirmation() {
    var test = TestNode()
    test.addMembers(2)
    for _ in 1...2 { test.receive(.query(Self.query())) }
    #expect(test.queryResponses == [QueryResponse(time: 5, id: 9, from: "local", flags: 1, payload: [])])
    #expect(test.node.broadcasts[.queries].count == 1)
    test.receive(.query(Self.query(id: 10, flags: 0)))
    #expect(test.queryResponses.count == 1)
    #expect(test.node.broadcasts[.queries].count == 2)
  }

  @Test("A query that does not fit into a packet is dropped and counted", arguments: [true, false])
  func queryLimit(fits: Bool) {
    var test = TestNode()
    test.addMembers(2)
    let room = 1400 - SerfMessage.query(Self.query()).encoded.count
    // The header of a long payload takes two more bytes.
    let payload = [UInt8](repeating: 0, count: fits ? room - 2 : room - 1)
    test.receive(.query(Self.query(payload: payload)))
    #expect(confirmed(test) == (fits ? [9] : []))
    #expect(test.node.queries.clock.time == (fits ? 6 : 1))
    #expect(fits || test.node.statistics.dropped == 1)
  }

  static let filters: [([[UInt8]], Bool)] = [
    ([nodeFilter("local", "n2")], true), ([nodeFilter("n2")], false), ([tagFilter("color", "blue")], false),
    ([tagFilter("color", "")], false), ([nodeFilter("local"), tagFilter("color", "blue")], false), ([[]], false),
    ([[0]], false), ([[2] + nodeFilter("local").dropFirst()], false),
    ([[UInt8]](repeating: nodeFilter("local"), count: 16), true),
    ([[UInt8]](repeating: nodeFilter("local"), count: 17), false),
  ]

  @Test("A query for other nodes, or with a filter for a tag, is passed on, but not confirmed")
  func filtering() {
    for (filters, isMatch) in Self.filters {
      var test = TestNode(tags: ["color": "blue"])
      test.addMembers(2)
      test.receive(.query(Self.query(filters: filters)))
      #expect(confirmed(test) == (isMatch ? [9] : []))
      #expect(test.node.broadcasts[.queries].count == 1)
    }
  }

  @Test("A query with the no-broadcast flag is not passed on")
  func noBroadcast() {
    var test = TestNode()
    test.addMembers(2)
    test.receive(.query(Self.query(flags: QueryMessage.noBroadcastFlag | QueryMessage.ackFlag)))
    #expect(test.node.broadcasts[.queries].isEmpty)
    #expect(confirmed(test) == [9])
  }

  // MARK: - Relays

  @Test(
    "A response is also relayed through as many members as the query requests, up to eight",
    arguments: [2, 20] as [UInt8])
  func relays(factor: UInt8) {
    var test = TestNode()
    for host in 10...UInt8(40) { test.addMembers(host) }
    test.effects = []
    test.receive(.query(Self.query(relayFactor: factor)))
    #expect(test.sent.count { $0.to == TestNode.peerAddress(9) } == 1)
    #expect(test.sent.count { $0.to != TestNode.peerAddress(9) } == min(Int(factor), 8))
  }

  @Test("A relayed message that does not fit into a packet is not forwarded", arguments: [1000, 1500])
  func longRelay(size: Int) throws {
    var test = TestNode()
    test.addMembers(3)
    let relay = Relay(
      destination: TestNode.peerAddress(3), destinationName: "n3", message: [UInt8](repeating: 0, count: size))
    _ = try test.receiveOnStream(.user(relay.encoded))
    #expect(test.sent.contains { $0.to == TestNode.peerAddress(3) } == (size == 1000))
    #expect(test.node.statistics.dropped == (size == 1000 ? 0 : 1))
  }

  @Test("A relayed message is forwarded to a member, but not to an unknown address")
  func forwarding() {
    var test = TestNode()
    test.addMembers(3)
    let inner = SerfMessage.queryResponse(QueryResponse(time: 1, id: 1, from: "n2", flags: 0, payload: [])).encoded
    for host in [UInt8(3), 77] {
      test.receive(.relay(Relay(destination: TestNode.peerAddress(host), destinationName: "n3", message: inner)))
    }
    let forwarded = test.sent.filter { $0.message == .user(inner) }
    #expect(forwarded.map(\.to) == [TestNode.peerAddress(3)])
    #expect(test.node.statistics.dropped == 1)
  }

  // MARK: - Serf's internal queries

  @Test("A node answers a query for a live member's name, but not for its own or a failed member's name")
  func nameQuery() throws {
    var test = TestNode()
    test.addMembers(2, 3)
    test.receive(.dead(Accusation(incarnation: 1, node: "n3", from: "n2")))
    for (id, name) in [(UInt32(1), "n2"), (2, "local"), (3, "unknown"), (4, "n3")] {
      test.receive(.query(Self.query(id: id, flags: 0, name: "_serf_conflict", payload: Array(name.utf8))))
    }
    #expect(test.queryResponses.map(\.id) == [1])
    let payload = try #require(test.queryResponses.first?.payload)
    #expect(payload.first == SerfMessage.Kind.conflictResponse.rawValue)
    let member = try MessagePackValue(afterFirstByteOf: payload)
    #expect(member["Name"]?.string == "n2" && member["Addr"]?.bytes == [10, 0, 0, 2])
    #expect(member["Port"] == .unsigned(8946) && member["Status"] == .unsigned(1))
    #expect(member["DelegateCur"] == .unsigned(5) && member["ProtocolMax"] == .unsigned(5))
  }

  @Test(
    "If another node uses its name, a node asks the members, and logs if most of them know the other one",
    arguments: [true, false])
  func conflict(isLost: Bool) {
    var test = TestNode()
    test.addMembers(2, 3)
    test.receive(.alive(TestNode.alive(66, name: "local", incarnation: 4)))
    #expect(test.node.statistics.refutations == 0)
    let counted = TestNode.conflictResponse(at: isLost ? 66 : 1)
    let ignored = TestNode.conflictResponse(at: isLost ? 1 : 66)
    test.receiveNameResponse(from: "n3", with: ignored, timeOffset: 1)
    test.receiveNameResponse(from: "n2", with: counted)
    // Only the first response of a member counts.
    test.receiveNameResponse(from: "n2", with: ignored)
    test.advance(by: .seconds(4))
    #expect(test.logEvents.contains(.nameConflictLost(name: "local", votes: 0, answers: 1)) == isLost)
  }

  @Test("A name conflict is not lost if no member responds")
  func conflictWithoutVotes() {
    var test = TestNode()
    test.addMembers(2, 3)
    test.receive(.alive(TestNode.alive(66, name: "local", incarnation: 4)))
    #expect(test.node.queries.nameQuery != nil)
    test.advance(by: .seconds(4))
    #expect(test.node.queries.nameQuery == nil)
    #expect(!test.logEvents.contains { if case .nameConflictLost = $0 { true } else { false } })
  }

  private static let key = [UInt8](repeating: 7, count: 16)
  private static let keyPayload =
    [SerfMessage.Kind.keyRequest.rawValue] + MessagePackValue.fields(["Key": .raw(key)]).encoded

  @Test(
    "A request about keys goes to the agent, and only the first answer before the timeout is sent",
    arguments: [
      ("install-key", KeyRingRequest.install(key)), ("use-key", .use(key)), ("remove-key", .remove(key)),
      ("list-keys", .list),
    ])
  func keyRing(name: String, request: KeyRingRequest) throws {
    var test = TestNode()
    for id in UInt32(1)...2 {
      test.receive(.query(Self.query(id: id, flags: 0, name: "_serf_\(name)", payload: Self.keyPayload)))
      #expect(test.effects.contains(.keyRingRequested(QueryID(time: 5, number: id), request)))
    }
    let answer = KeyRingResponse(succeeded: true, keys: ["a", "b"])
    for _ in 1...2 { test.step(.keyRingResponse(QueryID(time: 5, number: 1), answer)) }
    test.advance(by: .seconds(4))
    test.step(.keyRingResponse(QueryID(time: 5, number: 2), answer))
    #expect(test.queryResponses.map(\.id) == [1])
    let response = try #require(test.queryResponses.first?.payload)
    #expect(response.first == SerfMessage.Kind.keyResponse.rawValue)
    let value = try MessagePackValue(afterFirstByteOf: response)
    #expect(value["Result"] == .bool(true) && value["Message"]?.string == "")
    #expect(value["Keys"]?.array == [.string("a"), .string("b")] && value["PrimaryKey"]?.string == "a")
  }

  @Test("An unknown internal query of Serf is not answered")
  func unknownInternalQuery() {
    var test = TestNode()
    test.receive(.query(Self.query(flags: 0, name: "_serf_other", payload: Self.keyPayload)))
    #expect(test.effects.isEmpty)
  }
}
