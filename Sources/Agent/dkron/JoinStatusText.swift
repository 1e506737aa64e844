import DkronAgent
import JoinDiscovery
import JoinMembership
import JoinPrimitives
import LocalSystem

/// The output of `dkron join-status`.
struct JoinStatusText {
  let status: JoinStatus
  var palette: Palette = .plain
  /// The number of columns; nil if lines are not wrapped, as for a pipe.
  var width: Int?
  var suggestions: SuggestedCommands = .unchanged

  var text: String {
    let diagnosis = status.diagnosis
    // A line break after a long name would separate it from the state.
    let headline = status.node.count > 50 ? status.headline.excerpt(limit: 4000) : cleaned(status.headline)
    var lines = [palette.paint(headline, as: diagnosis.severity)]
    for (text, hasFailed) in status.entryLines {
      let line = cleaned(text)
      lines.append("  " + (hasFailed ? palette.paint(line, as: diagnosis.severity ?? .note) : line))
    }
    if let seeds = status.seedLine { lines.append("  " + cleaned(seeds)) }
    lines += status.votes.map { cleaned($0.summary) }
    let next = status.isOutside && diagnosis.severity != nil ? "'\(ProgramName.current) doctor' tests all seeds.\n" : ""
    return lines.map { $0 + "\n" }.joined() + FindingText(palette: palette, width: width).text(of: diagnosis)
      + suggestions.completing(next)
  }

  /// Names and errors come from the network, and may contain control characters.
  private func cleaned(_ line: String) -> String {
    UntrustedText.excerpt(line, limit: 4000).wrapped(to: width, indent: "    ")
  }
}
