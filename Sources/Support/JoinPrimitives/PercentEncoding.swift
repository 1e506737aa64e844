/// Percent-encoding (RFC 3986) as AWS and Alibaba Cloud expect it in signed requests.
package enum PercentEncoding {
  private static let digits = Array("0123456789ABCDEF".utf8)

  /// Encodes all bytes except letters, digits, `-`, `_`, `.`, `~` and those in `exceptions`.
  package static func encode(_ text: some StringProtocol, except exceptions: String = "") -> String {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(text.utf8.count)
    for byte in text.utf8 {
      if isUnreserved(byte) || exceptions.utf8.contains(byte) {
        bytes.append(byte)
      } else {
        bytes += escape(byte)
      }
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Encodes the bytes that a path or query must not contain. Escapes stay, so a second call changes nothing.
  package static func complete(_ target: some StringProtocol) -> String {
    var bytes: [UInt8] = []
    var rest: ArraySlice<UInt8> = Array(target.utf8)[...]
    while let byte = rest.popFirst() {
      let beginsEscape: Bool = byte == UInt8(ascii: "%") && rest.prefix(2).compactMap(digitValue).count == 2
      if beginsEscape || isUnreserved(byte) || "!$&'()*+,/:;=?@".utf8.contains(byte) {
        bytes.append(byte)
      } else {
        bytes += escape(byte)
      }
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Returns a URL query with these parameters, in the given order.
  package static func query(_ parameters: [(String, String)]) -> String {
    parameters.map { name, value in "\(encode(name))=\(encode(value))" }.joined(separator: "&")
  }

  /// Decodes a string; nil if an escape sequence is invalid or the result is not UTF-8.
  package static func decode(_ text: some StringProtocol) -> String? {
    var bytes: [UInt8] = []
    var rest = text.utf8[...]
    while let byte = rest.popFirst() {
      guard byte == UInt8(ascii: "%") else {
        bytes.append(byte)
        continue
      }
      guard let high = rest.popFirst().flatMap(digitValue), let low = rest.popFirst().flatMap(digitValue) else {
        return nil
      }
      bytes.append(high << 4 | low)
    }
    return String(validating: bytes, as: UTF8.self)
  }

  private static func escape(_ byte: UInt8) -> [UInt8] {
    [UInt8(ascii: "%"), digits[Int(byte >> 4)], digits[Int(byte & 15)]]
  }

  private static func isUnreserved(_ byte: UInt8) -> Bool { byte.isAlphanumericASCII || "-_.~".utf8.contains(byte) }

  private static func digitValue(_ byte: UInt8) -> UInt8? {
    Character(Unicode.Scalar(byte)).hexDigitValue.map { UInt8($0) }
  }
}

extension UInt8 {
  /// Whether the byte is an ASCII letter or digit.
  package var isAlphanumericASCII: Bool {
    let scalar = Unicode.Scalar(self)
    return ("0"..."9") ~= scalar || ("A"..."Z") ~= scalar || ("a"..."z") ~= scalar
  }
}
