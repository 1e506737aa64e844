import FoundationEssentials
import JoinPrimitives

/// A value of unknown structure, whose elements and fields are decoded only when they are read.
package enum LazyValue {
  case null
  case string(String)
  /// A number or a Boolean as text.
  case literal(String)
  case array(AnySequence<LazyValue>)
  case object(Object)
  /// A value that cannot be decoded, or is nested too deeply.
  case invalid

  /// The fields of an object.
  package struct Object {
    /// The keys in any order.
    package let keys: [String]
    private let isOrdered: Bool
    private let value: (String) -> LazyValue?

    /// Creates an object. `isOrdered` is true if `keys` have the order of the text.
    package init(keys: [String], isOrdered: Bool, value: @escaping (String) -> LazyValue?) {
      self.keys = keys
      self.isOrdered = isOrdered
      self.value = value
    }

    /// The keys in the order of the text, or sorted if that is unknown.
    package var orderedKeys: [String] { isOrdered ? keys : keys.sorted() }

    /// The value for a key; null if it is missing. Each access decodes it again.
    package subscript(key: String) -> LazyValue { value(key) ?? .null }
  }

  package var isNull: Bool { if case .null = self { true } else { false } }
  package var string: String? { if case .string(let text) = self { text } else { nil } }
  package var object: Object? { if case .object(let object) = self { object } else { nil } }

  /// The text of a string, number or Boolean; nil for any other value.
  package var text: String? { if case .literal(let text) = self { text } else { string } }

  /// The type in messages, for example `a list`.
  package var kind: String {
    switch self {
    case .null: "null"
    case .string: "a string"
    case .literal: "a number or a Boolean"
    case .array: "a list"
    case .object: "a mapping"
    case .invalid: "an invalid value"
    }
  }
}

// MARK: - JSON

extension LazyValue {
  /// The depth beyond which values are invalid. The decoder tells the type of a value only by errors for the wrong
  /// types, and the cost of an error grows with the square of its depth.
  static let depthLimit: Int = 32

  /// Calls `body` with the root of a JSON text. `body` must not keep it.
  ///
  /// Throws `JSONLimitError`, `DecodingError`, or the error of `body`.
  package static func read<Value>(json bytes: [UInt8], _ body: (LazyValue) throws -> Value) throws -> Value {
    try withoutActuallyEscaping(body) { body in
      // Not with `allowsJSON5`: in Swift 6.3, the decoder then traps on `[0x0x]`.
      try JSONLimits.withData(of: bytes) { try JSONDecoder().decode(Root<Value>.self, from: $0, configuration: body) }
        .value
    }
  }

  private struct Root<Value>: DecodableWithConfiguration {
    let value: Value

    init(from decoder: any Decoder, configuration body: @escaping (LazyValue) throws -> Value) throws {
      value = try body(LazyValue(decoder, depth: 0))
    }
  }

  /// Tries the most common types first.
  private init(_ decoder: (any Decoder)?, depth: Int) {
    guard depth <= Self.depthLimit, let decoder, let single = try? decoder.singleValueContainer() else {
      self = .invalid
      return
    }
    if single.decodeNil() {
      self = .null
    } else if let text = Self.string(in: single) {
      self = .string(text)
    } else if let fields = try? decoder.container(keyedBy: StringKey.self) {
      let object = Object(keys: fields.allKeys.map(\.stringValue), isOrdered: false) { name in
        let key = StringKey(stringValue: name)
        return fields.contains(key) ? LazyValue(try? fields.superDecoder(forKey: key), depth: depth + 1) : nil
      }
      self = .object(object)
    } else if let number = try? single.decode(Double.self) {
      self = .literal(Int(exactly: number)?.description ?? number.description)
    } else if let list = try? decoder.unkeyedContainer() {
      let elements = sequence(state: list) { $0.isAtEnd ? nil : LazyValue(try? $0.superDecoder(), depth: depth + 1) }
      self = .array(AnySequence(elements))
    } else {
      self = (try? single.decode(Bool.self)).map { .literal(String($0)) } ?? .invalid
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
