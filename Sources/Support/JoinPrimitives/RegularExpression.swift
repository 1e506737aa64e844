/// A regular expression in the syntax of RE2 and Go, without rarely used features.
///
/// A search follows all possible matches at once instead of backtracking. Its time grows at most with the number of
/// instructions times the length of the text, so expressions from the network are safe.
///
/// Algorithm: https://swtch.com/~rsc/regexp/regexp2.html
package struct RegularExpression: Sendable {
  /// An instruction of the program that an expression is translated to.
  enum Instruction: Sendable {
    /// Requires a character of this class, and consumes it.
    case character(CharacterClass)
    /// Requires that this condition is true.
    case assertion(Assertion)
    /// Continues at this distance from the instruction.
    case jump(Int)
    /// Continues both with the next instruction and at this distance.
    case split(Int)
    /// Ends the search successfully.
    case match
  }

  /// A condition for a position in the text.
  enum Assertion: Sendable { case start, end, wordBoundary, noWordBoundary }

  /// The maximum number of instructions.
  package static let instructionLimit = 2000

  private let program: [Instruction]

  /// Parses an expression. Unsupported syntax, such as a back reference, is an error.
  package init(_ text: String) throws(RegularExpressionError) {
    program = try RegularExpressionParser.parse(text) + [.match]
  }

  /// Estimates the number of steps to search this text: one run of the program for each character, one for the end, and
  /// one for parsing.
  package func cost(in text: String) -> Int { program.count * (text.unicodeScalars.count + 2) }

  /// Returns whether the expression matches any part of the text.
  package func isFound(in text: String) -> Bool {
    let scalars = Array(text.unicodeScalars)
    let otherCases = scalars.map(\.otherCase)
    /// The instructions that remain to be run at the current position.
    var pending: [Int] = []
    for position in 0...scalars.count {
      // A match can start at every position.
      pending.append(0)
      var isVisited = [Bool](repeating: false, count: program.count)
      var pendingAtNextPosition: [Int] = []
      while let index = pending.popLast() {
        if isVisited[index] { continue }
        isVisited[index] = true
        switch program[index] {
        case .match: return true
        case .jump(let offset): pending.append(index + offset)
        case .split(let offset): pending += [index + offset, index + 1]
        case .assertion(let assertion):
          if assertion.isTrue(at: position, in: scalars) { pending.append(index + 1) }
        case .character(let characters):
          if position < scalars.count, characters.contains(scalars[position], otherCase: otherCases[position]) {
            pendingAtNextPosition.append(index + 1)
          }
        }
      }
      pending = pendingAtNextPosition
    }
    return false
  }
}

extension RegularExpression.Assertion {
  fileprivate func isTrue(at position: Int, in text: [Unicode.Scalar]) -> Bool {
    // `word` does not ignore case, so `otherCase` is not used.
    let isWord = { (index: Int) in
      text.indices.contains(index) && CharacterClass.word.contains(text[index], otherCase: text[index])
    }
    return switch self {
    case .start: position == 0
    case .end: position == text.count
    case .wordBoundary: isWord(position - 1) != isWord(position)
    case .noWordBoundary: isWord(position - 1) == isWord(position)
    }
  }
}

/// The reason why a regular expression cannot be used.
package enum RegularExpressionError: Error, Equatable {
  /// The syntax is invalid or not supported.
  case invalid
  /// The expression needs too many instructions or nested groups.
  case tooComplex
}
