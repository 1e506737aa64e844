import JoinPrimitives

/// A line with content in a list of hosts.
struct TextLine: Sendable {
  /// Reads the lines of a text. Leaves out empty ones, those that begin with `#` or `;`, and rules such as `---`.
  /// Ends early if the task is cancelled, so the caller must check for that.
  struct Reader: Sequence, IteratorProtocol, Sendable {
    private enum Kind { case content, comment, rule }

    /// The number of `comments` that are kept.
    private static let commentLimit: Int = 5

    /// Whether semicolons separate the cells of a table.
    var hasSemicolonColumns: Bool = false
    /// The last comments between the line that `next` has returned and the one before it.
    private(set) var comments: [TextLine] = []
    /// Whether the line that `next` has returned is a comment.
    private(set) var isAtComment: Bool = false
    /// The number of the last line that has been read.
    private(set) var number: Int = 0

    private let text: String
    /// The text after `offset`. An iterator is many times faster than slices.
    private var rest: String.UnicodeScalarView.Iterator
    /// The number of bytes that have been read.
    private var offset: Int = 0
    private var lastLineBreak: Unicode.Scalar?

    init(_ text: String) {
      self.text = text
      rest = text.unicodeScalars.makeIterator()
    }

    mutating func next() -> TextLine? { next { _ in false } }

    /// Returns the next line with content, or an earlier comment that is wanted.
    mutating func next(orComment isWanted: (TextLine) -> Bool) -> TextLine? {
      comments = []
      while !Task.isCancelled, let (range, kind) = readLine() {
        isAtComment = kind == .comment
        if kind == .content { return TextLine(number: number, whole: line(in: range)) }
        guard kind == .comment else { continue }
        let comment = TextLine(number: number, whole: line(in: range))
        if isWanted(comment) { return comment }
        if comments.count == Self.commentLimit { comments.removeFirst() }
        comments.append(comment)
      }
      return nil
    }

    /// Returns the next line, even if it is empty or looks like a comment.
    mutating func nextOfAnyKind() -> Substring? { readLine().map { line(in: $0.range) } }

    private func line(in range: Range<Int>) -> Substring {
      String(Substring(text.utf8.prefix(range.upperBound).dropFirst(range.lowerBound)))[...]
    }

    private mutating func readLine() -> (range: Range<Int>, kind: Kind)? {
      guard offset < text.utf8.count else { return nil }
      let start = offset
      var (isBlank, isComment, isRule) = (true, false, true)
      var scalar = rest.next()
      while let current = scalar, !current.endsLine {
        if isRule, !current.separatesWords {
          // A row of a table may begin with an empty cell.
          if isBlank { isComment = current == "#" || current == ";" && !(hasSemicolonColumns && offset == start) }
          (isBlank, isRule) = (false, current.isInRule)
        }
        offset += UTF8.width(current)
        scalar = rest.next()
      }
      let end = offset
      if let scalar { offset += UTF8.width(scalar) }
      if !(start == end && lastLineBreak == "\r" && scalar == "\n") { number += 1 }
      lastLineBreak = scalar
      return (start..<end, isRule ? .rule : isComment ? .comment : .content)
    }
  }

  /// The number of words in `firstWords`.
  static let wordLimit: Int = 100

  let number: Int
  /// The line with a comment at its end, if it has one.
  let whole: Substring
  /// The text before `#`, without the white space around it.
  let content: Substring

  init(number: Int, whole: Substring) {
    self.number = number
    self.whole = whole
    let text = Substring(whole.utf8.prefix { $0 != UInt8(ascii: "#") })
    content = Substring(text.unicodeScalars.trimming(while: \.separatesWords))
  }

  /// The words of `content` between white space, commas and semicolons, without double quotes.
  var words: some Sequence<String> {
    sequence(state: String(content).unicodeScalars.makeIterator()) { rest in
      var word: [UInt8] = []
      while let scalar = rest.next() {
        if !scalar.separatesWords, scalar != ",", scalar != ";" {
          UTF8.encode(scalar) { word.append($0) }
        } else if !word.isEmpty {
          break
        }
      }
      return word.isEmpty ? nil : String(decoding: word.trimming { $0 == UInt8(ascii: "\"") }, as: UTF8.self)
    }
  }

  /// Whether the line begins with `#N/A`, as a spreadsheet writes a missing value, or with a number such as `#1`.
  var beginsWithHashValue: Bool {
    whole.utf8.first == UInt8(ascii: "#")
      && Self.isHashValue(whole.prefix { !$0.separatesWords && !",;|".contains($0) })
  }

  static func isHashValue(_ text: Substring) -> Bool {
    text == "#N/A" || text.first == "#" && text.count > 1 && text.dropFirst().allSatisfy(\.isNumber)
  }

  /// The line without the first character that is not white space, which is the mark of a comment.
  var uncommented: TextLine {
    TextLine(number: number, whole: whole.drop(while: \.separatesWords).dropFirst().drop { $0 == " " })
  }

  /// Enough words to see what kind of line this is.
  var firstWords: [String] { Array(words.prefix(Self.wordLimit)) }

  /// Returns whether a word is an IP address, with or without a port or a prefix length.
  static func isAddress(_ word: String) -> Bool {
    let host = try? HostPort(parsing: String(word.prefix(100).prefix { $0 != "/" })).host
    return if case .address? = host { true } else { false }
  }
}

extension Unicode.Scalar {
  fileprivate var endsLine: Bool {
    ("\n"..."\r").contains(self) || self == "\u{85}" || self == "\u{2028}" || self == "\u{2029}"
  }

  /// Whether this can be a part of an empty row, or of a line between rows. That may be drawn with boxes.
  fileprivate var isInRule: Bool {
    switch self {
    case "-", "=", ",", ";", "|", "+", "\"", ":", "─"..."╿": true
    default: false
    }
  }
}
