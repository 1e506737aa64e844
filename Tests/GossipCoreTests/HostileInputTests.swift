import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import GossipCore

@Suite("Hostile input")
struct HostileInputTests {
  static let packets = [
    CapturedPackets.gossip, CapturedPackets.ping, CapturedPackets.ackWithAlive, CapturedPackets.suspectProbe,
    CapturedPackets.query, CapturedPackets.relayedAck, CapturedPackets.pruneIntent, CapturedPackets.innerPing,
    CapturedPackets.suspect, CapturedPackets.joinIntent,
  ]
  static let streams = [
    CapturedPackets.pushPullRequest, CapturedPackets.pushPullReply, CapturedPackets.streamPing,
  ]

  /// Each seed gives 1500 packets and 500 streams.
  static let seeds: ClosedRange<UInt64> = 1...LongTests.size(3, long: 120)

  @Test("The node still answers after random and corrupted packets", arguments: seeds)
  func packets(seed: UInt64) {
    var random = SeededGenerator(seed: seed)
    var test = TestNode()
    for round in 0..<1500 {
      var bytes: [UInt8]
      if round % 3 == 0 {
        bytes = (0..<random.index(below: 200)).map { _ in UInt8(truncatingIfNeeded: random.next()) }
        if !bytes.isEmpty { bytes[0] = UInt8(random.index(below: 16)) }
      } else {
        bytes = Self.corrupted(Self.packets[random.index(below: Self.packets.count)], &random)
      }
      // With its checksum, a corrupted packet would be rejected before it is decoded.
      if bytes.first == MessageType.checksummed.rawValue { bytes = Array(bytes.dropFirst(5)) }
      test.step(.packet(Packet(decoding: bytes), from: TestNode.peerAddress(2)))
      if round % 50 == 0 { test.advance(by: .milliseconds(100)) }
      test.effects = []
    }
    #expect(test.node.statistics.malformed > 100)
    test.receive(.ping(Ping(sequence: 424_242, node: "local")))
    #expect(test.sentMessages.contains(.ack(Ack(sequence: 424_242))))
  }

  @Test("The node closes all streams whose corrupted message can still be decoded", arguments: seeds)
  func streams(seed: UInt64) {
    var random = SeededGenerator(seed: seed)
    var test = TestNode()
    var outcomes = (message: 0, incomplete: 0, error: 0)
    for round in 0..<500 {
      let bytes = Self.corrupted(Self.streams[round % Self.streams.count], &random)
      var decoder = StreamMessageDecoder()
      let cut = random.index(below: bytes.count + 1)
      do {
        let first = try decoder.append(Array(bytes[..<cut]))
        if let message = try first ?? decoder.append(Array(bytes[cut...])) {
          outcomes.message += 1
          _ = try? test.receiveOnStream(message)
          test.effects = []
        } else {
          outcomes.incomplete += 1
        }
      } catch {
        outcomes.error += 1
      }
    }
    #expect(outcomes.message > 0 && outcomes.incomplete > 0 && outcomes.error > 0)
    #expect(test.node.streams.incoming.isEmpty)
  }

