import JoinPrimitives

/// A line with content in a list of hosts.
struct TextLine: Sendable {
  /// Reads the lines of a text. Leaves out empty ones, those that begin with `#` or `;`, and rules such as `---`.
  /// Ends early if the task is cancelled, so the caller must check for that.
  struct Reader: Sequence, IteratorProtocol {
    private var rest: Substring.UnicodeScalarView
    private var number: Int = 0

    init(_ text: String) {
      rest = text[...].unicodeScalars
    }

    mutating func next() -> TextLine? {
      while !rest.isEmpty, !Task.isCancelled {
        let line: Substring.UnicodeScalarView = rest.prefix { !$0.endsLine }
        rest = rest[line.endIndex...]
        rest = rest.dropFirst(rest.starts(with: "\r\n".unicodeScalars) ? 2 : 1)
        number += 1
        let content: Substring.UnicodeScalarView = line.drop(while: \.separatesWords)
        // A row of a table may begin with an empty cell.
        let isComment: Bool =
          content.first == "#"
          || content.first == ";" && !(hasSemicolonColumns && content.startIndex == line.startIndex)
        let isRule: Bool = content.allSatisfy { $0.separatesWords || "-=,;|+\"".unicodeScalars.contains($0) }
        if isComment || isRule { continue }
        return TextLine(number: number, whole: Substring(line))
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
  var content: Substring { Substring(whole.unicodeScalars.prefix { $0 != "#" }.trimming(while: \.separatesWords)) }

  /// The words of `content` between white space, commas and semicolons, without double quotes.
  var words: some Sequence<String> {
    func separates(_ scalar: Unicode.Scalar) -> Bool { scalar.separatesWords || scalar == "," || scalar == ";" }
    return sequence(state: whole.unicodeScalars) { rest in
      let word: Substring.UnicodeScalarView = rest.drop(while: separates).prefix { !separates($0) && $0 != "#" }
      rest = rest[word.endIndex...]
      return word.isEmpty ? nil : String(Substring(word.trimming { $0 == "\"" }))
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
}
