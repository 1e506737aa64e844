import FoundationEssentials

/// Removes from a text what editors and shells add to it. Lines and columns keep their numbers.
package enum SavedText {
  private static let slash: UInt8 = .init(ascii: "/")

  /// Returns the text in UTF-8 without a byte order mark. Converts UTF-16 with such a mark, which PowerShell writes.
  ///
  /// Other bytes are not changed. The reader of the format reports them, and a file with certificates may be binary.
  package static func utf8(_ bytes: [UInt8]) -> [UInt8] {
    if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { return Array(bytes.dropFirst(3)) }
    let isUTF16: Bool = bytes.starts(with: [0xFF, 0xFE]) || bytes.starts(with: [0xFE, 0xFF])
    guard isUTF16, let text = String(bytes: bytes, encoding: .utf16) else { return bytes }
    return Array(text.utf8)
  }

  /// Returns a text in UTF-8 with spaces instead of its comments: from `//` or `#` to the end of the line, and from
  /// `/*` to `*/`. Double quotes protect these characters.
  ///
  /// In plain text, which has values without quotes, a slash begins a comment only after white space, and `;` begins
  /// one at the start of a line.
  package static func withoutComments(_ bytes: [UInt8], isPlainText: Bool = false) -> [UInt8] {
    let bytes: [UInt8] = utf8(bytes)
    var result: [UInt8] = []
    result.reserveCapacity(bytes.count)
    var rest: ArraySlice<UInt8> = bytes[...]
    while let first = rest.first {
      var end: Int = rest.startIndex + 1
      var isComment: Bool = false
      let previous: UInt8 = result.last ?? UInt8(ascii: "\n")
      if first == .quote {
        end = endOfString(rest)
      } else if first == .hash || first == .semicolon && isPlainText && previous.isLineBreak {
        (end, isComment) = (rest.firstIndex(where: \.isLineBreak) ?? rest.endIndex, true)
      } else if first != slash || isPlainText && !previous.isWhitespace {
        end = endOfOrdinaryText(in: bytes, from: end)
      } else if rest.starts(with: "//".utf8) {
        (end, isComment) = (rest.firstIndex(where: \.isLineBreak) ?? rest.endIndex, true)
      } else if rest.starts(with: "/*".utf8) {
        // Without its end, the comment stays and causes an error.
        let last = rest.indices.dropFirst(3).first { bytes[$0] == slash && bytes[$0 - 1] == UInt8(ascii: "*") }
        (end, isComment) = (last.map { $0 + 1 } ?? rest.endIndex, last != nil)
      }
      if isComment {
        // Only the first byte of a Unicode scalar counts as a column.
        for byte in rest[..<end] where byte & 0xC0 != 0x80 { result.append(byte.isLineBreak ? byte : .space) }
      } else {
        result += rest[..<end]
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
    while index < text.endIndex, !text[index].isLineBreak {
      if text[index] == .quote { return index + 1 }
      index += text[index] == UInt8(ascii: "\\") ? 2 : 1
    }
    return min(index, text.endIndex)
  }
}