  @Test("The decoder waits for the rest of a truncated stream message, and survives truncated packets")
  func truncations() throws {
    for bytes in Self.streams {
      for length in 0..<bytes.count { #expect(try StreamMessage.decode(Array(bytes[..<length])) == nil) }
    }
    for bytes in Self.packets {
      for length in 0..<bytes.count { _ = Packet(decoding: Array(bytes[..<length])) }
    }
  }

  static let invalidMessages: [(String, [UInt8])] = [
    (
      "a list of 4 billion nodes",
      hex("06 83 a5 4e6f646573 ce ffffffff ac 5573657253746174654c656e 00 a4 4a6f696e c3")
    ),
    ("a negative number of nodes", hex("06 83 a5 4e6f646573 ff ac 5573657253746174654c656e 00 a4 4a6f696e c3")),
    (
      "a user state of 2 GB",
      hex("06 83 a5 4e6f646573 00 ac 5573657253746174654c656e ce 7fffffff a4 4a6f696e c3")
    ),
    ("a user message of 9 TB", hex("08 81 aa 557365724d73674c656e cf 0000080000000000")),
    ("a body with a list of 4 billion values", hex("00 dd ffffffff")),
    ("a body with a string of 4 GB", hex("00 81 a4 4e6f6465 db ffffffff")),
    ("an encrypted message", hex("0a 00 00 00 f1 01")),
    ("an unknown type", hex("f4 01 61")),
  ]

  @Test("An invalid length or type is rejected before the rest of the message arrives")
  func invalidHeaders() {
    for (name, bytes) in Self.invalidMessages {
      #expect(throws: WireError.self, "\(name)") { try StreamMessage.decode(bytes) }
    }
  }

  @Test("After an error, the decoder ignores the rest of the stream")
  func afterAnError() throws {
    var random = SeededGenerator(seed: 5)
    for (name, beginning) in Self.invalidMessages {
      var decoder = StreamMessageDecoder()
      var errors = 0
      for byte in beginning + (0..<2000).map({ _ in UInt8(truncatingIfNeeded: random.next()) }) {
        do {
          #expect(try decoder.append([byte]) == nil)
        } catch {
          errors += 1
        }
      }
      #expect(errors == 1, "\(name)")
    }
  }

  @Test("A lower limit of a decoder counts before and after decompression", arguments: [true, false])
  func lowerLimit(isCompressed: Bool) throws {
    let message = StreamMessage.user(Array(repeating: 1, count: 1000))
    let size = message.encoded().count
    var (enough, tooLow) = (StreamMessageDecoder(limit: size), StreamMessageDecoder(limit: size - 1))
    #expect(try enough.append(message.encoded(isCompressed: isCompressed)) == message)
    #expect(throws: WireError.tooLong(limit: size - 1)) {
      try tooLow.append(message.encoded(isCompressed: isCompressed))
    }
  }

