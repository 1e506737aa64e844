internal import JoinPrimitives

/// Formats values like Go's package fmt (https://pkg.go.dev/fmt).
enum GoFormat {
  /// The characters that escape sequences represent, by the letter after the backslash.
  static let escapes: [Unicode.Scalar: Unicode.Scalar] = [
    "a": "\u{7}", "b": "\u{8}", "f": "\u{C}", "n": "\n", "r": "\r", "t": "\t", "v": "\u{B}", "\\": "\\",
  ]

  /// Returns a string in double quotes with escape sequences, as `%q` formats it.
  private static func quote(_ text: String) -> String {
    var result = "\""
    for scalar in text.unicodeScalars {
      if let letter = escapes.first(where: { $0.value == scalar })?.key {
        result += "\\\(letter)"
      } else if scalar == "\"" {
        result += "\\\""
      } else if scalar.value < 0x20 || scalar.value == 0x7F {
        result += "\\x" + String(scalar.value, radix: 16, width: 2)
      } else {
        result.unicodeScalars.append(scalar)
      }
    }
    return result + "\""
  }

  /// Formats a floating-point number with as few digits as possible. Below 1e-4 and from 1e+06, it has an exponent.
  static func format(_ value: Double) -> String {
    let text = "\(value.magnitude)"
    let magnitude = text.hasSuffix(".0") ? text.dropLast(2) : text[...]
    let sign = value < 0 ? "-" : ""
    if value == 0 || (1e-4..<1e6).contains(value.magnitude) { return sign + magnitude }
    // Large numbers may have no exponent yet, since Swift adds one only from 1e+16.
    let parts = magnitude.split(separator: "e")
    let mantissa = parts[0].split(separator: ".")
    let exponent = parts.count == 2 ? Int(parts[1]) ?? 0 : mantissa[0].count - 1
    var digits = mantissa.joined()
    while digits.hasSuffix("0") { digits.removeLast() }
    let fraction = digits.count > 1 ? ".\(digits.dropFirst())" : ""
    let exponentSign = exponent < 0 ? "-" : "+"
    let exponentDigits = exponent.magnitude < 10 ? "0\(exponent.magnitude)" : "\(exponent.magnitude)"
    return "\(sign)\(digits.prefix(1))\(fraction)e\(exponentSign)\(exponentDigits)"
  }

  /// Formats values like `fmt.Sprint`, which adds a space between two values if neither is a string.
  static func sprint(_ values: [TemplateValue]) -> String {
    var result = ""
    var canAddSpace = false
    for value in values {
      let isString = if case .string = value { true } else { false }
      if canAddSpace, !isString { result += " " }
      result += value.description
      canAddSpace = !isString
    }
    return result
  }
}

// MARK: - printf

extension GoFormat {
  /// A directive such as `%-8s` or `%03d`.
  private struct Directive {
    var flags: Set<Unicode.Scalar> = []
    var width = 0
    var precision: Int?
    /// The letter at the end, which Go calls the verb.
    var verb: Unicode.Scalar = "v"
  }

  /// Formats values like `fmt.Sprintf`.
  ///
  /// If a value does not fit its directive, the result says so, as in Go: `%!d(string=eth0)`.
  static func sprintf(
    _ formatString: String, _ values: ArraySlice<TemplateValue>
  ) throws(TemplateError) -> String {
    var result = ""
    var rest = Array(formatString.unicodeScalars)[...]
    var values = values
    while let scalar = rest.popFirst() {
      guard scalar == "%" else {
        result.unicodeScalars.append(scalar)
        continue
      }
      var directive = Directive()
      while let flag = rest.first, "-0+#".unicodeScalars.contains(flag) {
        directive.flags.insert(flag)
        rest.removeFirst()
      }
      directive.width = try readNumber(from: &rest)
      if rest.first == "." {
        rest.removeFirst()
        directive.precision = try readNumber(from: &rest)
      }
      guard let verb = rest.popFirst() else { return result + "%!(NOVERB)" }
      directive.verb = verb
      if verb == "%" {
        result += "%"
      } else if let value = values.popFirst() {
        result += try format(value, by: directive)
      } else {
        result += "%!\(verb)(MISSING)"
      }
    }
    guard !values.isEmpty else { return result }
    var extraValues: [String] = []
    for value in values { extraValues.append("\(try basicType(of: value))=\(value)") }
    return "\(result)%!(EXTRA \(extraValues.joined(separator: ", ")))"
  }

  /// Removes the digits at the start of `text`, and returns their value. Without digits, it is 0.
  private static func readNumber(from text: inout ArraySlice<Unicode.Scalar>) throws(TemplateError) -> Int {
    let limit = 1000
    var number = 0
    while let digit = text.first, ("0"..."9").contains(digit) {
      number = number * 10 + Int(digit.value - Unicode.Scalar("0").value)
      guard number <= limit else {
        throw TemplateError("the width or precision in the format is greater than \(limit)")
      }
      text.removeFirst()
    }
    return number
  }

