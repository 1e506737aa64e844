import FoundationEssentials
import Glibc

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
    var index: Int = 0
    while index < bytes.count {
      defer { index += 1 }
      switch bytes[index] {
      case UInt8(ascii: "\""): index = endOfString(in: bytes, from: index + 1)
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

  /// Returns the index of the quote that ends a string, or of the end of the text.
  private static func endOfString(in bytes: [UInt8], from start: Int) -> Int {
    var next: Int = start
    while let quote = bytes.index(of: "\"", from: next) {
      // The opening quote ends this count.
      var backslashes: Int = 0
      while bytes[quote - backslashes - 1] == UInt8(ascii: "\\") { backslashes += 1 }
      if backslashes.isMultiple(of: 2) { return quote }
      next = quote + 1
    }
    return bytes.count
  }
}

extension JSONDecoder {
  /// Decodes UTF-8 text from outside, and replaces invalid characters. Throws `JSONLimitError` or `DecodingError`.
  func decode<Value: Decodable>(_ type: Value.Type, fromUntrusted bytes: [UInt8]) throws -> Value {
    // The decoder would take a NUL as a sign of UTF-16, in which the count of values is wrong.
    if bytes.prefix(4).contains(0) {
      throw DecodingError.dataCorrupted(.init(codingPath: [], debugDescription: "The text is not UTF-8."))
    }
    try JSONLimits.check(bytes)
    let text: [UInt8] = Self.withoutLoneSurrogates(bytes)
    let isASCII: Bool = text.reduce(0, |) < 0x80
    return try decode(type, from: isASCII ? Data(text) : Data(String(decoding: text, as: UTF8.self).utf8))
  }

  /// Replaces escapes for one half of a character, which remain if a service cuts off a name in an emoji. The decoder
  /// would reject them.
  private static func withoutLoneSurrogates(_ bytes: [UInt8]) -> [UInt8] {
    func unit(at index: Int) -> UInt16? {
      guard bytes.dropFirst(index).starts(with: #"\u"#.utf8), index + 6 <= bytes.count else { return nil }
      return UInt16(String(decoding: bytes[index + 2..<index + 6], as: UTF8.self), radix: 16)
    }
    var result = bytes
    var next = 0
    while let index = bytes.index(of: "\\", from: next) {
      next = index + 2
      guard let first = unit(at: index), UTF16.isSurrogate(first) else { continue }
      if UTF16.isLeadSurrogate(first), unit(at: index + 6).map(UTF16.isTrailSurrogate) == true {
        next = index + 12
      } else {
        result.replaceSubrange(index + 2..<index + 6, with: "FFFD".utf8)
      }
    }
    return result
  }
}

extension [UInt8] {
  /// Returns the next index of an ASCII character. The C library compares many bytes at once.
  fileprivate func index(of character: Unicode.Scalar, from start: Int) -> Int? {
    withUnsafeBytes { buffer in
      guard start < buffer.count, let base = buffer.baseAddress else { return nil }
      return memchr(base + start, Int32(character.value), buffer.count - start).map { UnsafeRawPointer($0) - base }
    }
  }
}
