import JoinPrimitives

/// A line with content in a list of hosts.
struct TextLine: Sendable {
  /// Reads the lines of a text. Leaves out empty ones, comments after `;`, and rules such as `---`.
  struct Reader: Sequence, IteratorProtocol {
    private var rest: Substring.UnicodeScalarView
    private var number: Int = 0

    init(_ text: String) {
      rest = text[...].unicodeScalars
    }

    mutating func next() -> TextLine? {
      while !rest.isEmpty {
        let line: Substring.UnicodeScalarView = rest.prefix { !$0.endsLine }
        rest = rest[line.endIndex...]
        rest = rest.dropFirst(rest.starts(with: "\r\n".unicodeScalars) ? 2 : 1)
        number += 1
        let content: Substring.UnicodeScalarView = line.drop(while: \.separatesWords)
        // A row of a table may begin with an empty cell.
        let isComment: Bool = content.first == ";" && !(hasSemicolonColumns && content.startIndex == line.startIndex)
        let isRule: Bool = content.allSatisfy { $0.separatesWords || "-=,;|+\"".unicodeScalars.contains($0) }
        if isComment || isRule { continue }
        return TextLine(number: number, text: Substring(line))
      }
      return nil
    }

    /// Whether semicolons separate the cells of a table.
    var hasSemicolonColumns: Bool = false
  }

  let number: Int
  let text: Substring

  /// The text without the white space around it.
  var content: Substring { Substring(text.unicodeScalars.trimming(while: \.separatesWords)) }

  /// The words between white space, commas and semicolons, without double quotes. There is one more at most than a
  /// list can have.
  var words: [String] {
    text.unicodeScalars.split(maxSplits: HostList.hostLimit) { $0.separatesWords || $0 == "," || $0 == ";" }
      .map { String(Substring($0.trimming { $0 == "\"" })) }
  }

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
