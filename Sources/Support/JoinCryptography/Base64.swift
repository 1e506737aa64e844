internal import FoundationEssentials

/// Base64 encoding (RFC 4648).
package enum Base64 {
  /// Encodes bytes with padding.
  package static func encode(_ bytes: [UInt8]) -> String {
    Data(bytes).base64EncodedString()
  }

  /// Encodes bytes in the variant for URLs and JSON web tokens, without padding.
  package static func encodeURLSafe(_ bytes: [UInt8]) -> String {
    Data(bytes).base64EncodedString(options: [.base64URLAlphabet, .omitPaddingCharacter])
  }

  /// Decodes a string with padding; nil if it is not valid base64.
  package static func decode(_ text: String) -> [UInt8]? {
    Data(base64Encoded: text).map { [UInt8]($0) }
  }
}
