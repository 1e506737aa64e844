import FoundationEssentials
import JoinPrimitives

extension JSONValue {
  /// The depth from which values are read as null. The decoder tells the type of a value only by errors for the wrong
  /// types, and the cost of an error grows with the square of its depth.
  private static let depthLimit: Int = 32

  /// Decodes a text. The keys of each object are sorted, and a repeated key keeps its first value.
  ///
  /// Throws `JSONLimitError`, `DecodingError`, or `CancellationError` as soon as the task is cancelled.
  package init(_ bytes: [UInt8]) throws {
    // Not with `allowsJSON5`: in Swift 6.3, the decoder then traps on `[0x0x]`.
    self = try JSONDecoder().decode(Root.self, fromUntrusted: bytes).value
  }

  private struct Root: Decodable {
    let value: JSONValue

    init(from decoder: any Decoder) throws { value = try JSONValue(from: decoder, depth: 0) }
  }

  /// Tries the most common types first.
  private init(from decoder: any Decoder, depth: Int) throws {
    try Task.checkCancellation()
    let single = try decoder.singleValueContainer()
    if depth > Self.depthLimit || single.decodeNil() {
      self = .null
    } else if let text = Self.string(in: single) {
      self = .string(text)
    } else if let object = try? decoder.container(keyedBy: StringKey.self) {
      var keys = object.allKeys
      try JSONLimits.check(count: keys.count)
      keys.sort { $0.stringValue < $1.stringValue }
      self = .object(
        try keys.map { ($0.stringValue, try JSONValue(from: object.superDecoder(forKey: $0), depth: depth + 1)) })
    } else if let number = try? single.decode(Double.self) {
      self = .literal(Int(exactly: number)?.description ?? number.description)
    } else if var list = try? decoder.unkeyedContainer() {
      try JSONLimits.check(count: list.count ?? 0)
      var elements: [JSONValue] = []
      while !list.isAtEnd { elements.append(try JSONValue(from: list.superDecoder(), depth: depth + 1)) }
      self = .array(elements)
    } else {
      self = .literal(String(try single.decode(Bool.self)))
    }
  }

  /// Returns nil for another type. An invalid string, such as half of an emoji, becomes U+FFFD, so that it is an error
  /// only where it is used.
  private static func string(in container: any SingleValueDecodingContainer) -> String? {
    do {
      return try container.decode(String.self)
    } catch DecodingError.typeMismatch {
      return nil
    } catch {
      return "\u{FFFD}"
    }
  }
}
