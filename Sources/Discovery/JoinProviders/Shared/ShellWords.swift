/// The words of a command line.
enum ShellWords {
  /// Splits a command line at spaces, and removes quotes and backslashes as a shell does. Other characters, such as
  /// `$` and `|`, have no special meaning. Returns nil if the command line ends inside a quote or after a backslash.
  /// With `endsAtComment`, the text ends at the first `#` outside of quotes.
  static func split(_ commandLine: String, endsAtComment: Bool = false) -> [String]? {
    var words: [String] = []
    var word: String?
    var quote: Character?
    var rest = commandLine[...]
    while let character = rest.popFirst() {
      if character == quote {
        quote = nil
      } else if quote == nil, character == "'" || character == "\"" {
        quote = character
        word = word ?? ""  // A pair of quotes can be an empty word.
      } else if quote == nil, character == "#", endsAtComment {
        break
      } else if quote == nil, character.isWhitespace {
        if let word { words.append(word) }
        word = nil
      } else if quote != "'", character == "\\" {
        guard let next = rest.popFirst() else { return nil }
        // Inside double quotes, a backslash escapes only double quotes and backslashes.
        let isEscape = quote == nil || next == "\"" || next == "\\"
        word = (word ?? "") + (isEscape ? "\(next)" : "\\\(next)")
      } else {
        if word == nil { word = "" }
        word?.append(character)
      }
    }
    if let word { words.append(word) }
    return quote == nil ? words : nil
  }
}
