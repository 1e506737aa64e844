import GossipCore

@testable import PeerGossip

/// Tests the label and the encryption of packets and streams.
enum EnvelopeTarget {
  private static let ring = (try? GossipKey(bytes: Array(0..<16))).map { KeyRing(primary: $0) }

  static func test(_ bytes: [UInt8]) {
    for label in [ClusterLabel.none, ClusterLabel("lab")].compactMap({ $0 }) {
      for ring in [nil, Self.ring] {
        let packets = PacketEnvelope(label: label, ring: ring)
        _ = try? packets.unwrap(bytes)
        if let wrapped = try? packets.wrap(bytes), !label.bytes.isEmpty || ring != nil {
          // A node without keys rejects plain bytes that look encrypted.
          let unwrapped = try? packets.unwrap(wrapped)
          require(unwrapped == bytes || unwrapped == nil && ring == nil, "a packet cannot be unwrapped")
        }
        var decoder = StreamDecoder(StreamEnvelope(label: label, ring: ring), from: .initiator)
        do {
          for piece in [bytes.prefix(3), bytes.dropFirst(3)] { _ = try decoder.append(piece) }
        } catch {
          require(!"\(error)".isEmpty, "an error has no message")
        }
      }
    }
  }
}
