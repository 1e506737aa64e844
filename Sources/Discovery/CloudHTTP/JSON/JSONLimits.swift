import FoundationEssentials

/// A JSON text that is too large to decode.
package struct JSONLimitError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The exceeded limit, for example `has more than 4000000 values`.
  package let description: String
}

/// The limits of a JSON text. `JSONDecoder` itself limits the depth, to 512.
package enum JSONLimits {
  /// The maximum number of values in a text. The decoder needs 24 bytes for each, even for one that is not used.
  package static let values = 4_000_000
  /// The maximum number of machines or hosts in one array or object.
  package static let elements = 250_000

  /// Throws if an array or object has too many elements.
  static func check(count: Int) throws(JSONLimitError) {
    if count > elements { throw JSONLimitError(description: "has a list with more than \(elements) values") }
  }
}

extension JSONDecoder {
  /// Decodes a text from outside. Throws `JSONLimitError`, `DecodingError`, or the error of the type.
  func decode<Value: Decodable>(_ type: Value.Type, fromUntrusted bytes: [UInt8]) throws -> Value {
    // Each value follows a comma or an opening bracket. Those in strings count too, which is precise enough.
    let isSeparator = { (byte: UInt8) in
      byte == UInt8(ascii: ",") || byte == UInt8(ascii: "[") || byte == UInt8(ascii: "{")
    }
    if bytes.count > JSONLimits.values, bytes.count(where: isSeparator) > JSONLimits.values {
      throw JSONLimitError(description: "has more than \(JSONLimits.values) values")
    }
    return try decode(type, from: Data(bytes))
  }
}
