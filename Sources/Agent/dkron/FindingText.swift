import JoinDiscovery
import JoinMembership
import JoinPrimitives

/// The findings of a diagnosis, as `join-status` and `doctor` print them.
struct FindingText {
  /// The most findings of one severity.
  private static let limit: Int = 8

  let palette: Palette
  /// The number of columns; nil if lines are not wrapped.
  var width: Int?

  func text(of diagnosis: Diagnosis) -> String {
    var printed = Set<String>()
    var lines: [String] = []
    for severity in Finding.Severity.allCases {
      let findings = diagnosis.findings.filter { $0.severity == severity }
      for finding in findings.prefix(Self.limit) {
        lines.append(head(of: finding))
        // A test and the agent may have seen the same.
        lines += finding.detailLines.filter { printed.insert($0).inserted }.map { wrapped($0, after: "  - ") }
        if let remedy = finding.remedy { lines.append(wrapped("remedy: \(remedy)", after: "  ")) }
        // These lines point at a column. They have no text from the network.
        if let quote = finding.quote { lines.append(quote) }
      }
      if findings.count > Self.limit { lines.append("\(findings.count - Self.limit) more; use --json to see all") }
    }
    return lines.map { $0 + "\n" }.joined()
  }

  private func head(of finding: Finding) -> String {
    let label = finding.severity.rawValue
    let age = finding.seconds.map { $0 > 0 ? " (for \(GoDuration.format(.seconds($0))))" : "" } ?? ""
    let line = wrapped("\(label): \(finding.summary)\(age)", after: "")
    return palette.paint(label, as: finding.severity) + line.dropFirst(label.count)
  }

  /// Returns a line without control characters, with indented continuations.
  private func wrapped(_ line: String, after prefix: String) -> String {
    let text = UntrustedText.excerpt(line, limit: 4000)
    guard let width else { return prefix + text }
    let indent = "    "
    return prefix + text.wrapped(to: width - indent.count).joined(separator: "\n" + indent)
  }
}
