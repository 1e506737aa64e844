/// The first bytes of an object: its type and size, and the value if it is a small integer.
struct MessagePackHeader {
  enum Kind {
    case null, bool(Bool), unsigned, signed, float, double, raw, binary, array, map
  }

  let kind: Kind
  /// The number of bytes of the header.
  var length: Int = 1
  /// The number of bytes in a string or number, of elements in an array, or of pairs in a map.
  var count: Int = 0
  /// The value of an integer that fits into the format byte.
  var inlineValue: Int64?

  /// The number of bytes after the header, without the elements of an array or map, which are separate objects.
  var payloadLength: Int {
    switch kind {
    case .array, .map: 0
    default: count
    }
  }

  /// The number of objects in an array or map.
  var childCount: Int {
    switch kind {
    case .array: count
    case .map: count * 2
    default: 0
    }
  }

  /// Reads the header at `offset`; nil if it is incomplete.
  static func read(_ bytes: [UInt8], at offset: Int) throws(MessagePackError) -> MessagePackHeader? {
    guard offset < bytes.count else { return nil }
    let byte = bytes[offset]
    switch byte {
    case 0x00...0x7F: return MessagePackHeader(kind: .unsigned, inlineValue: Int64(byte))
    case 0x80...0x8F: return MessagePackHeader(kind: .map, count: Int(byte & 0x0F))
    case 0x90...0x9F: return MessagePackHeader(kind: .array, count: Int(byte & 0x0F))
    case 0xA0...0xBF: return MessagePackHeader(kind: .raw, count: Int(byte & 0x1F))
    case 0xC0: return MessagePackHeader(kind: .null)
    case 0xC2: return MessagePackHeader(kind: .bool(false))
    case 0xC3: return MessagePackHeader(kind: .bool(true))
    case 0xC4...0xC6: return sized(.binary, bytes, offset, width: 1 << Int(byte - 0xC4))
    case 0xCA: return MessagePackHeader(kind: .float, count: 4)
    case 0xCB: return MessagePackHeader(kind: .double, count: 8)
    case 0xCC...0xCF: return MessagePackHeader(kind: .unsigned, count: 1 << Int(byte - 0xCC))
    case 0xD0...0xD3: return MessagePackHeader(kind: .signed, count: 1 << Int(byte - 0xD0))
    case 0xD9...0xDB: return sized(.raw, bytes, offset, width: 1 << Int(byte - 0xD9))
    case 0xDC...0xDD: return sized(.array, bytes, offset, width: 2 << Int(byte - 0xDC))
    case 0xDE...0xDF: return sized(.map, bytes, offset, width: 2 << Int(byte - 0xDE))
    case 0xE0...0xFF: return MessagePackHeader(kind: .signed, inlineValue: Int64(Int8(bitPattern: byte)))
    default: throw .unsupportedFormat(byte)
    }
  }

  private static func sized(_ kind: Kind, _ bytes: [UInt8], _ offset: Int, width: Int) -> MessagePackHeader? {
    guard offset + width < bytes.count else { return nil }
    return MessagePackHeader(kind: kind, length: 1 + width, count: Int(bigEndian(bytes, at: offset + 1, width: width)))
  }

  /// Reads a big-endian number of up to eight bytes.
  static func bigEndian(_ bytes: [UInt8], at offset: Int, width: Int) -> UInt64 {
    bytes[offset..<offset + width].reduce(0) { $0 << 8 | UInt64($1) }
  }
}

/// The maximum sizes of objects from other programs.
package struct MessagePackLimits: Sendable, Hashable {
  /// The number of bytes of an object.
  package var bytes: Int
  /// The depth of nested arrays and maps.
  package var depth: Int
  /// The number of values in an object, including itself. Each takes at least 16 bytes in memory, but may be a single
  /// byte in the encoded object.
  package var values: Int

  /// Creates limits. The defaults are enough for 100,000 Serf members.
  package init(bytes: Int = 64 << 20, depth: Int = 16, values: Int = 4 << 20) {
    self.bytes = bytes
    self.depth = depth
    self.values = values
  }
}

/// The reason why bytes are not a MessagePack object within the limits.
package enum MessagePackError: Error, Sendable, Hashable, CustomStringConvertible {
  /// The bytes end before the end of the object.
  case truncated
  /// A format that Serf does not use: an extension type, or the reserved byte 0xc1.
  case unsupportedFormat(UInt8)
  /// The object has more bytes than the limit.
  case tooLong(limit: Int)
  /// Arrays and maps are nested more deeply than the limit.
  case tooDeep(limit: Int)
  /// The object has more values than the limit.
  case tooManyValues(limit: Int)

  /// The reason, for a log line.
  package var description: String {
    switch self {
    case .truncated: "the object is incomplete"
    case .unsupportedFormat(let byte): "the format byte 0x\(String(byte, radix: 16)) is not supported"
    case .tooLong(let limit): "the object is longer than \(limit) bytes"
    case .tooDeep(let limit): "arrays and maps are nested more than \(limit) levels deep"
    case .tooManyValues(let limit): "the object has more than \(limit) values"
    }
  }
}
