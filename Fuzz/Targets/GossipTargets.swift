import JoinMembership
import JoinPrimitives

@testable import GossipCore

/// Tests the decoders of the gossip protocol.
enum GossipTargets {
  private static let peer = PeerAddress(.loopbackV4, port: 8946)

  /// A node that knows the two members that most captured packets are about.
  private static let node: GossipNode = {
    let configuration = GossipConfiguration(name: "me", address: PeerAddress(.loopbackV4, port: 7946))
    var node = GossipNode(configuration: configuration, seed: 1, now: GossipInstant())
    for (name, port) in [("a", UInt16(17946)), ("py", 18001)] {
      let alive = Alive(
        incarnation: 1, node: name, address: PeerAddress(.loopbackV4, port: port), meta: [], versions: .serf)
      _ = node.step(.packet(Packet(decoding: PacketMessage.alive(alive).encoded), from: peer), now: GossipInstant())
    }
    return node
  }()

  static func testPacket(_ bytes: [UInt8]) {
    var node = node
    let now = GossipInstant(offset: .seconds(1))
    let packet = Packet(decoding: bytes)
    let effects = node.step(.packet(packet, from: peer), now: now)
    check(node, after: effects, now: now, length: bytes.count)
    // Later, the node sends the broadcasts that the packet has caused.
    let later = GossipInstant(offset: .seconds(3))
    let sent = node.step(.deadlineReached, now: later)
    check(node, after: sent, now: later, length: bytes.count)
    require(packet.messages.count <= Packet.maximumParts, "a packet has more messages than a compound can have")
    let parts = packet.split()
    require(parts.reduce(0) { $0 + $1.messages.count } == packet.messages.count, "splitting a packet loses messages")
    require(parts.compactMap(\.receivedBytes) == [bytes.count], "a split packet does not count exactly once")
    let messages = packet.messages.map(\.encoded)
    guard !messages.isEmpty, messages.allSatisfy({ $0.count < 60_000 }) else { return }
    let copy = Packet(decoding: Packet.encode(messages, isCompressed: false, isChecksummed: true))
    require(copy.messages == packet.messages, "encoded messages are decoded differently")
  }

  static func testStream(_ bytes: [UInt8]) {
    let whole = try? StreamMessage.decode(bytes)
    var decoder = StreamMessageDecoder()
    var inPieces: StreamMessage?
    for byte in bytes {
      guard let message = try? decoder.append([byte]) else { continue }
      inPieces = message
      break
    }
    require(whole == nil || inPieces == whole, "a message in pieces is decoded differently")
    guard let whole else { return }
    var node = node
    let now = GossipInstant(offset: .seconds(1))
    let id = StreamID(.incoming, number: 1)
    _ = node.step(.stream(id, .accepted(from: peer)), now: now)
    let effects = node.step(.stream(id, .message(whole)), now: now)
    check(node, after: effects, now: now, length: bytes.count)
  }

  static func testLZW(_ bytes: [UInt8]) {
    if let decompressed = try? LZW.decode(bytes, limit: 1 << 16) {
      require(decompressed.count <= 1 << 16, "the decompressed bytes exceed the limit")
    }
    let compressed = LZW.encode(bytes)
    require((try? LZW.decode(compressed, limit: bytes.count)) == bytes, "compressed bytes are decompressed differently")
  }

  static func testMessagePack(_ bytes: [UInt8]) {
    var reader = MessagePackReader(bytes)
    var stream = MessagePackStream()
    stream.append(bytes)
    while let value = try? reader.read() {
      // Compares encoded values, since NaN is not equal to itself.
      let encoded = value.encoded
      require((try? stream.next())?.encoded == encoded, "a stream decodes another value")
      var copy = MessagePackReader(encoded)
      require((try? copy.read())?.encoded == encoded, "an encoded value is decoded differently")
      if reader.offset == bytes.count { return }
    }
  }

  private static func check(_ node: GossipNode, after effects: [GossipEffect], now: GossipInstant, length: Int) {
    require(node.localMember.status == .alive, "the node has stopped")
    require(node.nextDeadline.map { $0 > now } ?? true, "the next deadline is in the past")
    for case .sendPacket(let bytes, _) in effects {
      require(bytes.count <= max(1400, length + 200), "a sent packet is too long")
      require(Packet(decoding: bytes).errors.isEmpty, "a sent packet cannot be decoded")
    }
  }
}
