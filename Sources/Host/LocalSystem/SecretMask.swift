internal import FoundationEssentials
package import JoinPrimitives

/// Masks secrets in text from servers and programs, such as error messages.
///
/// A server may repeat a secret in another form. The mask also finds a secret that:
/// - is escaped for JSON, XML or a URL, even several times
/// - is encoded in base64 or hexadecimal digits
/// - has a different letter case or other white space
/// - is incomplete, because the text is only an excerpt
package struct SecretMask: Sendable {
  /// A byte after unescaping.
  private struct UnescapedByte: Equatable {
    let byte: UInt8
    /// The position of the byte, or of the escape that encodes it, in the original text.
    let originalRange: Range<Int>
  }

  /// The minimum length of a secret that is masked in a longer word. Many words contain a shorter secret by chance.
  private static let minimumLengthInWord = 6
  /// The minimum length of a truncated secret that is masked, such as `hunt…` for the secret `hunter2`.
  private static let minimumLengthBeforeEllipsis = 4
  /// The minimum length of an encoded secret that is masked.
  private static let minimumEncodedLength = 4
  /// The number of consecutive bytes of a secret that are masked even if the rest of it is missing.
  private static let fragmentLength = 10
  private static let ellipses = ["…", "..."].map { Array($0.utf8) }

  /// The secrets and their encodings, in lowercase and without escapes or white space.
  private let secrets: [[UInt8]]
  /// All parts of the secrets that are `fragmentLength` bytes long.
  private let fragments: Set<ArraySlice<UInt8>>

  /// Creates a mask for these secrets. Empty ones are ignored.
  package init(_ secrets: [Secret]) {
    let plain = secrets.map { Self.unescaped($0.reveal()).map(\.byte) }.filter { !$0.isEmpty }
    let encoded = Set(secrets.flatMap(Self.encodings)).filter { $0.count >= Self.minimumEncodedLength }
    self.secrets = plain + encoded
    var fragments = Set<ArraySlice<UInt8>>(minimumCapacity: self.secrets.reduce(0) { $0 + $1.count })
    for secret in self.secrets where secret.count >= Self.fragmentLength {
      for start in 0...secret.count - Self.fragmentLength {
        fragments.insert(secret[start..<start + Self.fragmentLength])
      }
    }
    self.fragments = fragments
  }

  /// Returns the text with `Secret.placeholder` instead of each secret.
  package func apply(to text: String) -> String {
    if secrets.isEmpty { return text }
    let original = Array(text.utf8)
    let unescaped = Self.unescaped(text)
    var isMasked = [Bool](repeating: false, count: unescaped.count)
    for start in unescaped.indices {
      let length = max(
        lengthOfSecret(at: start, in: unescaped, original: original), lengthOfFragment(at: start, in: unescaped))
      for index in start..<start + length { isMasked[index] = true }
    }
    var masked: [UInt8] = []
    var copyStart = 0
    for (index, byte) in unescaped.enumerated() where isMasked[index] {
      if index == 0 || !isMasked[index - 1] {
        // All bytes of an escape have the range of the escape. If one of them was masked before, `copyStart` is already
        // after the escape.
        masked += original[copyStart..<max(copyStart, byte.originalRange.lowerBound)] + Array(Secret.placeholder.utf8)
      }
      copyStart = byte.originalRange.upperBound
    }
    return String(decoding: masked + original[copyStart...], as: UTF8.self)
  }

  /// Returns `fragmentLength` if a fragment of a secret begins at `start`, and otherwise 0.
  private func lengthOfFragment(at start: Int, in unescaped: [UnescapedByte]) -> Int {
    guard !fragments.isEmpty, start + Self.fragmentLength <= unescaped.count else { return 0 }
    let bytes = unescaped[start..<start + Self.fragmentLength].map(\.byte)
    return fragments.contains(bytes[...]) ? Self.fragmentLength : 0
  }

  /// Returns the length of the secret that begins at `start`, or of its first part if an ellipsis replaces the rest.
  /// Returns 0 if there is none.
  private func lengthOfSecret(at start: Int, in unescaped: [UnescapedByte], original: [UInt8]) -> Int {
    secrets.map { secret in
      guard secret[0] == unescaped[start].byte else { return 0 }
      let matchLength = zip(secret, unescaped[start...]).prefix { $0 == $1.byte }.count
      let originalEnd = unescaped[start + matchLength - 1].originalRange.upperBound
      if matchLength < secret.count {
        let isTruncated =
          matchLength >= Self.minimumLengthBeforeEllipsis && Self.startsWithEllipsis(original[originalEnd...])
        return isTruncated ? matchLength : 0
      }
      let neighbors = [unescaped[start].originalRange.lowerBound - 1, originalEnd].filter(original.indices.contains)
      let isWholeWord = !neighbors.contains { Self.isAlphanumeric(original[$0]) }
      let isMasked = isWholeWord || matchLength >= Self.minimumLengthInWord
      return isMasked ? matchLength : 0
    }.max() ?? 0
  }

  /// Returns whether the text begins with an ellipsis. White space, plus signs or an incomplete escape may precede it,
  /// as in `%2…`.
  private static func startsWithEllipsis(_ text: ArraySlice<UInt8>) -> Bool {
    // An incomplete escape and an ellipsis fit into 16 bytes.
    let text = text.drop { $0 <= UInt8(ascii: " ") || $0 == UInt8(ascii: "+") }.prefix(16)
    let startsWithEscape = text.first.map("%&\\".utf8.contains) ?? false
    return ellipses.contains { startsWithEscape ? text.firstRange(of: $0) != nil : text.starts(with: $0) }
  }

  /// Returns whether a byte is an ASCII letter or digit, or part of a non-ASCII character.
  private static func isAlphanumeric(_ byte: UInt8) -> Bool { byte.isAlphanumericASCII || byte >= 0x80 }
}

