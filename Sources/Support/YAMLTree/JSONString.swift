/// Decodes JSON strings.
package enum JSONString {
  /// Returns the text between the quotes with its escapes replaced. Returns nil if an escape is invalid.
  package static func decode(_ bytes: ArraySlice<UInt8>) -> String? {
    var decoded: [UInt8] = []
    decoded.reserveCapacity(bytes.count)
    var rest = bytes
    while let byte = rest.popFirst() {
      guard byte == UInt8(ascii: "\\") else {
        decoded.append(byte)
        continue
      }
      guard let letter = rest.popFirst() else { return nil }
      if let plain = escapes[letter] {
        decoded.append(plain)
      } else if letter == UInt8(ascii: "u"), let scalar = readScalar(&rest), let encoded = UTF8.encode(scalar) {
        decoded += encoded
      } else {
        return nil
      }
    }
    return String(validating: decoded, as: UTF8.self)
  }

  private static let escapes: [UInt8: UInt8] = [
    UInt8(ascii: "\""): UInt8(ascii: "\""), UInt8(ascii: "\\"): UInt8(ascii: "\\"),
    UInt8(ascii: "/"): UInt8(ascii: "/"),
    UInt8(ascii: "b"): 8, UInt8(ascii: "f"): 12, UInt8(ascii: "n"): 10, UInt8(ascii: "r"): 13, UInt8(ascii: "t"): 9,
  ]

  /// Reads the digits after `\u`. If they are the first half of a surrogate pair, also reads the second half.
  private static func readScalar(_ rest: inout ArraySlice<UInt8>) -> Unicode.Scalar? {
    guard let first = readCodeUnit(&rest) else { return nil }
    guard (0xD800...0xDBFF).contains(first) else { return Unicode.Scalar(first) }
    guard rest.starts(with: "\\u".utf8) else { return nil }
    rest = rest.dropFirst(2)
    guard let second = readCodeUnit(&rest), (0xDC00...0xDFFF).contains(second) else { return nil }
    return Unicode.Scalar(0x10000 + (first - 0xD800) << 10 + (second - 0xDC00))
  }

  private static func readCodeUnit(_ rest: inout ArraySlice<UInt8>) -> UInt32? {
    let digits = rest.prefix(4)
    guard digits.count == 4, digits.allSatisfy({ Character(Unicode.Scalar($0)).isHexDigit }) else { return nil }
    rest = rest.dropFirst(4)
    return UInt32(String(decoding: digits, as: UTF8.self), radix: 16)
  }
}

/// The syntax of JSON numbers.
enum JSONNumber {
  /// Returns whether the text is a number. Unlike `Double`, JSON allows no leading zeros, no plus sign in front, and no
  /// point without digits on both sides.
  static func isValid(_ text: String) -> Bool {
    var rest = text[...]
    if rest.first == "-" { rest.removeFirst() }
    let whole = readDigits(&rest)
    guard !whole.isEmpty, whole == "0" || whole.first != "0" else { return false }
    if rest.first == "." {
      rest.removeFirst()
      if readDigits(&rest).isEmpty { return false }
    }
    if rest.first == "e" || rest.first == "E" {
      rest.removeFirst()
      if rest.first == "+" || rest.first == "-" { rest.removeFirst() }
      if readDigits(&rest).isEmpty { return false }
    }
    return rest.isEmpty
  }

  private static func readDigits(_ rest: inout Substring) -> Substring {
    let digits = rest.prefix { ("0"..."9") ~= $0 }
    rest = rest.dropFirst(digits.count)
    return digits
  }
}
