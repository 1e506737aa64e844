// For readers that work on the bytes of a text.
extension UInt8 {
  @inlinable package static var space: UInt8 { UInt8(ascii: " ") }
  @inlinable package static var tab: UInt8 { UInt8(ascii: "\t") }
  @inlinable package static var comma: UInt8 { UInt8(ascii: ",") }
  @inlinable package static var semicolon: UInt8 { UInt8(ascii: ";") }
  @inlinable package static var bar: UInt8 { UInt8(ascii: "|") }
  @inlinable package static var quote: UInt8 { UInt8(ascii: "\"") }
  @inlinable package static var hash: UInt8 { UInt8(ascii: "#") }

  /// Whether the byte is CR or LF.
  @inlinable package var isLineBreak: Bool { self == UInt8(ascii: "\n") || self == UInt8(ascii: "\r") }
  /// Whether the byte is a space, a tab, CR or LF.
  @inlinable package var isWhitespace: Bool { self == .space || self == .tab || isLineBreak }
}

extension ArraySlice<UInt8> {
  /// The bytes as UTF-8, with U+FFFD for invalid ones.
  package var text: String { String(decoding: self, as: UTF8.self) }
}
