/// A decoded packet: a message, or a compound of several. It can be compressed, and have a checksum around that.
///
/// Each of these layers is allowed once, and the size after decompression is limited. This also limits the time for
/// decoding, which blocks an event loop.
package struct Packet: Sendable {
  /// The bytes that a compound adds.
  static let compoundOverhead = 2
  /// The bytes that a compound adds for each message in it.
  static let partOverhead = 2
  /// The maximum number of messages in a compound.
  static let maximumParts = 255
  /// The bytes of the largest packet that a node sends, with its encryption and checksum.
  package static let largestSize: Int = GossipLimits.packet + 5

  /// The valid messages. Alive messages come first, as memberlist handles them first.
  private(set) var messages: [PacketMessage] = []
  /// The errors of the invalid messages.
  private(set) var errors: [WireError] = []
  /// The size of the received packet. Nil for the gossip that `split` separates, so that each packet counts once.
  private(set) var receivedBytes: Int?
  /// The sizes of the acks with which a `PingResponder` has answered the packet.
  var sentAckSizes: [Int] = []
  /// The bytes before and after decompression.
  private var totalBytes = 0
  private var isDecompressed = false

  /// Decodes a packet that is not encrypted. Invalid messages are left out.
  package init(decoding bytes: [UInt8]) {
    receivedBytes = bytes.count
    totalBytes = bytes.count
    do throws(WireError) {
      try read(Self.withoutChecksum(bytes), isPart: false)
    } catch {
      errors.append(error)
    }
    moveAliveMessagesFirst()
  }

  /// Whether the packet contains a ping or an answer to one, which must be handled in time.
  package var isProbe: Bool { messages.contains(where: \.isProbe) }

  /// Whether the packet contains an ack or a nack.
  package var isAnswer: Bool {
    messages.contains {
      switch $0 {
      case .ack, .nack: true
      default: false
      }
    }
  }

  /// Returns whether the packet answers the ping with this number.
  package func acknowledges(_ sequence: UInt32) -> Bool {
    messages.contains { if case .ack(let ack) = $0 { ack.sequence == sequence } else { false } }
  }

  /// Encodes a ping to which any node answers, or a request to ping a target. The ack goes to the sender's socket.
  package static func ping(sequence: UInt32, target: NodeState?) -> [UInt8] {
    guard let target else { return PacketMessage.ping(Ping(to: "", sequence: sequence)).encoded }
    return PacketMessage.indirectPing(
      IndirectPing(sequence: sequence, target: target.address, node: target.name, requestsNack: false, sourceName: "")
    ).encoded
  }

  /// The approximate size in memory.
  package var memorySize: Int { totalBytes + messages.count * MemoryLayout<PacketMessage>.stride }

  /// Separates pings and their answers from the gossip in the same packet, so that they do not wait for other gossip,
  /// as in memberlist.
  package func split() -> [Packet] {
    guard isProbe, !messages.allSatisfy(\.isProbe) else { return [self] }
    var (probes, gossip) = (self, self)
    probes.messages.removeAll { !$0.isProbe }
    gossip.messages.removeAll(where: \.isProbe)
    gossip.errors = []
    gossip.receivedBytes = nil
    return [probes, gossip]
  }

  /// Removes the checksum if the packet has one. Throws if the checksum is wrong.
  private static func withoutChecksum(_ bytes: [UInt8]) throws(WireError) -> ArraySlice<UInt8> {
    guard bytes.first == MessageType.checksummed.rawValue else { return bytes[...] }
    guard bytes.count >= 5 else { throw .truncated }
    let expected = bytes[1..<5].reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
    guard Checksum.crc32(bytes[5...]) == expected else { throw .badChecksum }
    return bytes[5...]
  }

  private mutating func moveAliveMessagesFirst() {
    let isAlive: (PacketMessage) -> Bool = { if case .alive = $0 { true } else { false } }
    messages = messages.filter(isAlive) + messages.filter { !isAlive($0) }
  }

  private mutating func read(_ bytes: ArraySlice<UInt8>, isPart: Bool) throws(WireError) {
    guard let first = bytes.first else { throw .truncated }
    guard let type = MessageType(rawValue: first) else { throw .unexpectedType(first) }
    switch type {
    case .compound:
      guard !isPart else { throw .tooDeep }
      try readCompound(bytes.dropFirst())
    case .compressed:
      guard !isDecompressed else { throw .tooDeep }
      isDecompressed = true
      let message = try CompressedMessage(wire: Array(bytes)).decompressed(limit: WireLimits.packet)
      totalBytes += message.count
      try read(message[...], isPart: isPart)
    case .user: messages.append(.user(Array(bytes.dropFirst())))
    default: messages.append(try Self.message(type, Array(bytes)))
    }
  }

  /// Reads the messages of a compound. An invalid one, or a missing end, does not affect the others.
  private mutating func readCompound(_ bytes: ArraySlice<UInt8>) throws(WireError) {
    guard let count = bytes.first.map(Int.init), bytes.count > count * 2 else { throw .truncated }
    let lengths = bytes.dropFirst().prefix(count * 2)
    var rest = bytes.dropFirst(1 + count * 2)
    for index in 0..<count {
      let start = lengths.startIndex + index * 2
      let length = Int(lengths[start]) << 8 | Int(lengths[start + 1])
      guard rest.count >= length else { throw .truncated }
      do throws(WireError) {
        try read(rest.prefix(length), isPart: true)
      } catch {
        errors.append(error)
      }
      rest = rest.dropFirst(length)
    }
  }

  private static func message(_ type: MessageType, _ bytes: [UInt8]) throws(WireError) -> PacketMessage {
    switch type {
    case .ping: .ping(try Ping(wire: bytes))
    case .indirectPing: .indirectPing(try IndirectPing(wire: bytes))
    case .ack: .ack(try Ack(wire: bytes))
    case .nack: .nack(try Nack(wire: bytes))
    case .suspect: .suspect(try Accusation(wire: bytes))
    case .alive: .alive(try Alive(wire: bytes))
    case .dead: .dead(try Accusation(wire: bytes))
    default: throw .unexpectedType(type.rawValue)
    }
  }

  /// Encodes a packet with 1 to 255 messages. With `isCompressed`, it is compressed if that makes it shorter.
  static func encode(_ messages: [[UInt8]], isCompressed: Bool, isChecksummed: Bool) -> [UInt8] {
    var bytes = messages.count == 1 ? messages[0] : compound(messages)
    if isCompressed { bytes = CompressedMessage.compress(bytes) }
    guard isChecksummed else { return bytes }
    let checksum = Checksum.crc32(bytes)
    return [MessageType.checksummed.rawValue] + bigEndian(checksum) + bytes
  }

  private static func compound(_ messages: [[UInt8]]) -> [UInt8] {
    var bytes = [MessageType.compound.rawValue, UInt8(messages.count)]
    for message in messages { bytes += bigEndian(UInt16(message.count)) }
    for message in messages { bytes += message }
    return bytes
  }

  private static func bigEndian(_ number: some FixedWidthInteger) -> [UInt8] {
    withUnsafeBytes(of: number.bigEndian) { Array($0) }
  }
}

/// The CRC-32 of IEEE 802.3.
enum Checksum {
  private static let table: [UInt32] = (0..<256).map { index in
    (0..<8).reduce(UInt32(index)) { value, _ in value & 1 == 1 ? value >> 1 ^ 0xEDB8_8320 : value >> 1 }
  }

  static func crc32(_ bytes: some Sequence<UInt8>) -> UInt32 {
    let table = table
    var value = UInt32.max
    for byte in bytes { value = value >> 8 ^ table[Int((value ^ UInt32(byte)) & 0xFF)] }
    return ~value
  }
}
