/// Translates a regular expression into the instructions of `RegularExpression`.
struct RegularExpressionParser {
  typealias Program = [RegularExpression.Instruction]

  /// The maximum count in braces, as in RE2.
  private static let maximumRepetition = 1000
  /// An expression with this many nested groups is too complex.
  private static let depthLimit = 32

  /// The part of the expression that has not been parsed yet.
  private var rest: ArraySlice<Unicode.Scalar>
  private var depth = 0
  private var ignoresCase = false

  /// Parses a complete expression.
  static func parse(_ text: String) throws(RegularExpressionError) -> Program {
    var parser = RegularExpressionParser(rest: Array(text.unicodeScalars)[...])
    let program = try parser.alternatives()
    guard parser.rest.isEmpty else { throw .invalid }
    return program
  }

  private init(rest: ArraySlice<Unicode.Scalar>) { self.rest = rest }

  private mutating func next() throws(RegularExpressionError) -> Unicode.Scalar {
    guard let scalar = rest.popFirst() else { throw .invalid }
    return scalar
  }

  /// Consumes the next character if it is `scalar`. Returns whether it did.
  private mutating func skip(_ scalar: Unicode.Scalar) -> Bool {
    guard rest.first == scalar else { return false }
    rest.removeFirst()
    return true
  }

  /// Parses `a|b|c`.
  private mutating func alternatives() throws(RegularExpressionError) -> Program {
    var programs = [try sequence()]
    while skip("|") { programs.append(try sequence()) }
    let last = programs.removeLast()
    // Each alternative except the last is put between a split to the next one and a jump to the end.
    let size = programs.reduce(last.count) { $0 + $1.count + 2 }
    try Self.checkSize(size)
    var result: Program = []
    for program in programs {
      result += [.split(program.count + 2)] + program
      result.append(.jump(size - result.count))
    }
    return result + last
  }

  /// Parses items that follow each other, such as `ab*[c-e]`.
  private mutating func sequence() throws(RegularExpressionError) -> Program {
    var result: Program = []
    while let scalar = rest.first, scalar != "|", scalar != ")" {
      var program = try atom()
      if let (minimum, maximum) = try quantifier() {
        program = try Self.repeating(program, minimum: minimum, maximum: maximum)
        // The `?` of a lazy quantifier such as `*?` has no effect on whether a text matches.
        _ = skip("?")
        guard try quantifier() == nil else { throw .invalid }
      }
      result += program
      try Self.checkSize(result.count)
    }
    return result.isEmpty ? Self.empty : result
  }

  /// Parses `*`, `+`, `?`, `{2}`, `{2,}` or `{2,5}`; nil if no quantifier follows.
  ///
  /// Without a maximum, the number of repetitions is unlimited. Any other `{` is an ordinary character.
  private mutating func quantifier() throws(RegularExpressionError) -> (minimum: Int, maximum: Int?)? {
    if skip("*") { return (0, nil) }
    if skip("+") { return (1, nil) }
    if skip("?") { return (0, 1) }
    let start = rest
    guard skip("{") else { return nil }
    let minimum = number()
    let maximum = skip(",") ? number() : minimum
    guard let minimum, skip("}") else {
      rest = start
      return nil
    }
    guard minimum <= Self.maximumRepetition else { throw .invalid }
    if let maximum, !(minimum...Self.maximumRepetition).contains(maximum) { throw .invalid }
    return (minimum, maximum)
  }

  /// Parses a number; nil if no digit follows. A number that is too large for `Int` becomes `Int.max`.
  private mutating func number() -> Int? {
    var digits = ""
    while let digit = rest.first, ("0"..."9").contains(digit) {
      digits.unicodeScalars.append(digit)
      rest.removeFirst()
    }
    return digits.isEmpty ? nil : Int(digits) ?? .max
  }

  /// Parses a single item: a character, a class, a group or an assertion such as `^`.
  private mutating func atom() throws(RegularExpressionError) -> Program {
    let scalar = try next()
    switch scalar {
    case "(": return try group()
    case "[": return [.character(try characterClass())]
    case ".": return [.character(.any)]
    case "^": return [.assertion(.start)]
    case "$": return [.assertion(.end)]
    case "*", "+", "?": throw .invalid
    case "\\":
      let escaped = try next()
      switch escaped {
      case "A": return [.assertion(.start)]
      case "z": return [.assertion(.end)]
      case "b": return [.assertion(.wordBoundary)]
      case "B": return [.assertion(.noWordBoundary)]
      default:
        if let characters = CharacterClass(escape: escaped) { return [.character(characters)] }
        return literal(try Self.character(escape: escaped))
      }
    default: return literal(scalar)
    }
  }

