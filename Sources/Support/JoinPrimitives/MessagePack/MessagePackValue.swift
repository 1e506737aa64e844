/// A MessagePack object, as Serf and memberlist use it.
///
/// They encode strings and byte arrays in the same format. A value therefore stores the bytes, and the caller reads
/// `string` or `bytes`.
package enum MessagePackValue: Sendable, Hashable {
  /// MessagePack's `nil`, which also counts as an empty string, array or map.
  case null
  case bool(Bool)
  /// An integer that is not negative, in any format.
  case unsigned(UInt64)
  /// A negative integer.
  case negative(Int64)
  /// A floating-point number of either size.
  case double(Double)
  /// A string in one of the str formats, formerly called raw.
  case raw([UInt8])
  /// A string in one of the bin formats.
  case binary([UInt8])
  case array([MessagePackValue])
  /// A map. The pairs keep their order.
  case map([Pair])

  /// A key and its value.
  package struct Pair: Sendable, Hashable {
    /// The key. Serf uses only strings.
    package let key: MessagePackValue
    package let value: MessagePackValue

    package init(key: MessagePackValue, value: MessagePackValue) {
      self.key = key
      self.value = value
    }
  }

  /// Creates a string in one of the str formats.
  package static func string(_ string: String) -> MessagePackValue { .raw(string.wireBytes) }

  package static func integer(_ number: some FixedWidthInteger & SignedInteger) -> MessagePackValue {
    number < 0 ? .negative(Int64(number)) : .unsigned(UInt64(number))
  }

  /// Creates a map with strings as keys, in this order. Fields that are nil are left out.
  package static func fields(_ fields: KeyValuePairs<String, MessagePackValue?>) -> MessagePackValue {
    .map(fields.compactMap { field in field.value.map { Pair(key: .string(field.key), value: $0) } })
  }
}

// MARK: - Reading

extension MessagePackValue {
  /// Returns the integer; nil if it does not fit into the type.
  package func integer<Number: FixedWidthInteger>(_ type: Number.Type = Number.self) -> Number? {
    switch self {
    case .unsigned(let number): Number(exactly: number)
    case .negative(let number): Number(exactly: number)
    default: nil
    }
  }

  /// The bytes of a string; empty for `null`.
  package var bytes: [UInt8]? {
    switch self {
    case .raw(let bytes), .binary(let bytes): bytes
    case .null: []
    default: nil
    }
  }

  /// The string; empty for `null`. A byte that is not UTF-8 becomes one character, which `string(_:)` turns back.
  package var string: String? { bytes.map(String.init(wireBytes:)) }

  /// The elements of an array; empty for `null`.
  package var array: [MessagePackValue]? {
    switch self {
    case .array(let elements): elements
    case .null: []
    default: nil
    }
  }

  /// The pairs of a map; empty for `null`.
  package var pairs: [Pair]? {
    switch self {
    case .map(let pairs): pairs
    case .null: []
    default: nil
    }
  }

  /// The value of a key in a map. If the key is repeated, the last one counts.
  package subscript(_ key: String) -> MessagePackValue? {
    guard case .map(let pairs) = self else { return nil }
    return pairs.last { pair in pair.key.isString(key) }?.value
  }

  /// The keys and values of a map, if all are strings. As in Go's JSON, bytes that are not UTF-8 become U+FFFD.
  package var stringMap: [String: String]? {
    guard let pairs else { return nil }
    var strings: [String: String] = [:]
    for pair in pairs {
      guard let key = pair.key.bytes, let value = pair.value.bytes else { return nil }
      strings[String(decoding: key, as: UTF8.self)] = String(decoding: value, as: UTF8.self)
    }
    return strings
  }

  private func isString(_ string: String) -> Bool {
    switch self {
    // Most keys differ in length, which is much faster to compare.
    case .raw(let bytes), .binary(let bytes): bytes.count == string.utf8.count && bytes.elementsEqual(string.utf8)
    default: false
    }
  }
}