// MARK: - Encodings

extension SecretMask {
  /// Returns how a secret can look in hexadecimal digits and in base64, whether it was encoded alone or as part of
  /// other text, such as JSON or a URL.
  ///
  /// Like `unescaped`, it returns lowercase letters and no plus signs.
  private static func encodings(of secret: Secret) -> [[UInt8]] {
    let text = secret.reveal()
    let json = text.replacing("\\", with: #"\\"#).replacing("\"", with: #"\""#)
    return Set([text, json, PercentEncoding.encode(text)]).flatMap { encodings(of: Array($0.utf8)) }
  }

  private static func encodings(of bytes: [UInt8]) -> [[UInt8]] {
    var texts = [bytes.map { String($0, radix: 16, width: 2) }.joined()]
    // Base64 encodes groups of three bytes, so the result depends on the position of the secret in its group.
    for offset in 0..<3 {
      let text = Data([UInt8](repeating: 0, count: offset) + bytes).base64EncodedString()
      // The first characters also depend on the bytes before the secret, and the last one on the bytes after it.
      let withoutStart = text.dropFirst(offset == 0 ? 0 : offset + 1).prefix { $0 != "=" }
      for encoded in [withoutStart, withoutStart.dropLast()].map(String.init) {
        let urlSafe = encoded.replacing("/", with: "_").replacing("+", with: "-")
        texts += [encoded, urlSafe]
      }
    }
    return texts.map { $0.utf8.map(lowercase).filter { $0 != UInt8(ascii: "+") } }
  }
}

// MARK: - Escapes

extension SecretMask {
  /// The length of the longest escape, for example `\uD83D\uDE00` for a character beyond U+FFFF.
  private static let maximumEscapeLength = 12

  /// Returns the bytes of a string in lowercase and without escapes. White space, backslashes and plus signs are left
  /// out, because escaping may add or remove them.
  private static func unescaped(_ text: String) -> [UnescapedByte] {
    var unescaped = text.utf8.enumerated().map { UnescapedByte(byte: $1, originalRange: $0..<$0 + 1) }
    while true {
      let next = unescapedOnce(unescaped)
      if next == unescaped {
        // Some servers change the letter case.
        return unescaped.map { UnescapedByte(byte: lowercase($0.byte), originalRange: $0.originalRange) }
      }
      unescaped = next
    }
  }

