internal import JoinPrimitives

/// A block of a PEM file (RFC 7468).
package struct PEMBlock: Sendable {
  /// The label after `BEGIN`, for example `RSA PRIVATE KEY`.
  package let label: String
  private let lines: [Substring]

  /// Returns the complete blocks of a file. Text between them is ignored.
  package static func all(in text: String) -> [PEMBlock] {
    var blocks: [PEMBlock] = []
    /// The lines from the last `BEGIN` to the current line; between blocks, the ignored text.
    var lines: [Substring] = []
    for line in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline) {
      let line = line.trimming(while: \.isWhitespace)
      if line.hasPrefix("-----BEGIN ") { lines = [] }
      lines.append(line)
      guard let label = Self.label(of: lines[0], after: "BEGIN"), label == Self.label(of: line, after: "END") else {
        continue
      }
      blocks.append(PEMBlock(label: String(label), lines: lines))
      lines = []
    }
    return blocks
  }

  /// Returns `X` for the line `-----BEGIN X-----` and the keyword `BEGIN`.
  private static func label(of line: Substring, after keyword: String) -> Substring? {
    let dashes = "-----"
    let prefix = "\(dashes)\(keyword) "
    guard line.hasPrefix(prefix), line.hasSuffix(dashes), line.count > prefix.count + dashes.count else { return nil }
    return line.dropFirst(prefix.count).dropLast(dashes.count)
  }

  var isPrivateKey: Bool { label.hasSuffix("PRIVATE KEY") }

  /// Whether the block needs a passphrase. Always false for OpenSSH's own format, whose content must be decoded first.
  var isEncrypted: Bool {
    label == "ENCRYPTED PRIVATE KEY" || lines.contains { $0.hasPrefix("Proc-Type:") && $0.hasSuffix("ENCRYPTED") }
  }

  /// The block with normalized line breaks.
  package var text: String { lines.joined(separator: "\n") + "\n" }

  /// The decoded content; nil if it is not base64.
  package var bytes: [UInt8]? { Base64.decode(lines.dropFirst().dropLast().joined()) }
}
