import DkronAgent
import JoinMembership
import JoinPrimitives

/// The output of `dkron join-status`.
struct JoinStatusText {
  let status: JoinStatus
  var palette: Palette = .plain
  /// The number of columns; nil if lines are not wrapped, as for a pipe.
  var width: Int?

  var text: String {
    let diagnosis = status.diagnosis
    // A line break after a long name would separate it from the state.
    let headline = status.node.count > 50 ? status.headline.excerpt(limit: 4000) : status.headline.shown(in: width)
    var lines = [palette.paint(headline, as: diagnosis.severity)]
    for (text, hasFailed) in status.entryLines {
      let line = text.shown(in: width)
      lines.append("  " + (hasFailed ? palette.paint(line, as: diagnosis.severity ?? .note) : line))
    }
    if let seeds = status.seedLine { lines.append("  " + seeds.shown(in: width)) }
    lines += status.votes.map { $0.summary.shown(in: width) }
    let next =
      status.isOutside && diagnosis.severity != nil ? "\(SuggestedCommand.text("doctor")) tests all seeds.\n" : ""
    return lines.map { $0 + "\n" }.joined() + FindingText(palette: palette, width: width).text(of: diagnosis)
      + next
  }
}
