import FoundationEssentials

/// Removes from a text what editors, shells and web pages add to it. Lines and columns keep their numbers.
package enum SavedText {
  private static let space: UInt8 = .init(ascii: " ")

  /// Returns the text in UTF-8 without a byte order mark. Converts UTF-16 with such a mark, which PowerShell writes.
  ///
  /// Other bytes are not changed. The reader of the format reports them, and a file with certificates may be binary.
  package static func utf8(_ bytes: [UInt8]) -> [UInt8] {
    if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { return Array(bytes.dropFirst(3)) }
    let isUTF16: Bool = bytes.starts(with: [0xFF, 0xFE]) || bytes.starts(with: [0xFE, 0xFF])
    guard isUTF16, let text = String(bytes: bytes, encoding: .utf16) else { return bytes }
    return Array(text.utf8)
  }

  /// Returns a text such as JSON or YAML in UTF-8.
  ///
  /// If a no-break space stands where only an ordinary one can, the text is from a web page, and all of them become
  /// ordinary spaces. Otherwise, they belong to its values.
  package static func document(_ bytes: [UInt8]) -> [UInt8] {
    let bytes: [UInt8] = utf8(bytes)
    guard contains(0xC2, or: 0xE2, in: bytes), let text = String(validating: bytes, as: UTF8.self),
      hasSpecialSpaceInSyntax(text.unicodeScalars)
    else { return bytes }
    return Array(String(String.UnicodeScalarView(text.unicodeScalars.lazy.map { isSpecialSpace($0) ? " " : $0 })).utf8)
  }

  /// Returns a `document` with spaces instead of its comments: from `//` or `#` to the end of the line, and from `/*`
  /// to `*/`. Double quotes protect these characters.
  ///
  /// In plain text, which has values without quotes, a comment begins only after white space. The rest of a line after
  /// `#`, and a line that begins with `;`, stay as they are: their meaning depends on the format. The quotes of a
  /// cell in CSV may enclose line breaks. With `onlyAtLineStart`, `//` and `/*` after other text on a line stay, too.
  package static func withoutComments(_ bytes: [UInt8], isPlainText: Bool = false, onlyAtLineStart: Bool = false)
    -> [UInt8]
  {
    let bytes: [UInt8] = document(bytes)
    guard contains(UInt8(ascii: "/"), or: UInt8(ascii: "#"), in: bytes) else { return bytes }
    var result: [UInt8] = []
    result.reserveCapacity(bytes.count)
    var rest: ArraySlice<UInt8> = bytes[...]
    var mayBeginComment: Bool = true
    while let first = rest.first {
      var end: Int = rest.startIndex + 1
      var isComment: Bool = false
      let previous: UInt8 = result.last ?? UInt8(ascii: "\n")
      if first == UInt8(ascii: "\"") {
        let beginsCell: Bool = isPlainText && "\n\r\t,;\"".utf8.contains(previous)
        end = (beginsCell ? rest.dropFirst().firstIndex(of: first).map { $0 + 1 } : nil) ?? endOfString(rest)
      } else if first == UInt8(ascii: "#") || first == UInt8(ascii: ";") && isPlainText && endsLine(previous) {
        (end, isComment) = (rest.firstIndex(where: endsLine) ?? rest.endIndex, !isPlainText)
      } else if first != UInt8(ascii: "/") || isPlainText && previous > space || !mayBeginComment {
        end = endOfOrdinaryText(in: bytes, from: end)
      } else if rest.starts(with: "//".utf8) {
        (end, isComment) = (rest.firstIndex(where: endsLine) ?? rest.endIndex, true)
      } else if rest.starts(with: "/*".utf8) {
        // Without its end, the comment stays and causes an error.
        let slash = rest.indices.dropFirst(3).first { bytes[$0] == first && bytes[$0 - 1] == UInt8(ascii: "*") }
        (end, isComment) = (slash.map { $0 + 1 } ?? rest.endIndex, slash != nil)
      }
      if isComment {
        // Only the first byte of a Unicode scalar counts as a column.
        for byte in rest[..<end] where byte & 0xC0 != 0x80 { result.append(endsLine(byte) ? byte : space) }
      } else {
        result += rest[..<end]
        if onlyAtLineStart, let last = rest[..<end].last(where: { $0 > space || endsLine($0) }) {
          mayBeginComment = endsLine(last)
        }
      }
      rest = rest[end...]
    }
    return result
  }

  /// Returns the index of the next byte that may begin a string or a comment, or the end of the text.
  private static func endOfOrdinaryText(in bytes: [UInt8], from start: Int) -> Int {
    var index: Int = start
    while index < bytes.count {
      switch bytes[index] {
      case 0x22, 0x23, 0x2F, 0x3B: return index  // " # / ;
      default: index += 1
      }
    }
    return index
  }

  /// Returns the index after the closing quote, or the end of the line if there is none.
  private static func endOfString(_ text: ArraySlice<UInt8>) -> Int {
    var index: Int = text.startIndex + 1
    while index < text.endIndex, !endsLine(text[index]) {
      if text[index] == UInt8(ascii: "\"") { return index + 1 }
      index += text[index] == UInt8(ascii: "\\") ? 2 : 1
    }
    return min(index, text.endIndex)
  }

  /// A plain loop, because `contains(where:)` takes seconds for a long list of hosts in a debug build.
  private static func contains(_ first: UInt8, or second: UInt8, in bytes: [UInt8]) -> Bool {
    let count: Int = bytes.count
    var index: Int = 0
    while index < count {
      let byte: UInt8 = bytes[index]
      if byte == first || byte == second { return true }
      index += 1
    }
    return false
  }

  private static func endsLine(_ byte: UInt8) -> Bool { byte == UInt8(ascii: "\n") || byte == UInt8(ascii: "\r") }

  /// Returns whether a special space is outside of quotes and comments, and not between two words.
  private static func hasSpecialSpaceInSyntax(_ text: String.UnicodeScalarView) -> Bool {
    let marks: UInt128 = " \t\r\n:-,[]{}#\"'".utf8.reduce(0) { $0 | 1 << $1 }
    func isPunctuation(_ scalar: Unicode.Scalar) -> Bool { marks >> scalar.value & 1 == 1 }
    var previous: Unicode.Scalar = "\n"
    /// The character that ends the current quote or comment.
    var terminator: Unicode.Scalar?
    for scalar in text {
      defer { previous = scalar }
      if let end = terminator {
        if scalar == "\n" || scalar == end && previous != "\\" { terminator = nil }
      } else if isSpecialSpace(scalar) || isSpecialSpace(previous) {
        if isPunctuation(scalar) || isPunctuation(previous) { return true }
      } else if isPunctuation(previous) {
        if scalar == "\"" || scalar == "'" { terminator = scalar }
        if scalar == "#" { terminator = "\n" }
      }
    }
    return terminator == nil && isSpecialSpace(previous)
  }

  private static func isSpecialSpace(_ scalar: Unicode.Scalar) -> Bool {
    scalar == "\u{A0}" || scalar == "\u{202F}" || ("\u{2000}"..."\u{200A}").contains(scalar)
  }
}