  private func literal(_ scalar: Unicode.Scalar) -> Program {
    [.character(CharacterClass([scalar...scalar], ignoresCase: ignoresCase))]
  }

  /// Returns the character of an escape sequence such as `\n` or `\.`.
  private static func character(escape letter: Unicode.Scalar) throws(RegularExpressionError) -> Unicode.Scalar {
    switch letter {
    case "n": return "\n"
    case "t": return "\t"
    case "r": return "\r"
    case "f": return "\u{C}"
    case "v": return "\u{B}"
    default:
      // Letters and digits have a special meaning, which is not supported.
      guard letter.isASCII, !letter.properties.isAlphabetic, !("0"..."9").contains(letter) else { throw .invalid }
      return letter
    }
  }

  /// Parses the rest of a group after `(`: `a)`, `?:a)`, `?P<name>a)`, `?i:a)` or `?i)`.
  private mutating func group() throws(RegularExpressionError) -> Program {
    let outerIgnoresCase = ignoresCase
    if skip("?") {
      if skip("P") {
        guard skip("<") else { throw .invalid }
        while try next() != ">" {}
      } else {
        if skip("i") { ignoresCase = true }
        // Without a colon, the flag applies to the rest of the enclosing group.
        if skip(")") { return Self.empty }
        guard skip(":") else { throw .invalid }
      }
    }
    depth += 1
    guard depth < Self.depthLimit else { throw .tooComplex }
    let program = try alternatives()
    guard skip(")") else { throw .invalid }
    depth -= 1
    ignoresCase = outerIgnoresCase
    return program
  }

  /// Parses the rest of a character class after `[`, for example `^a-z_[:digit:]]`.
  private mutating func characterClass() throws(RegularExpressionError) -> CharacterClass {
    let isNegated = skip("^")
    var ranges: CharacterClass.Ranges = []
    // As the first character, `]` is an ordinary one.
    var isFirst = true
    while isFirst || rest.first != "]" {
      isFirst = false
      let scalar = try next()
      if scalar == "[", skip(":") {
        var name = ""
        while !skip(":") { name.unicodeScalars.append(try next()) }
        guard skip("]"), let characters = CharacterClass(posixName: name) else { throw .invalid }
        ranges += characters.matchingRanges
      } else if scalar == "\\", let escaped = rest.first, let characters = CharacterClass(escape: escaped) {
        rest.removeFirst()
        ranges += characters.matchingRanges
      } else {
        let lower = scalar == "\\" ? try Self.character(escape: next()) : scalar
        var upper = lower
        // As the last character, `-` is an ordinary one.
        if rest.first == "-", rest.count > 1, rest.dropFirst().first != "]" {
          rest.removeFirst()
          upper = try next()
          if upper == "\\" { upper = try Self.character(escape: next()) }
        }
        guard lower <= upper else { throw .invalid }
        ranges.append(lower...upper)
      }
    }
    rest.removeFirst()
    return CharacterClass(ranges, isNegated: isNegated, ignoresCase: ignoresCase)
  }
}

// MARK: - Programs

extension RegularExpressionParser {
  /// The program of an empty expression. Its instruction does nothing, but counts towards the size limit if repeated.
  private static let empty: Program = [.jump(1)]

  private static func checkSize(_ count: Int) throws(RegularExpressionError) {
    guard count <= RegularExpression.instructionLimit else { throw .tooComplex }
  }

  /// Repeats a program. Without a maximum, a loop follows the required repetitions.
  private static func repeating(
    _ program: Program, minimum: Int, maximum: Int?
  ) throws(RegularExpressionError) -> Program {
    let optionalPart: Program =
      if maximum == nil {
        // Skips the program, or runs it and returns to the split.
        [.split(program.count + 2)] + program + [.jump(-program.count - 1)]
      } else {
        // Skips the program, or runs it once.
        [.split(program.count + 1)] + program
      }
    let optionalCount = maximum.map { $0 - minimum } ?? 1
    try checkSize(program.count * minimum + optionalPart.count * optionalCount)
    let parts = Array(repeating: program, count: minimum) + Array(repeating: optionalPart, count: optionalCount)
    return parts.isEmpty ? empty : Array(parts.joined())
  }
}
