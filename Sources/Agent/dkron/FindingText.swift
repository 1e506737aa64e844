import JoinDiscovery
import JoinMembership
import JoinPrimitives

/// Formats the findings of a diagnosis as text for `join-status` and `doctor`.
struct FindingText {
  /// The number of columns at which lines are wrapped. `doctor` always wraps its lines; `join-status` wraps them only
  /// in a terminal.
  static let terminalWidth: Int = 80
  /// The maximum number of findings to print for each severity.
  private static let limit: Int = 8

  let palette: Palette
  /// The number of columns at which to wrap lines; nil if lines are not wrapped.
  var width: Int?

  func text(of diagnosis: Diagnosis) -> String {
    var lines: [String] = []
    for severity in Finding.Severity.allCases {
      let findings = diagnosis.findings.filter { $0.severity == severity }
      for finding in findings.prefix(Self.limit) {
        lines.append(head(of: finding))
        lines += finding.detailLines.map { "  - " + $0.shown(in: width) }
        lines += (finding.overrides ?? []).map { "  - " + $0.shown(in: width) }
        if let remedy = finding.remedy { lines.append("  " + "remedy: \(remedy)".shown(in: width)) }
        // Print the quoted lines of a file unchanged, because wrapping would move the marker that points at the error.
        // They need no escaping, since they contain no text from the network.
        if let quote = finding.quote { lines.append(quote) }
      }
      if findings.count > Self.limit { lines.append("\(findings.count - Self.limit) more; use --json to see all") }
    }
    return lines.map { $0 + "\n" }.joined()
  }

  private func head(of finding: Finding) -> String {
    let label = finding.severity.rawValue
    let age = finding.seconds.map { $0 > 0 ? " (for \(GoDuration.format(.seconds($0))))" : "" } ?? ""
    let line = "\(label): \(finding.summary)\(age)".shown(in: width)
    return palette.paint(label, as: finding.severity) + line.dropFirst(label.count)
  }
}

extension String {
  /// Returns this line without control characters, which may come from the network, and wrapped to `width` columns.
  func shown(in width: Int?) -> String { UntrustedText.excerpt(self, limit: 4000).wrapped(to: width, indent: "    ") }

  /// Wraps this string to `width` columns, and indents the continuation lines. Returns the string unchanged if `width`
  /// is nil.
  ///
  /// A command in single quotes stays on one line, so that the user can copy and paste it.
  func wrapped(to width: Int?, indent: String) -> String {
    guard let room = width.map({ $0 - indent.count }) else { return self }
    var words = split(whereSeparator: \.isWhitespace)[...]
    var units: [String] = []
    while let word = words.first {
      let end = word.hasPrefix("'") ? words.prefix(Self.commandLimit).firstIndex { $0.dropFirst().contains("'") } : nil
      let command = end.map { words[...$0] }
      units.append(command?.joined(separator: " ") ?? String(word))
      words.removeFirst(command?.count ?? 1)
    }
    return units.lines(ofWidth: room).joined(separator: "\n" + indent)
  }

  /// The maximum number of words in a quoted command that `wrapped` keeps on one line.
  private static let commandLimit: Int = 12
}
