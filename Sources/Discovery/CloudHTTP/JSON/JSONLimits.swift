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

  /// Counts the commas and opening brackets, one of which precedes each value. Those in strings count too, which is
  /// precise enough. Unlike `count(where:)`, the sum has no branches, which makes it several times as fast.
  private static func valueCount(in bytes: [UInt8]) -> Int {
    bytes.reduce(0) { count, byte in
      count &+ (byte == UInt8(ascii: ",") ? 1 : 0) &+ (byte == UInt8(ascii: "[") ? 1 : 0)
        &+ (byte == UInt8(ascii: "{") ? 1 : 0)
    }
  }

  /// Throws if an array or object has too many elements.
  static func check(count: Int) throws(JSONLimitError) {
    if count > elements { throw JSONLimitError(description: "has a list with more than \(elements) values") }
  }

  /// Calls `decode` with a text from outside. Throws `JSONLimitError`, or the error of `decode`.
  static func withData<Value>(of bytes: [UInt8], _ decode: (Data) throws -> Value) throws -> Value {
    if bytes.count > values, valueCount(in: bytes) > values {
      throw JSONLimitError(description: "has more than \(values) values")
    }
    // A copy would double the memory of a large text. The decoder only reads it, and keeps no pointer to it.
    return try bytes.withUnsafeBytes { text in
      guard let start = UnsafeMutableRawPointer(mutating: text.baseAddress) else { return try decode(Data()) }
      return try decode(Data(bytesNoCopy: start, count: text.count, deallocator: .none))
    }
  }
}
