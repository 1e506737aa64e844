import FoundationEssentials

/// A JSON text that is too large to decode.
package struct JSONLimitError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The exceeded limit, for example `has more than 4000000 values`.
  package let description: String
}

/// The limits of a JSON text. `JSONDecoder` cannot be interrupted while it scans a text or reads the keys of an object,
/// so the values are counted first.
package enum JSONLimits {
  /// The maximum number of values in a text.
  package static let values = 4_000_000
  /// The maximum number of values in one array or object.
  package static let elements = 250_000
  /// The maximum number of arrays and objects inside each other.
  package static let depth = 512

  /// Throws at the first value that exceeds a limit. Does not check the syntax.
  static func check(_ bytes: [UInt8]) throws(JSONLimitError) {
    var total = 0
    // The number of values so far in each open array or object.
    var counts: [Int] = []
    var isInString = false
    var isEscaped = false
    for byte in bytes {
      if isInString {
        isInString = isEscaped || byte != UInt8(ascii: "\"")
        isEscaped = !isEscaped && byte == UInt8(ascii: "\\")
        continue
      }
      switch byte {
      case UInt8(ascii: "\""): isInString = true
      case UInt8(ascii: "]"), UInt8(ascii: "}"): _ = counts.popLast()
      case UInt8(ascii: "["), UInt8(ascii: "{"):
        total += 1
        counts.append(1)
        if counts.count > depth { throw JSONLimitError(description: "is nested more than \(depth) levels deep") }
      case UInt8(ascii: ",") where !counts.isEmpty:
        total += 1
        counts[counts.count - 1] += 1
        if counts[counts.count - 1] > elements {
          throw JSONLimitError(description: "has a list or object with more than \(elements) values")
        }
      default: break
      }
      if total > values { throw JSONLimitError(description: "has more than \(values) values") }
    }
  }
}

extension JSONDecoder {
  /// Decodes UTF-8 text from outside, in which invalid bytes are replaced. Throws `JSONLimitError` or `DecodingError`.
  func decode<Value: Decodable>(_ type: Value.Type, fromUntrusted bytes: [UInt8]) throws -> Value {
    // The decoder would take a NUL as a sign of UTF-16, in which the count of values is wrong.
    if bytes.prefix(4).contains(0) {
      throw DecodingError.dataCorrupted(.init(codingPath: [], debugDescription: "The text is not UTF-8."))
    }
    try JSONLimits.check(bytes)
    return try decode(type, from: Data(String(decoding: bytes, as: UTF8.self).utf8))
  }
}