  private static func lowercase(_ byte: UInt8) -> UInt8 {
    (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(byte) ? byte + 0x20 : byte
  }

  /// Returns the text with one level of escapes removed. A text that was escaped twice has two levels.
  private static func unescapedOnce(_ text: [UnescapedByte]) -> [UnescapedByte] {
    var plain: [UnescapedByte] = []
    var rest = text[...]
    while let first = rest.first {
      let (bytes, count) = decoded(rest)
      let originalRange = first.originalRange.lowerBound..<rest[rest.startIndex + count - 1].originalRange.upperBound
      plain += bytes.map { UnescapedByte(byte: $0, originalRange: originalRange) }
      rest = rest.dropFirst(count)
    }
    return plain
  }

  /// Decodes the escape at the start. Returns its bytes, and the number of bytes that it occupies. Without an escape,
  /// returns the first byte, or no bytes for white space or a plus sign.
  private static func decoded(_ text: ArraySlice<UnescapedByte>) -> (bytes: [UInt8], count: Int) {
    let next = text.prefix(maximumEscapeLength).map(\.byte)
    switch next[0] {
    case UInt8(ascii: "%"):
      if let code = hexadecimal(next.dropFirst(), digits: 2) { return ([UInt8(code)], 3) }
    case UInt8(ascii: "&"):
      if let end = next.firstIndex(of: UInt8(ascii: ";")), let bytes = entity(next[1..<end]) { return (bytes, end + 1) }
    case UInt8(ascii: "\\"): return backslashEscape(next)
    case UInt8(ascii: "+"), ...UInt8(ascii: " "): return ([], 1)
    default: break
    }
    return ([next[0]], 1)
  }

  /// Decodes an escape of JSON and most programming languages. Of other escapes, only the backslash is removed.
  private static func backslashEscape(_ next: [UInt8]) -> (bytes: [UInt8], count: Int) {
    guard next.count > 1 else { return ([], 1) }
    switch next[1] {
    case UInt8(ascii: "n"), UInt8(ascii: "r"), UInt8(ascii: "t"): return ([], 2)
    case UInt8(ascii: "x"):
      if let code = hexadecimal(next.dropFirst(2), digits: 2) { return ([UInt8(code)], 4) }
    case UInt8(ascii: "u"):
      guard let code = hexadecimal(next.dropFirst(2), digits: 4) else { break }
      if let scalar = Unicode.Scalar(code) { return (Array(String(scalar).utf8), 6) }
      // A scalar beyond U+FFFF is written as two escapes, a UTF-16 surrogate pair.
      let isPair = next.dropFirst(6).starts(with: Array(#"\u"#.utf8))
      if isPair, let low = hexadecimal(next.dropFirst(8), digits: 4), (0xDC00...0xDFFF).contains(low),
        let scalar = Unicode.Scalar(0x10000 + ((code & 0x3FF) << 10) + (low & 0x3FF))
      {
        return (Array(String(scalar).utf8), 12)
      }
    default: break
    }
    return ([], 1)
  }

  /// Decodes an XML entity, given without `&` and `;`. Returns nil if it is unknown.
  private static func entity(_ name: ArraySlice<UInt8>) -> [UInt8]? {
    let name = String(decoding: name, as: UTF8.self).lowercased()
    if let character = ["amp": "&", "lt": "<", "gt": ">", "quot": "\"", "apos": "'"][name] {
      return Array(character.utf8)
    }
    let code = name.hasPrefix("#x") ? UInt32(name.dropFirst(2), radix: 16) : UInt32(name.dropFirst())
    guard name.hasPrefix("#"), let scalar = code.flatMap(Unicode.Scalar.init) else { return nil }
    return Array(String(scalar).utf8)
  }

  private static func hexadecimal(_ bytes: ArraySlice<UInt8>, digits: Int) -> UInt32? {
    guard bytes.count >= digits else { return nil }
    return UInt32(String(decoding: bytes.prefix(digits), as: UTF8.self), radix: 16)
  }
}