// MARK: - Encoding

extension MessagePackValue {
  /// The encoded object. Integers have their shortest format. As in memberlist, no string has the format str8.
  package var encoded: [UInt8] {
    var bytes: [UInt8] = []
    encode(into: &bytes)
    return bytes
  }

  /// Appends the encoded object.
  package func encode(into bytes: inout [UInt8]) {
    switch self {
    case .null: bytes.append(0xC0)
    case .bool(let value): bytes.append(value ? 0xC3 : 0xC2)
    case .unsigned(let number): Self.encode(number, into: &bytes)
    case .negative(let number): Self.encode(negative: number, into: &bytes)
    case .double(let number) where Float(exactly: number) != nil:
      bytes.append(0xCA)
      Self.append(Float(number).bitPattern, to: &bytes)
    case .double(let number):
      bytes.append(0xCB)
      Self.append(number.bitPattern, to: &bytes)
    case .raw(let content):
      Self.encode(count: content.count, fixed: (0xA0, 31), sized: (nil, 0xDA, 0xDB), into: &bytes)
      bytes += content
    case .binary(let content):
      Self.encode(count: content.count, fixed: nil, sized: (0xC4, 0xC5, 0xC6), into: &bytes)
      bytes += content
    case .array(let elements):
      Self.encode(count: elements.count, fixed: (0x90, 15), sized: (nil, 0xDC, 0xDD), into: &bytes)
      for element in elements { element.encode(into: &bytes) }
    case .map(let pairs):
      Self.encode(count: pairs.count, fixed: (0x80, 15), sized: (nil, 0xDE, 0xDF), into: &bytes)
      for pair in pairs {
        pair.key.encode(into: &bytes)
        pair.value.encode(into: &bytes)
      }
    }
  }

  private static func encode(_ number: UInt64, into bytes: inout [UInt8]) {
    switch number {
    case 0...0x7F: bytes.append(UInt8(number))
    case ...0xFF: bytes += [0xCC, UInt8(number)]
    case ...0xFFFF:
      bytes.append(0xCD)
      append(UInt16(number), to: &bytes)
    case ...0xFFFF_FFFF:
      bytes.append(0xCE)
      append(UInt32(number), to: &bytes)
    default:
      bytes.append(0xCF)
      append(number, to: &bytes)
    }
  }

  private static func encode(negative number: Int64, into bytes: inout [UInt8]) {
    switch number {
    case -32 ... -1: bytes.append(UInt8(bitPattern: Int8(number)))
    case -0x80 ... -1: bytes += [0xD0, UInt8(bitPattern: Int8(number))]
    case -0x8000 ... -1:
      bytes.append(0xD1)
      append(UInt16(bitPattern: Int16(number)), to: &bytes)
    case -0x8000_0000 ... -1:
      bytes.append(0xD2)
      append(UInt32(bitPattern: Int32(number)), to: &bytes)
    default:
      bytes.append(0xD3)
      append(UInt64(bitPattern: number), to: &bytes)
    }
  }

  private static func encode(
    count: Int, fixed: (base: UInt8, maximum: Int)?, sized: (one: UInt8?, two: UInt8, four: UInt8),
    into bytes: inout [UInt8]
  ) {
    if let fixed, count <= fixed.maximum {
      bytes.append(fixed.base | UInt8(count))
    } else if let one = sized.one, count <= 0xFF {
      bytes += [one, UInt8(count)]
    } else if count <= 0xFFFF {
      bytes.append(sized.two)
      append(UInt16(count), to: &bytes)
    } else {
      bytes.append(sized.four)
      append(UInt32(count), to: &bytes)
    }
  }

  private static func append(_ number: some FixedWidthInteger, to bytes: inout [UInt8]) {
    withUnsafeBytes(of: number.bigEndian) { bytes.append(contentsOf: $0) }
  }
}
