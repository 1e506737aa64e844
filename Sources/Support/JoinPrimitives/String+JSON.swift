extension String {
  /// The text as a string in JSON, which is also valid in YAML. Control characters and line separators are escaped.
  package var jsonString: String {
    var result = "\""
    for scalar in unicodeScalars {
      switch scalar {
      case "\"", "\\": result += "\\\(scalar)"
      case "\n": result += "\\n"
      case "\r": result += "\\r"
      case "\t": result += "\\t"
      case _ where scalar.isControl: result += scalar.jsonEscape
      default: result.unicodeScalars.append(scalar)
      }
    }
    return result + "\""
  }

  /// This JSON text with escapes for the control characters that JSON allows in a string, but that a terminal obeys.
  package var escapingControlsInJSON: String {
    guard utf8.contains(where: { $0 >= 0x7F }) else { return self }
    var result = ""
    for scalar in unicodeScalars {
      if scalar.value >= 0x7F, scalar.isControl {
        result += scalar.jsonEscape
      } else {
        result.unicodeScalars.append(scalar)
      }
    }
    return result
  }
}

extension Unicode.Scalar {
  /// Whether the scalar is no text, but can control a terminal, end a line, or change the direction of the line.
  package var isControl: Bool {
    if isASCII { return value < 0x20 || value == 0x7F }
    return value <= 0x9F || value == 0x2028 || value == 0x2029 || properties.isBidiControl
  }

  /// The escape sequence for a scalar below U+10000.
  fileprivate var jsonEscape: String { "\\u" + String(value, radix: 16, width: 4) }
}
