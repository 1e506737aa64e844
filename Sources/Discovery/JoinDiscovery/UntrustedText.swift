import JoinPrimitives

/// Prepares text from servers, programs and users for error messages and logs.
public enum UntrustedText {
  /// Returns the first `limit` characters of a string on one line, without control characters. Returns only a
  /// placeholder if the string contains a private key.
  public static func excerpt(_ text: some StringProtocol, limit: Int = 200) -> String {
    text.excerpt(limit: limit)
  }

  /// Returns the first `limit` characters of a UTF-8 string on one line. Replaces invalid bytes.
  public static func excerpt(_ bytes: some Collection<UInt8>, limit: Int = 200) -> String {
    // Allow eight bytes per character, because it may consist of several Unicode scalars of up to four bytes each.
    excerpt(String(decoding: bytes.prefix(limit * 8), as: UTF8.self), limit: limit)
  }

  /// Returns an error code and its message, for example `Forbidden: no such role`, or an empty string if both are
  /// nil.
  package static func excerpt(code: String?, message: String?, limit: Int = 200) -> String {
    excerpt([code, message].compactMap(\.self).joined(separator: ": "), limit: limit)
  }
}
