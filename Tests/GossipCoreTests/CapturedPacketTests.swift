import JoinPrimitives
import JoinTestKit
import Testing

@testable import GossipCore

@Suite("Captured packets")
struct CapturedPacketTests {
  private static let aAddress = PeerAddress(.loopbackV4, port: 17946)
  private static let pyAddress = PeerAddress(.loopbackV4, port: 18001)
  private static let pyMeta = hex("ff 82 a4 72 6f 6c 65 a4 66 61 6b 65 a1 6b a1 76")
  private static let aMeta = hex("ff 81 a5 63 6f 6c 6f 72 a3 72 65 64")

  private static let pyAlive = Alive(incarnation: 1, node: "py", address: pyAddress, meta: pyMeta, versions: .serf)
  private static let aAlive = Alive(incarnation: 1, node: "a", address: aAddress, meta: aMeta, versions: .serf)

  /// The captured query without its first byte, the type of a user message.
  private static let queryBytes = Array(CapturedPackets.query.dropFirst())

  static let packets: [([UInt8], [PacketMessage])] = [
    (CapturedPackets.gossip, [.alive(pyAlive), .alive(aAlive)]),
    (CapturedPackets.ping, [.ping(Ping(sequence: 1, node: "py", source: aAddress, sourceName: "a"))]),
    (
      CapturedPackets.suspectProbe,
      [
        .ping(Ping(sequence: 3, node: "py", source: aAddress, sourceName: "a")),
        .suspect(Accusation(incarnation: 1, node: "py", from: "a")),
      ]
    ),
    (CapturedPackets.nack, [.nack(Nack(sequence: 30))]),
    (CapturedPackets.relayedPingAck, [.ack(Ack(sequence: 31))]),
    (CapturedPackets.innerPing, [.ping(Ping(sequence: 3, node: "py2", source: aAddress, sourceName: "a"))]),
    (CapturedPackets.suspect, [.suspect(Accusation(incarnation: 1, node: "sus", from: "b2"))]),
    (CapturedPackets.joinIntent, [.user(SerfMessage.join(JoinIntent(time: 69, node: "b")).encoded)]),
  ]

  @Test("A captured packet is decoded, and encoded into the same bytes again", arguments: packets)
  func packet(bytes: [UInt8], messages: [PacketMessage]) {
    let packet = Packet(decoding: bytes)
    #expect(packet.messages == messages)
    #expect(packet.errors.isEmpty)
    let isChecksummed = bytes.first == MessageType.checksummed.rawValue
    #expect(Packet.encode(messages.map(\.encoded), isCompressed: false, isChecksummed: isChecksummed) == bytes)
  }

  @Test("Serf: a compressed packet of Serf 0.10.2 gives an alive message and an ack with a coordinate")
  func compressedPacket() {
    let packet = Packet(decoding: CapturedPackets.ackWithAlive)
    #expect(packet.errors.isEmpty)
    #expect(packet.messages.count == 2)
    guard case .alive(let alive) = packet.messages.first, case .ack(let ack) = packet.messages.last else {
      Issue.record("unexpected messages")
      return
    }
    #expect(alive.node == "n")
    #expect(MemberTags.decode(alive.meta) == ["dc": "dc1", "region": "global", "role": "dkron"])
    #expect(alive.versions == .serf)
    #expect(ack.payload.count == 130)
    #expect(ack.payload.first == 1)
  }

  @Test("Serf: messages are compressed into the same bytes as by Go")
  func compression() throws {
    #expect(try LZW.decode(CapturedPackets.compressedAck, limit: 100) == CapturedPackets.uncompressedAck)
    #expect(LZW.encode(CapturedPackets.uncompressedAck) == CapturedPackets.compressedAck)
    for bytes in [CapturedPackets.ackWithAlive, CapturedPackets.pushPullReply, CapturedPackets.streamPing] {
      let message = try CompressedMessage(wire: bytes)
      let plain = try message.decompressed(limit: 10_000)
      #expect(CompressedMessage(compressing: plain).encoded(MessageType.compressed.rawValue) == bytes)
    }
  }

