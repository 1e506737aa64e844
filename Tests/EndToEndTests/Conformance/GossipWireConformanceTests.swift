import JoinCryptography
import JoinPrimitives
import JoinTestKit
import Testing

@testable import GossipCore
@testable import PeerGossip
@testable import ProgramTestKit

@Suite("Conformance: packets and streams of memberlist", .realTime, .ownAddresses, .needsSerf)
struct GossipWireConformanceTests {
  private static func ping(_ sequence: UInt32, _ node: String, answerTo source: PeerAddress? = nil) -> [UInt8] {
    PacketMessage.ping(Ping(sequence: sequence, node: node, source: source, sourceName: "")).encoded
  }

  /// Decodes a packet. With a key ring, it is decrypted first.
  private static func messages(_ bytes: [UInt8], ring: KeyRing? = nil) -> [PacketMessage] {
    guard let ring else { return Packet(decoding: bytes).messages }
    let packet = try? PacketEnvelope(label: .none, ring: ring).unwrap(bytes)
    return packet.map { Packet(decoding: $0).messages } ?? []
  }

  /// Waits for the ack with this number, and returns the numbers of all acks up to then.
  private static func acks(
    upTo sequence: UInt32, on socket: TestSocket, ring: KeyRing? = nil
  ) async throws -> Set<UInt32> {
    let seen = AwaitableValue<Set<UInt32>>([])
    _ = try await socket.first("ack \(sequence)") { bytes in
      for case .ack(let ack) in messages(bytes, ring: ring) { seen.change { _ = $0.insert(ack.sequence) } }
      return seen.current.contains(sequence)
    }
    return seen.current
  }

  @Test("Serf: a Serf agent sends the ack to the address in the ping")
  func source() async throws {
    let serf = try SerfAgent("serf")
    try await serf.run { _ in
      try await TestSocket.open { sender in
        try await TestSocket.open { receiver in
          try await sender.send(Self.ping(9, "serf", answerTo: receiver.address), to: serf.gossipPort)
          #expect(try await Self.acks(upTo: 9, on: receiver) == [9])
          #expect(sender.pending.isEmpty)
        }
      }
    }
  }

  @Test("Serf: a compressed ack of a Serf agent can be read, even with much gossip in the packet")
  func busyAck() async throws {
    let serf = try SerfAgent("serf")
    try await serf.run { _ in
      try await TestSocket.open { socket in
        let names = (10..<34).map { "f\($0)" }
        var bytes: [UInt8] = []
        // The agent may answer a ping before it has read the news, or after it has passed that on. So both repeat.
        for round in UInt32(1)...1000 where Self.messages(bytes).count < 15 {
          let news = names.map { name in
            PacketMessage.alive(
              Alive(incarnation: round, node: name, address: socket.address, meta: MemberTags.none, versions: .serf)
            ).encoded
          }
          try await socket.send(Packet.encode(news, isCompressed: false, isChecksummed: false), to: serf.gossipPort)
          try await socket.send(Self.ping(round, "serf"), to: serf.gossipPort)
          bytes = try await socket.first("an ack") { bytes in
            Self.messages(bytes).contains { if case .ack = $0 { true } else { false } }
          }
        }
        #expect(Self.messages(bytes).count >= 15)
        let packet = Packet(decoding: bytes)
        #expect(packet.errors.isEmpty)
        #expect(bytes.starts(with: [MessageType.compressed.rawValue]))
        for message in packet.messages {
          guard case .alive(let alive) = message else { continue }
          #expect(names.contains(alive.node) || alive.node == "serf")
        }
      }
    }
  }

  /// Encodes bytes as LZW codes of nine bits without compression: a clear code, each byte, and an end code.
  private static func literal(_ bytes: [UInt8]) -> [UInt8] {
    var (encoded, bits, count): ([UInt8], UInt32, UInt32) = ([], 0, 0)
    for code in [256] + bytes.map(UInt32.init) + [257] {
      bits |= code << count
      count += 9
      while count >= 8 {
        encoded.append(UInt8(truncatingIfNeeded: bits))
        bits >>= 8
        count -= 8
      }
    }
    return count > 0 ? encoded + [UInt8(truncatingIfNeeded: bits)] : encoded
  }

  @Test("Serf: a node and a Serf agent can read each other's compressed messages, up to 300 kB")
  func compression() async throws {
    let serf = try SerfAgent("serf")
    try await serf.run { _ in
      try await TestSocket.open { socket in
        var literal = CompressedMessage(compressing: [])
        literal.buffer = Self.literal(Self.ping(1, "serf"))
        let compressed = CompressedMessage(compressing: Self.ping(2, "serf"))
        for packet in [literal, compressed] {
          try await socket.send(packet.encoded(MessageType.compressed.rawValue), to: serf.gossipPort)
        }
        #expect(try await Self.acks(upTo: 2, on: socket) == [1, 2])

        var random = SeededGenerator(seed: 13)
        let nodes = (0..<800).map { index in
          // Random and repetitive bytes fill the table of codes many times.
          let meta = (0..<400).map { UInt8.random(in: 0...($0 < 200 ? 255 : 3), using: &random) }
          return NodeState(
            name: "n\(index)", address: socket.address, meta: [0xFF] + meta, incarnation: 1, state: .alive,
            versions: .serf)
        }
        let joining = StreamMessage.pushPull(PushPull(isJoin: true, nodes: nodes)).encoded()
        _ = try await exchange(joining, withPort: serf.gossipPort)
        let request = StreamMessage.pushPull(PushPull(isJoin: false)).encoded()
        try await eventually("the agent returns all nodes") {
          let answer = try await exchange(request, withPort: serf.gossipPort)
          guard case .pushPull(let state)? = try StreamMessage.decode(answer) else { return false }
          let known = Dictionary(state.nodes.map { ($0.name, $0.meta) }) { first, _ in first }
          return answer.first == MessageType.compressed.rawValue && nodes.allSatisfy { known[$0.name] == $0.meta }
        }
      }
    }
  }

