import JoinPrimitives

/// Formats metrics in the text format of Prometheus, version 0.0.4.
enum PrometheusText {
  static let contentType = "text/plain; version=0.0.4; charset=utf-8"

  /// Returns the text for all metrics that have a value.
  static func format(_ families: [MetricFamily]) -> String {
    var text = ""
    for family in families where !family.samples.isEmpty {
      text += "# HELP \(family.name) \(escaped(family.help, quotes: false))\n"
      text += "# TYPE \(family.name) \(family.name.hasSuffix("_total") ? "counter" : "gauge")\n"
      for sample in family.samples {
        let labels = sample.labels.map { "\($0.key)=\"\(escaped($0.value, quotes: true))\"" }.joined(separator: ",")
        let value = Int(exactly: sample.value).map(String.init) ?? "\(sample.value)"
        text += "\(family.name)\(labels.isEmpty ? "" : "{\(labels)}") \(value)\n"
      }
    }
    return text
  }

  private static func escaped(_ text: String, quotes: Bool) -> String {
    var escaped = ""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\\": escaped += "\\\\"
      case "\n": escaped += "\\n"
      case "\"" where quotes: escaped += "\\\""
      // The format allows other control characters, but a terminal would obey them.
      case _ where scalar.isControl: escaped += "\\" + scalar.escaped(asASCII: true)
      default: escaped.unicodeScalars.append(scalar)
      }
    }
    return escaped
  }
}
