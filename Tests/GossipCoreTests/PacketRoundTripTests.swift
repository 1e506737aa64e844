import JoinPrimitives
import Testing

@testable import GossipCore

@Suite("Random packets")
struct PacketRoundTripTests {
  private func message(_ random: inout SeededGenerator) -> PacketMessage {
    func bytes(_ count: ClosedRange<Int>) -> [UInt8] {
      (0..<Int.random(in: count, using: &random)).map { _ in .random(in: 1...254, using: &random) }
    }
    func name() -> String { bytes(1...20).map { ["a", "-", "é", "日", "\0"][Int($0) % 5] }.joined() }
    func number() -> UInt32 {
      UInt32.random(in: 0...UInt32.max, using: &random) >> Int.random(in: 0...32, using: &random)
    }
    func address() -> PeerAddress {
      let address = IPAddress(bytes: Bool.random(using: &random) ? bytes(4...4) : bytes(16...16))
      return PeerAddress(address ?? .loopbackV4, port: .random(in: 1...65535, using: &random))
    }
    return switch Int.random(in: 0...7, using: &random) {
    case 0: .ping(Ping(sequence: number(), node: name(), source: address(), sourceName: name()))
    case 1:
      .indirectPing(
        IndirectPing(
          sequence: number(), target: address(), node: name(), requestsNack: number() % 2 == 0, source: address(),
          sourceName: name()))
    case 2: .ack(Ack(sequence: number(), payload: bytes(0...40)))
    case 3: .nack(Nack(sequence: number()))
    case 4: .suspect(Accusation(incarnation: number(), node: name(), from: name()))
    case 5:
      .alive(Alive(incarnation: number(), node: name(), address: address(), meta: bytes(0...300), versions: .serf))
    case 6: .dead(Accusation(incarnation: number(), node: name(), from: name()))
    default: .user(bytes(1...40))
    }
  }

  @Test("A packet is decoded to the messages that were encoded", arguments: [false, true], [false, true])
  func roundTrip(isCompressed: Bool, isChecksummed: Bool) {
    var random = SeededGenerator(seed: 7)
    for round in 0..<150 {
      let messages = (0...round % 6).map { _ in message(&random) }
      let packet = Packet(
        decoding: Packet.encode(messages.map(\.encoded), isCompressed: isCompressed, isChecksummed: isChecksummed))
      // Decoding changes the order, to put alive messages first.
      #expect(packet.errors == [] && packet.messages.count == messages.count, "round \(round)")
      #expect(Set(packet.messages) == Set(messages), "round \(round)")
    }
  }
}