  @Test(
    "Serf: a Serf agent answers checksummed pings, compressed pings and compounds, and ignores wrong checksums")
  func envelopes() async throws {
    let serf = try SerfAgent("serf")
    func checked(_ sequence: UInt32) -> [UInt8] {
      Packet.encode([Self.ping(sequence, "serf")], isCompressed: false, isChecksummed: true)
    }
    func compressed(_ bytes: [UInt8]) -> [UInt8] {
      CompressedMessage(compressing: bytes).encoded(MessageType.compressed.rawValue)
    }
    var wrong = checked(4)
    wrong[1] ^= 1
    // A Serf agent reads a checksum only before it decompresses a packet, so it ignores ping 5.
    let packets = [
      checked(1), compressed(Self.ping(2, "serf")),
      Packet.encode([Self.ping(3, "serf"), Self.ping(13, "serf")], isCompressed: false, isChecksummed: false),
      wrong, compressed(checked(5)), Self.ping(6, "serf"),
    ]
    try await serf.run { _ in
      try await TestSocket.open { socket in
        for packet in packets { try await socket.send(packet, to: serf.gossipPort) }
        #expect(try await Self.acks(upTo: 6, on: socket) == [1, 2, 3, 13, 6])
      }
    }
  }

  private static func ring(_ byte: UInt8, count: Int) throws -> KeyRing {
    KeyRing(primary: try GossipKey(bytes: [UInt8](repeating: byte, count: count)))
  }

  private static func keyOption(_ ring: KeyRing) -> [String] { ["-encrypt=\(ring.primary.base64.reveal())"] }

  /// Encrypts a packet with version 0 of memberlist's encryption, which pads it.
  private static func padded(_ packet: [UInt8], _ ring: KeyRing) -> [UInt8] {
    let count = 16 - packet.count % 16
    let nonce = [UInt8](repeating: 3, count: 12)
    let plaintext = packet + [UInt8](repeating: UInt8(count), count: count)
    return [0] + nonce + ring.primary.cipher.seal(plaintext, nonce: nonce, authenticating: [])
  }

  @Test(
    "Serf: a Serf agent answers pings in both versions of encryption, but not with another key or none",
    arguments: [16, 24, 32])
  func encryptedPings(keySize: Int) async throws {
    let (ring, other) = (try Self.ring(7, count: keySize), try Self.ring(8, count: keySize))
    let serf = try SerfAgent("serf", options: Self.keyOption(ring))
    let (envelope, otherEnvelope) = (
      PacketEnvelope(label: .none, ring: ring), PacketEnvelope(label: .none, ring: other)
    )
    try await serf.run { _ in
      try await TestSocket.open { socket in
        for packet in [
          try envelope.wrap(Self.ping(1, "serf")), Self.padded(Self.ping(2, "serf"), ring),
          try otherEnvelope.wrap(Self.ping(3, "serf")), Self.ping(4, "serf"), try envelope.wrap(Self.ping(5, "serf")),
        ] {
          try await socket.send(packet, to: serf.gossipPort)
        }
        #expect(try await Self.acks(upTo: 5, on: socket, ring: ring) == [1, 2, 5])
        #expect(socket.pending.isEmpty)
      }
    }
  }

  @Test("Serf: a Serf agent answers an encrypted push/pull, and reports an error if it is not encrypted correctly")
  func encryptedStreams() async throws {
    let ring = try Self.ring(7, count: 32)
    let serf = try SerfAgent("serf", options: Self.keyOption(ring))
    let envelope = StreamEnvelope(label: .none, ring: ring)
    let request = StreamMessage.pushPull(PushPull(isJoin: false)).encoded()
    @Sendable func answer(to bytes: [UInt8]) async throws -> StreamMessage? {
      var decoder = StreamDecoder(envelope, from: .acceptor)
      return try decoder.append(try await exchange(bytes, withPort: serf.gossipPort))
    }
    try await serf.run { _ in
      guard case .pushPull(let state)? = try await answer(to: try envelope.wrap(request, from: .initiator)) else {
        Issue.record("no state")
        return
      }
      #expect(state.nodes.map(\.name) == ["serf"])

      let payload = try SealedPayload.seal(request, with: ring.primary, authenticating: [])
      let length = (0..<4).map { UInt8(truncatingIfNeeded: payload.count >> (24 - $0 * 8)) }
      // The encryption of the first message does not authenticate its header. The second one is not encrypted.
      for invalid in [[StreamEnvelope.messageType] + length + payload, request] {
        guard case .error(let text)? = try await answer(to: invalid) else {
          Issue.record("no error")
          return
        }
        #expect(!text.isEmpty)
      }
    }
  }
}
