import JoinPrimitives

/// A line with content in a list of hosts.
struct TextLine: Sendable {
  /// Reads the lines of a text. Leaves out empty ones, those that begin with `#` or `;`, and rules such as `---`.
  /// Ends early if the task is cancelled, so the caller must check for that.
  struct Reader: Sequence, IteratorProtocol {
    private let text: String
    /// The text after `offset`. An iterator is many times faster than slices.
    private var rest: String.UnicodeScalarView.Iterator
    /// The number of bytes that have been read.
    private var offset: Int = 0
    private var number: Int = 0
    private var lastLineBreak: Unicode.Scalar?

    init(_ text: String) {
      self.text = text
      rest = text.unicodeScalars.makeIterator()
    }

    mutating func next() -> TextLine? {
      if Task.isCancelled { return nil }
      while offset < text.utf8.count {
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
        if isComment || isRule { continue }
        return TextLine(number: number, whole: String(Substring(text.utf8.prefix(end).dropFirst(start)))[...])
      }
      return nil
    }

    /// Whether semicolons separate the cells of a table.
    var hasSemicolonColumns: Bool = false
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

  /// Enough words to see what kind of line this is.
  var firstWords: [String] { Array(words.prefix(Self.wordLimit)) }

  /// Returns whether a word is an IP address, with or without a port or a prefix length.
  static func isAddress(_ word: String) -> Bool {
    if case .address? = (try? HostPort(parsing: String(word.prefix(100).prefix { $0 != "/" })))?.host {
      true
    } else {
      false
    }
  }
}

extension Unicode.Scalar {
  fileprivate var endsLine: Bool {
    ("\n"..."\r").contains(self) || self == "\u{85}" || self == "\u{2028}" || self == "\u{2029}"
  }

  fileprivate var isInRule: Bool {
    self == "-" || self == "=" || self == "," || self == ";" || self == "|" || self == "+" || self == "\""
  }
}
