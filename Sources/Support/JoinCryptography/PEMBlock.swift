internal import JoinPrimitives

/// A block of a PEM file (RFC 7468).
package struct PEMBlock: Sendable {
  /// The label after `BEGIN`, for example `RSA PRIVATE KEY`.
  package let label: String
  /// The lines from `BEGIN` to `END`, without spaces at their ends.
  private let lines: [ArraySlice<UInt8>]

  /// Returns the complete blocks of a file. Text between them is ignored.
  package static func all(in text: String) -> [PEMBlock] {
    var blocks: [PEMBlock] = []
    /// The lines from the last `BEGIN` to the current line; between blocks, the ignored text.
    var lines: [ArraySlice<UInt8>] = []
    var begun: Substring?
    for line in Self.lines(of: text) {
      lines.append(line)
      guard line.first == UInt8(ascii: "-") else { continue }
      let marker: Substring = String(decoding: line, as: UTF8.self)[...]
      if marker.utf8.starts(with: "-----BEGIN ".utf8) {
        (lines, begun) = ([line], Self.label(of: marker, after: "BEGIN"))
      } else if let label = begun, label == Self.label(of: marker, after: "END") {
        blocks.append(PEMBlock(label: String(label), lines: lines))
        (lines, begun) = ([], nil)
      }
    }
    return blocks
  }

  /// Returns the lines without the spaces at their ends. A bundle has thousands, so plain ones never become strings.
  private static func lines(of text: String) -> [ArraySlice<UInt8>] {
    var lines: [ArraySlice<UInt8>] = []
    let bytes: [UInt8] = Array(text.utf8) + [UInt8(ascii: "\n")]
    var (start, isPrintable) = (0, true)
    for (end, byte) in bytes.enumerated() where !(0x20...0x7E).contains(byte) {
      guard byte == UInt8(ascii: "\n") else {
        isPrintable = false
        continue
      }
      defer { (start, isPrintable) = (end + 1, true) }
      let line: ArraySlice<UInt8> = bytes[start..<end]
      if isPrintable, line.first != 0x20, line.last != 0x20 {
        lines.append(line)
      } else {
        // A file that was appended to a bundle may begin with a byte order mark.
        lines += String(decoding: line, as: UTF8.self)[...].trimming { $0.isWhitespace || $0 == "\u{FEFF}" }
          .split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
          .map { ArraySlice($0.trimming(while: \.isWhitespace).utf8) }
      }
    }
    return lines
  }

  /// Returns `X` for the line `-----BEGIN X-----` and the keyword `BEGIN`.
  private static func label(of line: Substring, after keyword: String) -> Substring? {
    let dashes = "-----"
    let prefix = "\(dashes)\(keyword) "
    let rest: Substring.UTF8View = line.utf8.dropFirst(prefix.utf8.count)
    guard line.utf8.starts(with: prefix.utf8), rest.count > 5, rest.suffix(5).elementsEqual(dashes.utf8) else {
      return nil
    }
    return Substring(rest.dropLast(5))
  }

  var isPrivateKey: Bool { label.hasSuffix("PRIVATE KEY") }

  /// Whether the block needs a passphrase. Always false for OpenSSH's own format, whose content must be decoded first.
  var isEncrypted: Bool {
    label == "ENCRYPTED PRIVATE KEY"
      || text.split(separator: "\n").contains { $0.hasPrefix("Proc-Type:") && $0.hasSuffix("ENCRYPTED") }
  }

  /// The block with normalized line breaks.
  package var text: String { String(decoding: lines.flatMap { $0 + [UInt8(ascii: "\n")] }, as: UTF8.self) }

  /// The content in one line.
  package var base64: String {
    String(decoding: lines.dropFirst().dropLast().reduce(into: []) { $0 += $1 }, as: UTF8.self)
  }

  /// The decoded content; nil if it is not base64.
  package var bytes: [UInt8]? { Base64.decode(base64) }
}
