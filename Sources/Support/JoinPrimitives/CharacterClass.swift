/// A set of characters in a regular expression, such as `a`, `\d` or `[a-z_]`.
struct CharacterClass: Sendable {
  typealias Ranges = [ClosedRange<Unicode.Scalar>]

  /// The ranges in ascending order, without overlaps, so that a binary search works.
  private(set) var ranges: Ranges = []
  var isNegated = false
  var ignoresCase = false

  /// Every character except a line feed.
  static let any = CharacterClass(["\n"..."\n"], isNegated: true)
  /// The characters of `\w`.
  static let word = CharacterClass(["0"..."9", "A"..."Z", "a"..."z", "_"..."_"])

  /// The classes with a name, such as `alpha` in `[[:alpha:]]`: those of POSIX, and `ascii` and `word` as in RE2.
  private static let posix: [String: Ranges] = [
    "alnum": ["0"..."9", "A"..."Z", "a"..."z"], "alpha": ["A"..."Z", "a"..."z"], "ascii": ["\0"..."\u{7F}"],
    "blank": ["\t"..."\t", " "..." "], "cntrl": ["\0"..."\u{1F}", "\u{7F}"..."\u{7F}"], "digit": ["0"..."9"],
    "graph": ["!"..."~"], "lower": ["a"..."z"], "print": [" "..."~"],
    "punct": ["!"..."/", ":"..."@", "["..."`", "{"..."~"], "space": ["\t"..."\r", " "..." "], "upper": ["A"..."Z"],
    "word": word.ranges, "xdigit": ["0"..."9", "A"..."F", "a"..."f"],
  ]

  /// Creates a class from ranges in any order, which may overlap.
  init(_ ranges: Ranges, isNegated: Bool = false, ignoresCase: Bool = false) {
    self.isNegated = isNegated
    self.ignoresCase = ignoresCase
    for range in ranges.sorted(by: { $0.lowerBound < $1.lowerBound }) {
      if let last = self.ranges.last, range.lowerBound.value <= last.upperBound.value + 1 {
        self.ranges[self.ranges.count - 1] = last.lowerBound...max(last.upperBound, range.upperBound)
      } else {
        self.ranges.append(range)
      }
    }
  }

  /// Creates the class of an escape sequence: `\d`, `\w`, `\s`, or their opposites `\D`, `\W`, `\S`.
  init?(escape letter: Unicode.Scalar) {
    switch letter {
    case "d", "D": self.init(["0"..."9"])
    case "w", "W": self = .word
    // In RE2, `\s` does not include the vertical tab.
    case "s", "S": self.init(["\t"..."\n", "\u{C}"..."\r", " "..." "])
    default: return nil
    }
    isNegated = ("A"..."Z").contains(letter)
  }

  /// Creates the class with a POSIX name such as `alpha`, or its opposite `^alpha`; nil if the name is unknown.
  init?(posixName name: String) {
    let isNegated = name.hasPrefix("^")
    guard let ranges = Self.posix[isNegated ? String(name.dropFirst()) : name] else { return nil }
    self.init(ranges, isNegated: isNegated)
  }

  /// The characters that match if letter case is not ignored. For a negated class, these are the gaps between `ranges`.
  var matchingRanges: Ranges {
    guard isNegated else { return ranges }
    var result: Ranges = []
    var gapStart: UInt32 = 0
    for range in ranges {
      let rangeStart = range.lowerBound.value
      if gapStart < rangeStart, let first = Unicode.Scalar(gapStart), let last = Unicode.Scalar(rangeStart - 1) {
        result.append(first...last)
      }
      gapStart = range.upperBound.value + 1
    }
    if let first = Unicode.Scalar(gapStart) { result.append(first..."\u{10FFFF}") }
    return result
  }

  /// Returns whether the class contains a character.
  ///
  /// `otherCase` is `scalar.otherCase`. The caller passes it, so that a search computes it only once per character.
  func contains(_ scalar: Unicode.Scalar, otherCase: Unicode.Scalar) -> Bool {
    let isListed = isInRanges(scalar) || ignoresCase && isInRanges(otherCase)
    return isListed != isNegated
  }

  private func isInRanges(_ scalar: Unicode.Scalar) -> Bool {
    var candidates = ranges[...]
    while !candidates.isEmpty {
      let middle = (candidates.startIndex + candidates.endIndex) / 2
      if ranges[middle].contains(scalar) { return true }
      candidates = scalar < ranges[middle].lowerBound ? candidates[..<middle] : candidates[(middle + 1)...]
    }
    return false
  }
}

extension Unicode.Scalar {
  /// The upper-case form of a lower-case letter, and vice versa; the character itself if that form has several
  /// characters, such as `SS` for `ß`.
  var otherCase: Unicode.Scalar {
    let mapped = properties.isLowercase ? properties.uppercaseMapping : properties.lowercaseMapping
    return mapped.unicodeScalars.count == 1 ? mapped.unicodeScalars.first ?? self : self
  }
}
