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
    let lines: [ArraySlice<UInt8>] = Self.lines(of: text)
    var start: Int = 0
    var begun: Substring?
    for index in lines.indices where lines[index].first == UInt8(ascii: "-") {
      let marker: Substring = String(decoding: lines[index], as: UTF8.self)[...]
      if lines[index].starts(with: "-----BEGIN ".utf8) {
        (start, begun) = (index, Self.label(of: marker, after: "BEGIN"))
      } else if let label = begun, label == Self.label(of: marker, after: "END") {
        blocks.append(PEMBlock(label: String(label), lines: Array(lines[start...index])))
        begun = nil
      }
    }
    return blocks
  }

  /// Returns the lines without the spaces at their ends. A bundle has thousands, so plain ones never become strings.
  private static func lines(of text: String) -> [ArraySlice<UInt8>] {
    var lines: [ArraySlice<UInt8>] = []
    let bytes: [UInt8] = Array(text.utf8)
    // Most lines have 64 characters.
    lines.reserveCapacity(bytes.count / 48)
    var start: Int = 0
    while start < bytes.count {
      let printableEnd: Int = (start..<bytes.count).first { !(0x20...0x7E).contains(bytes[$0]) } ?? bytes.count
      let end: Int = (printableEnd..<bytes.count).first { bytes[$0] == UInt8(ascii: "\n") } ?? bytes.count
      let line: ArraySlice<UInt8> = bytes[start..<end]
      start = end + 1
      if end == printableEnd, line.first != 0x20, line.last != 0x20 {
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
  var base64: String {
    var content: [UInt8] = []
    content.reserveCapacity(lines.reduce(0) { $0 + $1.count })
    for index in 1..<lines.count - 1 { lines[index].withUnsafeBufferPointer { content += $0 } }
    return String(decoding: content, as: UTF8.self)
  }

  /// The decoded content; nil if it is not base64.
  package var bytes: [UInt8]? { Base64.decode(base64) }
}
