import JoinCryptography
import JoinPrimitives
import Testing

@testable import GossipCore
@testable import PeerGossip

@Suite("Gossip encryption")
struct EncryptionTests {
  private static func ring(_ key: [UInt8]) throws -> KeyRing { KeyRing(primary: try GossipKey(bytes: key)) }

  private static func key(_ byte: UInt8, count: Int = 32) -> [UInt8] { [UInt8](repeating: byte, count: count) }

  @Test("A captured packet is decrypted, wherever its key is in the ring", arguments: [0, 1, 2])
  func capturedPacket(index: Int) throws {
    var keys = [Self.key(1, count: 16), Self.key(2, count: 24)]
    keys.insert(CapturedPackets.key, at: index)
    let ring = try #require(try KeyRing(keys.map { try GossipKey(bytes: $0) }))
    let packet = try PacketEnvelope(label: .none, ring: ring).unwrap(CapturedPackets.gossip)
    // A checksum, then a compound of two parts of 70 and 59 bytes.
    #expect(packet.count == 140)
    #expect(packet.starts(with: [0x0C, 0x00, 0xF6, 0x2D, 0x87, 0x07, 2, 0, 70, 0, 59]))
  }

  @Test("A captured stream message is decrypted from pieces of any size", arguments: [1, 7, 1000])
  func capturedStream(piece: Int) throws {
    let envelope = StreamEnvelope(label: .none, ring: try Self.ring(CapturedPackets.key))
    var decoder = StreamDecoder(envelope, from: .acceptor)
    var messages: [StreamMessage] = []
    for start in stride(from: 0, to: CapturedPackets.pushPullReply.count, by: piece) {
      let bytes = CapturedPackets.pushPullReply[start...].prefix(piece)
      if let message = try decoder.append(bytes) { messages.append(message) }
    }
    #expect(messages.count == 1)
    guard case .pushPull(let state)? = messages.first else {
      Issue.record("unexpected messages: \(messages)")
      return
    }
    #expect(state.isJoin)
  }

  @Test("An empty packet and an incomplete label are malformed", arguments: [[], [244], [244, 0], [244, 2, 1]])
  func incompletePacket(_ bytes: [UInt8]) {
    #expect(throws: EnvelopeError.malformed) { try PacketEnvelope(label: .none, ring: nil).unwrap(bytes) }
  }

  @Test(
    "Encrypted packets and streams can be decrypted, with keys of every length, with or without a label",
    arguments: [16, 24, 32], ["", "blue"])
  func roundTrip(keySize: Int, label: String) throws {
    let ring = try Self.ring(Self.key(5, count: keySize))
    let label = try #require(ClusterLabel(label))
    let packets = PacketEnvelope(label: label, ring: ring)
    let packet = try packets.wrap([8, 1, 2, 3])
    #expect(packet.count == 4 + packets.overhead)
    #expect(try packets.wrap([8, 1, 2, 3]) != packet, "each packet has a new nonce")
    #expect(try packets.unwrap(packet) == [8, 1, 2, 3])

    let streams = StreamEnvelope(label: label, ring: ring)
    let message = StreamMessage.error("no")
    for side in [StreamSide.initiator, .acceptor] {
      var decoder = StreamDecoder(streams, from: side)
      #expect(try decoder.append(try streams.wrap(message.encoded(), from: side)) == message)
    }
  }

  @Test(
    "The older version with padding is decrypted, too, but not if the padding is invalid",
    arguments: [(16, true), (1, true), (17, false), (0, false)])
  func padded(last: UInt8, isValid: Bool) throws {
    let key = try GossipKey(bytes: CapturedPackets.key)
    let nonce = [UInt8](repeating: 3, count: 12)
    let plaintext = [UInt8](repeating: 0x11, count: 31) + [last]
    let payload = [0] + nonce + key.cipher.seal(plaintext, nonce: nonce, authenticating: [])
    let opened = SealedPayload.open(payload[...], with: KeyRing(primary: key), authenticating: [])
    #expect(opened == (isValid ? Array(plaintext.dropLast(Int(last))) : nil))
  }

  struct Mismatch: Sendable {
    let remoteKey: UInt8?
    let localKey: UInt8?
    var remoteLabel = ""
    let error: EnvelopeError
  }

  @Test(
    "A packet and a stream with another key or label are rejected with the cause",
    arguments: [
      Mismatch(remoteKey: 1, localKey: 2, error: .unknownEncryptionKey),
      Mismatch(remoteKey: nil, localKey: 2, error: .notEncrypted),
      Mismatch(remoteKey: 1, localKey: nil, error: .noKey),
      Mismatch(remoteKey: 1, localKey: 1, remoteLabel: "green", error: .labelMismatch),
      Mismatch(remoteKey: nil, localKey: nil, remoteLabel: "green", error: .labelMismatch),
    ])
  func mismatches(example: Mismatch) throws {
    let label = try #require(ClusterLabel(example.remoteLabel))
    let remoteRing = try example.remoteKey.map { try Self.ring(Self.key($0)) }
    let localRing = try example.localKey.map { try Self.ring(Self.key($0)) }
    let message = StreamMessage.error("no").encoded()

    // A random nonce can make one encrypted packet look like a plain one, but hardly three.
    let errors = try (0..<3).map { _ in
      let packet = try PacketEnvelope(label: label, ring: remoteRing).wrap(message)
      return rejection(of: packet, by: PacketEnvelope(label: .none, ring: localRing))
    }
    #expect(errors.contains(example.error))

    var decoder = StreamDecoder(StreamEnvelope(label: .none, ring: localRing), from: .initiator)
    let bytes = try StreamEnvelope(label: label, ring: remoteRing).wrap(message, from: .initiator)
    #expect(throws: StreamDecoder.Failure.envelope(example.error)) { try decoder.append(bytes) }
  }

  private func rejection(of packet: [UInt8], by envelope: PacketEnvelope) -> EnvelopeError? {
    do throws(EnvelopeError) {
      _ = try envelope.unwrap(packet)
      return nil
    } catch {
      return error
    }
  }

  @Test("A length above the limit is rejected before the message arrives")
  func announcedLength() throws {
    var decoder = StreamDecoder(StreamEnvelope(label: .none, ring: try Self.ring(Self.key(1))), from: .initiator)
    #expect(throws: StreamDecoder.Failure.envelope(.tooLong)) { try decoder.append([0x0A, 0x7F, 0xFF, 0xFF, 0xFF]) }
  }
}
