extension Regex<AnyRegexOutput> {
  /// Compiles a pattern that was written for Go or RE2, so that it matches the same texts. Rare syntax, such as `\pL`
  /// or `(?s)`, is an error.
  ///
  /// `Regex` backtracks, and a match cannot be cancelled. Never compile a pattern from the network, and limit either
  /// the length of the texts or the time of the process.
  package init(goSyntax pattern: String) throws(Explanation) {
    // Go lacks many escapes and kinds of groups, or gives them another meaning. The capture is one of those.
    let escapeOrGroup = #/\\[AzbBdDsSwWfnrt[:^alnum:]]|(\\.|\(\?(?!i?:|i\)|P<).)/#
    if let unsupported = pattern.matches(of: escapeOrGroup).compactMap(\.output.1).first {
      throw Explanation("'\(unsupported)' is not supported")
    }
    // With a group such as `(\w+-?)+` or `(\w+|-)+`, each character of a text that does not match doubles the time.
    if pattern.contains(/\((\?:)?([^()]*\|)?((\\.|\[[^\]]+\]+|[^()])[*+?])+(\|[^()]*)?\)[*+{]/) {
      throw Explanation(
        "repeating a group of repetitions can take too long; write [a-z-]+ instead of ([a-z]+-?)+")
    }
    // In Go, a hyphen after a class begins no range, as in `[\w-.]`.
    let escaped = pattern.replacing(/(\\[dsw]|:\])-/) { "\($0.1)\\-" }
    let regex: Self
    do {
      regex = try Regex(escaped.replacing(/\[:(\^?)(\w+):\]/) { "[\($0.1)\(try posixClass($0.2))]" })
    } catch {
      throw Explanation("\(error)")
    }
    // Go matches scalars. In that mode, however, `Regex` finds no word boundary between a digit and a space.
    let level: RegexSemanticLevel = pattern.contains(/\\[bB]/) ? .graphemeCluster : .unicodeScalar
    self = regex.matchingSemantics(level).asciiOnlyCharacterClasses().wordBoundaryKind(.simple)
  }
}

/// Returns the characters of a class such as `[:alpha:]` in Go. Those of `Regex` differ, even for ASCII.
private func posixClass(_ name: Substring) throws(Explanation) -> String {
  switch name {
  case "alnum": "0-9A-Za-z"
  case "alpha": "A-Za-z"
  case "ascii": #"\x00-\x7F"#
  case "blank": #"\t "#
  case "cntrl": #"\x00-\x1F\x7F"#
  case "digit": "0-9"
  case "graph": "!-~"
  case "lower": "a-z"
  case "print": " -~"
  case "punct": #"!-/:-@\[-`{-~"#
  case "space": #"\t-\r "#
  case "upper": "A-Z"
  case "word": "0-9A-Za-z_"
  case "xdigit": "0-9A-Fa-f"
  default: throw Explanation("there is no class [:\(name):]")
  }
}
