internal import JoinPrimitives

/// A DNS message (RFC 1035, section 4): a query or a response.
struct DNSMessage: Equatable {
  /// The flags that a stub resolver needs.
  struct Flags: OptionSet {
    let rawValue: UInt16

    static let response = Flags(rawValue: 0x8000)
    /// The message is incomplete because it was too long.
    static let truncated = Flags(rawValue: 0x0200)
    static let recursionDesired = Flags(rawValue: 0x0100)
  }

  var id: UInt16
  var flags: Flags
  /// The result of a query: 0 for success, 3 if the name does not exist (NXDOMAIN).
  var responseCode: UInt8 = 0
  var questions: [DNSQuestion] = []
  /// The records of all sections. Those of other types than `DNSRecord.Content` has are left out.
  var records: [DNSRecord] = []
}

// MARK: - Encoding

extension DNSMessage {
  /// Returns a query in the format of the protocol.
  ///
  /// - Parameters:
  ///   - responseLimit: The maximum size of a response in bytes (EDNS, RFC 6891); nil for 512.
  ///   - asksForUnicast: Whether responses to a multicast query may be sent to this machine only (RFC 6762).
  func encodedQuery(responseLimit: UInt16? = nil, asksForUnicast: Bool = false) -> [UInt8] {
    let header = [id, flags.rawValue, UInt16(questions.count), 0, 0, responseLimit == nil ? 0 : 1]
    var bytes = header.flatMap(\.networkOrder)
    for question in questions {
      for label in question.name.labels {
        // A label has at most 63 bytes. One from a response can be longer if it was not valid UTF-8.
        let label = label.utf8.prefix(63)
        bytes += [UInt8(label.count)] + label
      }
      bytes.append(0)
      bytes += question.type.rawValue.networkOrder
      bytes += UInt16(asksForUnicast ? 0x8001 : 1).networkOrder
    }
    if let responseLimit {
      // An OPT record of the root: its class is the limit, its other fields are 0.
      bytes += [0] + UInt16(41).networkOrder + responseLimit.networkOrder + [0, 0, 0, 0, 0, 0]
    }
    return bytes
  }
}

extension UInt16 {
  fileprivate var networkOrder: [UInt8] { [UInt8(self >> 8), UInt8(truncatingIfNeeded: self)] }
}

// MARK: - Decoding

extension DNSMessage {
  /// Decodes a message; nil if its header is incomplete. A truncated or damaged message has the records before the
  /// damage.
  ///
  /// In multicast DNS, a time to live of 0 announces the end of a record, so such records are left out. The records of
  /// a name server may always have it: set `includesZeroTTL` for them.
  init?(_ bytes: [UInt8], includesZeroTTL: Bool = false) {
    var reader = DNSReader(bytes: bytes)
    guard let id = reader.number(), let flags = reader.number() else { return nil }
    let counts = (0..<4).compactMap { _ in reader.number() }
    guard counts.count == 4 else { return nil }
    self.init(id: id, flags: Flags(rawValue: flags), responseCode: UInt8(flags & 0xF))
    for _ in 0..<counts[0] {
      guard let name = reader.name(), let type = reader.number(), reader.number() != nil else { return }
      if let type = DNSQuestion.RecordType(rawValue: type) { questions.append(DNSQuestion(name, type)) }
    }
    for _ in 0..<counts[1...].reduce(0, { $0 + Int($1) }) {
      guard reader.readRecord(into: &records, includesZeroTTL: includesZeroTTL) else { return }
    }
  }
}

/// Reads the parts of a message. Each method returns nil or false at the end of the message.
private struct DNSReader {
  let bytes: [UInt8]
  private(set) var position = 0

  mutating func number() -> UInt16? {
    guard position + 2 <= bytes.count else { return nil }
    defer { position += 2 }
    return UInt16(bytes[position]) << 8 | UInt16(bytes[position + 1])
  }

  mutating func name() -> DNSName? {
    var labels: [String] = []
    // The length of the name in the message, which has at most 255 bytes with the empty label at its end.
    var size = 1
    var offset = position
    var start = offset
    // The end of a name may be a pointer to an earlier name. The position after the first pointer is the end of this
    // name in the message.
    var end: Int?
    while offset < bytes.count {
      let length = Int(bytes[offset])
      switch length {
      case 0:
        position = end ?? offset + 1
        return DNSName(labels: labels)
      case 1..<64:
        size += 1 + length
        guard offset + 1 + length <= bytes.count, size <= 255 else { return nil }
        labels.append(String(decoding: bytes[(offset + 1)...].prefix(length), as: UTF8.self))
        offset += 1 + length
      case 0xC0...:
        guard offset + 1 < bytes.count else { return nil }
        let target = (length & 0x3F) << 8 | Int(bytes[offset + 1])
        // Each pointer must lead to an earlier position than the last one, so that reading always ends.
        guard target < start else { return nil }
        end = end ?? offset + 2
        offset = target
        start = target
      default: return nil
      }
    }
    return nil
  }

  /// Reads a record. Adds it to `records` unless its type is unknown or its content is invalid.
  mutating func readRecord(into records: inout [DNSRecord], includesZeroTTL: Bool) -> Bool {
    guard let name = name(), let type = number(), number() != nil, let high = number(), let low = number(),
      let length = number()
    else { return false }
    let end = position + Int(length)
    guard end <= bytes.count else { return false }
    if let content = content(ofType: type, until: end), position <= end, includesZeroTTL || high | low != 0 {
      records.append(DNSRecord(name, content))
    }
    position = end
    return true
  }

  private mutating func content(ofType type: UInt16, until end: Int) -> DNSRecord.Content? {
    let aliasType: UInt16 = 5
    if type == aliasType { return name().map { .alias($0) } }
    switch DNSQuestion.RecordType(rawValue: type) {
    case .a, .aaaa: return IPAddress(bytes: Array(bytes[position..<end])).map { .address($0) }
    case .ptr: return name().map { .pointer($0) }
    case .srv:
      guard let priority = number(), let weight = number(), let port = number(), let target = name() else { return nil }
      return .service(target: target, port: port, priority: priority, weight: weight)
    case nil: return nil
    }
  }
}