  @Test("The push/pull of a joining node is read from pieces of any size", arguments: [1, 7, Int.max])
  func pushPullRequest(piece: Int) throws {
    let state = try #require(try decode(CapturedPackets.pushPullRequest, inPiecesOf: piece)?.pushPull)
    #expect(state.isJoin)
    #expect(
      state.nodes == [
        NodeState(
          name: "py", address: Self.pyAddress, meta: Self.pyMeta, incarnation: 1, state: .alive, versions: .serf)
      ])
    #expect(
      try SerfMessage(decoding: state.userState)
        == .state(
          SerfState(time: 1, statusTimes: ["py": 0], leftMembers: [], eventTime: 1, events: [], queryTime: 1)))
  }

  @Test("A compressed push/pull reply with null events is read from pieces of any size", arguments: [1, 50, Int.max])
  func pushPullReply(piece: Int) throws {
    let state = try #require(try decode(CapturedPackets.pushPullReply, inPiecesOf: piece)?.pushPull)
    #expect(state.nodes.map(\.name) == ["a"])
    #expect(state.userState.count == 585)
    #expect(
      try SerfMessage(decoding: state.userState)
        == .state(SerfState(time: 1, statusTimes: ["a": 0], leftMembers: [], eventTime: 1, events: [], queryTime: 1)))
  }

  @Test("An encoded push/pull can be decoded")
  func pushPullRoundTrip() throws {
    let state = PushPull(
      isJoin: false,
      nodes: [NodeState(name: "x", address: Self.aAddress, meta: [], incarnation: 9, state: .left, versions: .dkron)],
      userState: [2, 0x80], origin: 77)
    #expect(try StreamMessage.decode(StreamMessage.pushPull(state).encoded(isCompressed: true)) == .pushPull(state))
  }

  @Test("A compressed ping is read from a stream", arguments: [1, Int.max])
  func streamPing(piece: Int) throws {
    let ping = Ping(sequence: 2, node: "py", source: Self.aAddress, sourceName: "a")
    #expect(try decode(CapturedPackets.streamPing, inPiecesOf: piece) == .ping(ping))
  }

  @Test("Serf: numbers in signed formats are accepted, as Serf 0.10.2 sends them")
  func signedNumbers() throws {
    let header = try PushPull.Header(wire: CapturedPackets.signedHeader)
    #expect(header == PushPull.Header(nodeCount: 1, userStateLength: 585, isJoin: true, origin: 0))
    // The captured query, with a signed timeout of 500 ms.
    var signed = Self.queryBytes
    let timeout = try #require(signed.lastIndex(of: 0xCE))
    #expect(Array(signed[timeout...]) == hex("ce 1dcd6500"))
    signed[timeout] = 0xD2
    #expect(try SerfMessage(decoding: signed) == SerfMessage(decoding: Self.queryBytes))
  }

  @Test("A query with filters is decoded, and encoded into the same bytes again")
  func query() throws {
    let message = try SerfMessage(decoding: Self.queryBytes)
    guard case .query(let query) = message else {
      Issue.record("unexpected \(message)")
      return
    }
    #expect(query.time == 201)
    #expect(query.id == 0x3F7E_0EA9)
    #expect(query.replyTo == Self.aAddress)
    #expect(query.timeout == 500_000_000)
    #expect(query.flags == QueryMessage.ackFlag)
    #expect(query.relayFactor == 1)
    #expect(query.filters.count == 2)
    #expect(message.encoded == Self.queryBytes)
  }

  @Test("A relayed ack and a forced leave are decoded, and encoded into the same bytes again")
  func relayAndPrune() throws {
    let relayed = try SerfMessage(decoding: Array(CapturedPackets.relayedAck.dropFirst()))
    guard case .relay(let relay) = relayed else {
      Issue.record("unexpected \(relayed)")
      return
    }
    #expect(relay.destination == PeerAddress(.loopbackV4, port: 18040))
    #expect(relay.destinationName == "r0")
    #expect(
      try SerfMessage(decoding: relay.message)
        == .queryResponse(QueryResponse(time: 200, id: 4242, from: "a", flags: 1, payload: [])))
    #expect(PacketMessage.user(relayed.encoded).encoded == CapturedPackets.relayedAck)

    let prune = try SerfMessage(decoding: Array(CapturedPackets.pruneIntent.dropFirst()))
    #expect(prune == .leave(LeaveIntent(time: 1514, node: "nosuch", prune: true)))
    #expect(PacketMessage.user(prune.encoded).encoded == CapturedPackets.pruneIntent)
  }

  private func decode(_ bytes: [UInt8], inPiecesOf size: Int) throws -> StreamMessage? {
    var decoder = StreamMessageDecoder()
    var start = 0
    while start < bytes.count {
      let end = min(bytes.count, start + size)
      let message = try decoder.append(Array(bytes[start..<end]))
      if let message {
        #expect(end == bytes.count)
        return message
      }
      start = end
    }
    return nil
  }
}
