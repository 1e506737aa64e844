import JoinPrimitives

/// A line in a list of hosts. It stays bytes, so that only the cells that are used become strings.
struct TextLine {
  let number: Int
  let bytes: ArraySlice<UInt8>

  var content: ArraySlice<UInt8> { bytes.trimming(while: \.isWhitespace) }
  var isComment: Bool { begins(with: "#") || begins(with: "//") || begins(with: ";") }
  var textInBrackets: String { content.prefix(300).dropFirst().prefix { $0 != UInt8(ascii: "]") }.text }
  var hasColumns: Bool { content.contains(.tab) || content.text.contains("  ") }

  /// The words between white space, commas and semicolons, without double quotes around them.
  var words: [String] {
    let words = bytes.split(maxSplits: HostList.hostLimit + 1) { $0 == .comma || $0 == .semicolon || $0.isWhitespace }
    return words.prefix(HostList.hostLimit + 1).map { $0.trimming { $0 == .quote }.text }
  }

  func begins(with prefix: String) -> Bool { bytes.drop(while: \.isWhitespace).starts(with: prefix.utf8) }
}

/// The lines of a text, without blank ones, empty rows, rules such as `|---|`, and `/* comments */` at their start.
/// They end early if the task is cancelled, so the caller must check for that.
struct TextLines: Sequence, IteratorProtocol {
  private static let ruleBytes: [UInt8] = Array(" \t-=+:,;|\"".utf8)

  let text: [UInt8]
  private var position: Int = 0
  private var number: Int = 1

  init(_ text: [UInt8]) { self.text = text }

  mutating func next() -> TextLine? {
    while position < text.count, !Task.isCancelled {
      let end = text[position...].firstIndex(where: \.isLineBreak) ?? text.count
      let line = TextLine(number: number, bytes: text[position..<end])
      let commentEnd = line.begins(with: "/*") ? text[position...].firstRange(of: "*/".utf8)?.upperBound : nil
      skip(to: commentEnd ?? Swift.min(end + 1, text.count))
      if commentEnd == nil, !line.bytes.allSatisfy(Self.ruleBytes.contains) { return line }
    }
    return nil
  }

  /// Continues at a later index of the text.
  mutating func skip(to end: Int) {
    while position < end {
      if text[position].isLineBreak, !text[position...].starts(with: "\r\n".utf8) { number += 1 }
      position += 1
    }
  }
}