  private static func format(
    _ value: TemplateValue, by directive: Directive
  ) throws(TemplateError) -> String {
    guard "vsqtdboxX".unicodeScalars.contains(directive.verb) else {
      throw TemplateError(
        "'printf' does not support '%\(directive.verb)'; use %v, %s, %q, %t, %d, %b, %o or %x")
    }
    guard case (let sign, var text)? = formatWithoutPadding(value, by: directive) else {
      return try describeMismatch(of: value, directive)
    }
    if let precision = directive.precision {
      guard case .string = value, directive.verb == "s" || directive.verb == "v" else {
        throw TemplateError("'printf' supports a precision only for strings, as in '%.3s'")
      }
      text = String(text.unicodeScalars.prefix(precision))
    }
    let paddingLength = max(0, directive.width - sign.count - text.unicodeScalars.count)
    let spaces = String(repeating: " ", count: paddingLength)
    if directive.flags.contains("-") { return sign + text + spaces }
    if directive.flags.contains("0") { return sign + String(repeating: "0", count: paddingLength) + text }
    return spaces + sign + text
  }

  /// Formats a value, but ignores the width and precision. Returns nil if the verb does not fit the value, or if the
  /// flag `#` is not supported for them.
  private static func formatWithoutPadding(
    _ value: TemplateValue, by directive: Directive
  ) -> (sign: String, text: String)? {
    // The flag `#` selects Go's alternate format, for example with the prefix `0x`.
    let isAlternate = directive.flags.contains("#")
    switch (directive.verb, value) {
    case ("v", .int(let value)): return formatInteger(value, "d", directive.flags)
    case ("v", _): return isAlternate ? nil : ("", value.description)
    case ("s", .string), ("s", .address), ("s", .addresses), ("s", .subnetAddress), ("t", .boolean):
      return ("", value.description)
    // `%s` accepts numbers and bytes only if Go prints them as text: interface flags as `up`, and a MAC address as
    // `02:42:0a:00:00:05`.
    case ("s", .otherInteger(_, let text)): return UInt(text) == nil ? ("", text) : nil
    case ("s", .bytes(_, let text)): return text.hasPrefix("[") ? nil : ("", text)
    case ("q", .string(let text)): return isAlternate ? nil : ("", quote(text))
    case ("x", .string(let text)), ("X", .string(let text)):
      let prefix = isAlternate && !text.isEmpty ? "0\(directive.verb)" : ""
      return ("", prefix + text.utf8.map { String($0, radix: 16, width: 2, uppercase: directive.verb == "X") }.joined())
    case (let verb, .int(let value)): return formatInteger(value, verb, directive.flags)
    case (let verb, .otherInteger(let value, _)): return formatInteger(Int(clamping: value), verb, directive.flags)
    default: return nil
    }
  }

  private static func formatInteger(
    _ value: Int, _ verb: Unicode.Scalar, _ flags: Set<Unicode.Scalar>
  ) -> (sign: String, text: String)? {
    let formats: [Unicode.Scalar: (radix: Int, prefix: String)] = [
      "d": (10, ""), "b": (2, "0b"), "o": (8, "0"), "x": (16, "0x"), "X": (16, "0X"),
    ]
    guard let (radix, prefix) = formats[verb] else { return nil }
    let digits = String(value.magnitude, radix: radix, uppercase: verb == "X")
    let positiveSign = flags.contains("+") ? "+" : ""
    return (value < 0 ? "-" : positiveSign, flags.contains("#") ? prefix + digits : digits)
  }

  /// Returns what Go prints for a value that does not fit its verb. Throws if `GoFormat` cannot print the same.
  private static func describeMismatch(
    of value: TemplateValue, _ directive: Directive
  ) throws(TemplateError) -> String {
    switch (directive.verb, value) {
    case ("v", _), ("q", .string):
      // These values fit, so the flag `#` is the reason.
      throw TemplateError("'printf' does not support '%#\(directive.verb)'; use '%\(directive.verb)'")
    case ("b", .float), ("x", .float), ("X", .float):
      throw TemplateError("'printf' does not support '%\(directive.verb)' for floating-point numbers; use '%v'")
    case ("q", .int): throw TemplateError("'printf' supports '%q' only for strings; use '%d' for numbers")
    default: break
    }
    var plain = directive
    plain.verb = "v"
    plain.flags.remove("#")
    return "%!\(directive.verb)(\(try basicType(of: value))=\(try format(value, by: plain)))"
  }

  /// Returns the name of a value's type, which Go prints if the value does not fit its verb or has no directive. Throws
  /// if it is not a basic type.
  private static func basicType(of value: TemplateValue) throws(TemplateError) -> String {
    switch value {
    case .string, .int, .boolean, .float: return value.typeName
    default: throw TemplateError("'printf' cannot format a value of type \(value.typeName) this way; use '%v'")
    }
  }
}
