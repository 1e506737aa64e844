import FoundationEssentials
import JoinPrimitives

extension JSONValue {
  /// Decodes a text. The keys of each object are sorted, and a repeated key keeps its first value.
  ///
  /// Throws `JSONLimitError`, `DecodingError`, or `CancellationError` as soon as the task is cancelled.
  package init(_ bytes: [UInt8]) throws {
    _ = try JSONDecoder().decode(AnyValue.self, fromUntrusted: bytes)
    var reader = ValueReader(bytes: bytes)
    self = try reader.next() ?? .null
  }
}

/// Makes the decoder check the structure of a text, and nothing else.
private struct AnyValue: Decodable {
  init(from decoder: any Decoder) {}
}

/// Reads the values of a text whose structure is valid.
///
/// A decoder tells the type of a value only by errors for the wrong types, and the cost of each error grows with the
/// square of its depth.
private struct ValueReader {
  let bytes: [UInt8]
  var index: Int = 0

  /// Returns the next value or key; nil at the end of an array or object.
  mutating func next() throws -> JSONValue? {
    try Task.checkCancellation()
    let token = nextToken()
    switch token.first {
    case nil, UInt8(ascii: "]"), UInt8(ascii: "}"): return nil
    case UInt8(ascii: "["):
      var elements: [JSONValue] = []
      while let element = try next() { elements.append(element) }
      return .array(elements)
    case UInt8(ascii: "{"):
      var fields: [String: JSONValue] = [:]
      while case .string(let key)? = try next() {
        if fields[key] == nil { fields[key] = try next() } else { skipValue() }
      }
      return .object(fields.sorted { $0.key < $1.key })
    case UInt8(ascii: "\""): return .string(try Self.string(token))
    default: return try Self.literal(String(decoding: token, as: UTF8.self))
    }
  }

  private mutating func skipValue() {
    var depth = 0
    repeat {
      switch nextToken().first {
      case UInt8(ascii: "["), UInt8(ascii: "{"): depth += 1
      case nil, UInt8(ascii: "]"), UInt8(ascii: "}"): depth -= 1
      default: break
      }
    } while depth > 0
  }

  /// Returns the next bracket, literal, or string with its quotes; empty at the end of the text.
  private mutating func nextToken() -> ArraySlice<UInt8> {
    while index < bytes.count, Self.isBetweenValues(bytes[index]) { index += 1 }
    guard index < bytes.count else { return [] }
    let start = index
    index += 1
    if bytes[start] == UInt8(ascii: "\"") {
      while index < bytes.count, bytes[index] != UInt8(ascii: "\"") {
        index += bytes[index] == UInt8(ascii: "\\") ? 2 : 1
      }
      index = min(index + 1, bytes.count)
    } else if !Self.isBracket(bytes[start]) {
      while index < bytes.count, !Self.isBetweenValues(bytes[index]), !Self.isBracket(bytes[index]) { index += 1 }
    }
    return bytes[start..<index]
  }

  private static func string(_ token: ArraySlice<UInt8>) throws -> String {
    if token.contains(where: { $0 == UInt8(ascii: "\\") || $0 < 0x20 }) {
      return try JSONDecoder().decode(String.self, fromUntrusted: Array(token))
    }
    return String(decoding: token.dropFirst().dropLast(), as: UTF8.self)
  }

  private static func literal(_ text: String) throws -> JSONValue {
    if text == "null" { return .null }
    if text == "true" || text == "false" || Int(text)?.description == text { return .literal(text) }
    let (decoder, data) = (JSONDecoder(), Data(text.utf8))
    if let integer = try? decoder.decode(Int.self, from: data) { return .literal("\(integer)") }
    return .literal("\(try decoder.decode(Double.self, from: data))")
  }

  private static func isBracket(_ byte: UInt8) -> Bool {
    byte == UInt8(ascii: "[") || byte == UInt8(ascii: "]") || byte == UInt8(ascii: "{") || byte == UInt8(ascii: "}")
  }

  /// Returns whether a byte is white space, a separator or a part of a byte order mark.
  private static func isBetweenValues(_ byte: UInt8) -> Bool {
    byte <= 0x20 || byte >= 0x80 || byte == UInt8(ascii: ",") || byte == UInt8(ascii: ":")
  }
}
