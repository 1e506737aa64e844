/// Durations in the syntax of Go's `time.ParseDuration`: `300ms`, `30s`, `1m30s`, `2h`.
package enum GoDuration {
  /// The length of each unit in nanoseconds. Unicode has two characters for `µ`, and Go accepts both.
  private static let unitLengths: [String: Int128] = [
    "ns": 1, "us": 1000, "µs": 1000, "μs": 1000, "ms": 1_000_000, "s": 1_000_000_000, "m": 60_000_000_000,
    "h": 3_600_000_000_000,
  ]

  /// About 285 years, slightly less than an `Int64` can hold.
  private static let maximumNanoseconds: Int128 = 9_000_000_000_000_000_000

  /// Parses a duration. Only `0` needs no unit.
  ///
  /// Returns nil if it is invalid, longer than 285 years, or contains a number of more than 19 characters.
  package static func parse(_ text: String) -> Duration? {
    let isNegative = text.hasPrefix("-")
    var rest = isNegative || text.hasPrefix("+") ? text.dropFirst() : text[...]
    if rest == "0" { return .zero }
    if rest.isEmpty { return nil }
    var total: Int128 = 0
    while !rest.isEmpty {
      let number = rest.prefix(while: isPartOfNumber)
      let unit = rest[number.endIndex...].prefix { !isPartOfNumber($0) }
      guard let unitLength = unitLengths[String(unit)], let nanoseconds = multiply(number, by: unitLength) else {
        return nil
      }
      total += nanoseconds
      guard total < maximumNanoseconds else { return nil }
      rest = rest[unit.endIndex...]
    }
    return .nanoseconds(Int64(isNegative ? -total : total))
  }

  private static func isPartOfNumber(_ character: Character) -> Bool {
    character == "." || character.isASCII && character.isNumber
  }

  /// Multiplies a decimal number such as `1.5` without the rounding errors of `Double`; nil if the number is invalid.
  private static func multiply(_ number: Substring, by factor: Int128) -> Int128? {
    let parts = number.split(separator: ".", omittingEmptySubsequences: false)
    let decimals = parts.count == 2 ? parts[1] : ""
    // This limit keeps the product far below the maximum of `Int128`.
    guard number.utf8.count <= 19, parts.count <= 2, let digits = Int128(parts[0] + decimals) else { return nil }
    var result = digits * factor
    for _ in decimals { result /= 10 }
    return result
  }

  /// Returns the duration without units that are zero: `1h`, `1m30s`, `1.5s`. Fractions of a millisecond are dropped.
  package static func format(_ duration: Duration) -> String {
    let (wholeSeconds, attoseconds) = duration.components
    let milliseconds = Int(wholeSeconds) * 1000 + Int(attoseconds / 1_000_000_000_000_000)
    if milliseconds < 0 { return "-\(format(.zero - duration))" }
    if milliseconds == 0 { return "0s" }
    if milliseconds < 1000 { return "\(milliseconds)ms" }
    let (minutes, rest) = milliseconds.quotientAndRemainder(dividingBy: 60000)
    var text = ""
    if minutes >= 60 { text += "\(minutes / 60)h" }
    if minutes % 60 > 0 { text += "\(minutes % 60)m" }
    if rest % 1000 > 0 {
      text += "\(Double(rest) / 1000)s"
    } else if rest > 0 {
      text += "\(rest / 1000)s"
    }
    return text
  }
}

/// Booleans in the syntax of Go's `strconv.ParseBool`.
package enum GoBool {
  /// Parses a Boolean; nil if it is invalid.
  package static func parse(_ text: String) -> Bool? {
    switch text {
    case "1", "t", "T", "TRUE", "true", "True": true
    case "0", "f", "F", "FALSE", "false", "False": false
    default: nil
    }
  }
}