  @Test("Nested compounds, nested compression and deeply nested lists are rejected")
  func nesting() {
    let compound = Packet.encode(
      [CapturedPackets.ping, CapturedPackets.ping], isCompressed: false, isChecksummed: false)
    let nested = Packet(decoding: Packet.encode([compound, compound], isCompressed: false, isChecksummed: false))
    #expect(nested.messages.isEmpty && nested.errors == [.tooDeep, .tooDeep])
    let twiceCompressed = CompressedMessage(compressing: CapturedPackets.streamPing)
    #expect(throws: WireError.tooDeep) {
      try StreamMessage.decode(twiceCompressed.encoded(MessageType.compressed.rawValue))
    }
    // Each of these bytes begins a list with one element.
    let lists = [UInt8](repeating: 0x91, count: 5000)
    let ping = Packet(decoding: [MessageType.ping.rawValue] + lists)
    #expect(ping.errors == [.messagePack(.tooDeep(limit: WireLimits.body.depth))])
  }

  @Test("A packet that is too large after decompression is rejected")
  func bomb() {
    let bomb = CompressedMessage.compress([UInt8](repeating: 0, count: WireLimits.packet + 1))
    #expect(bomb.count < 4000)
    #expect(Packet(decoding: bomb).errors == [.tooLong(limit: WireLimits.packet)])
  }

  @Test("One compressed part of a packet is decompressed, but none if the whole packet is compressed")
  func manyCompressedParts() {
    let ping = PacketMessage.ping(Ping(sequence: 1, node: "local"))
    let part = CompressedMessage(compressing: ping.encoded).encoded(MessageType.compressed.rawValue)
    for isCompressed in [false, true] {
      let bytes = Packet.encode(
        [[UInt8]](repeating: part, count: 255), isCompressed: isCompressed, isChecksummed: false)
      let packet = Packet(decoding: bytes)
      #expect(packet.messages == (isCompressed ? [] : [ping]))
      #expect(packet.errors == [WireError](repeating: .tooDeep, count: isCompressed ? 255 : 254))
    }
  }

  @Test("The numbers of relayed pings, streams and joins are limited")
  func floods() {
    var test = TestNode()
    for number in 0..<300 {
      let request = IndirectPing(
        sequence: UInt32(number), target: TestNode.peerAddress(9), node: "n9", requestsNack: true, source: nil,
        sourceName: "")
      test.receive(.indirectPing(request))
      test.step(.join(JoinID(UInt64(number)), TestNode.peerAddress(3)))
    }
    #expect(test.node.prober.relayed.count == 256)
    #expect(test.node.streams.outgoing.count == 256)
    // Each of these joins needs a stream.
    #expect(test.node.joins.count == 256)
    test.advance(by: .seconds(11))
    #expect(test.node.prober.relayed.isEmpty)
    #expect(test.node.joins.isEmpty)
  }

  @Test("The largest Lamport times and the longest timeout do not overflow")
  func largestClocks() throws {
    var test = TestNode()
    test.addMembers(2)
    test.receive(.leave(LeaveIntent(time: .max, node: "local")))
    test.receive(.userEvent(UserEventMessage(time: .max, name: "e", payload: [])))
    test.receive(
      .query(
        QueryMessage(
          time: .max, id: 1, replyTo: TestNode.peerAddress(9), sourceNode: "n9", timeout: .max, name: "_serf_list-keys",
          payload: [])))
    #expect(test.node.queries.keyRingQueries.count == 1)
    let state = SerfState(
      time: .max, statusTimes: ["n2": .max], leftMembers: ["n2"], eventTime: .max, events: [], queryTime: .max)
    _ = try test.receiveOnStream(
      .pushPull(PushPull(isJoin: true, nodes: [], userState: SerfMessage.state(state).encoded)))
    #expect(test.status("local") == .alive)
  }

  @Test("Names in Serf's state that are too long are skipped and counted")
  func overlongNames() throws {
    var test = TestNode()
    let (longest, overlong) = (String(repeating: "a", count: 512), String(repeating: "b", count: 513))
    let state = SerfState(
      time: 9, statusTimes: [longest: 3, overlong: 3], leftMembers: [overlong + "b"], eventTime: 1,
      events: [], queryTime: 1)
    _ = try test.receiveOnStream(
      .pushPull(PushPull(isJoin: true, nodes: [], userState: SerfMessage.state(state).encoded)))
    #expect(test.node.statistics.malformed == 2)
    var intents = test.node.roster.intents
    #expect(intents.remove(longest) != nil)
    #expect(intents.remove(overlong) == nil)
    #expect(intents.remove(overlong + "b") == nil)
  }

  @Test("In a full buffer, a leave intent replaces the oldest join intent, and a join intent replaces nothing")
  func fullIntentBuffer() {
    var buffer = IntentBuffer(limit: 2)
    func insert(_ kind: IntentBuffer.Kind, _ name: String, at second: Int64) -> Bool {
      buffer.insert(kind, 1, of: name, now: GossipInstant(offset: .seconds(second)))
    }
    #expect(insert(.join, "b", at: 1))
    #expect(insert(.join, "a", at: 2))
    #expect(!insert(.join, "c", at: 3))
    #expect(insert(.leave, "x", at: 4))
    #expect(buffer.remove("b") == nil)
    #expect(insert(.leave, "y", at: 5))
    #expect(!insert(.leave, "z", at: 6))
    #expect(["a", "c", "z"].allSatisfy { buffer.remove($0) == nil })
    #expect(buffer.remove("x")?.kind == .leave)
    #expect(buffer.remove("y")?.kind == .leave)
  }

  private static func corrupted(_ bytes: [UInt8], _ random: inout SeededGenerator) -> [UInt8] {
    var bytes = bytes
    for _ in 0...random.index(below: 3) {
      let index = random.index(below: bytes.count)
      switch random.index(below: 4) {
      case 0: bytes[index] = UInt8(truncatingIfNeeded: random.next())
      case 1: bytes[index] ^= 1 << random.index(below: 8)
      case 2: bytes.removeSubrange(index..<min(bytes.count, index + 1 + random.index(below: 4)))
      default: bytes.insert(contentsOf: bytes[..<min(index, 8)], at: index)
      }
      if bytes.isEmpty { return [0] }
    }
    return random.index(below: 4) == 0 ? Array(bytes.prefix(random.index(below: bytes.count))) : bytes
  }
}
