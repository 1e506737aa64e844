import AgentAPI
import JoinDiscovery
import JoinMembership
import LocalSystem

/// The output of `dkron join-status`.
struct JoinStatusText {
  let status: JoinStatus
  var palette: Palette = .plain

  var text: String {
    let diagnosis = status.shownDiagnosis
    var lines = [palette.paint(Self.cleaned(status.headline), as: diagnosis.severity)]
    for (text, hasFailed) in status.entryLines {
      let line = Self.cleaned(text)
      lines.append("  " + (hasFailed ? palette.paint(line, as: diagnosis.severity ?? .note) : line))
    }
    if let seeds = status.seedLine { lines.append("  " + Self.cleaned(seeds)) }
    lines += (status.votes ?? []).map { Self.cleaned($0.summary) }
    let next = status.isOutside && diagnosis.severity != nil ? "'\(ProgramName.current) doctor' tests all seeds.\n" : ""
    return lines.map { $0 + "\n" }.joined() + FindingText(palette: palette).text(of: diagnosis) + next
  }

  /// Names and errors come from the network, and may contain control characters.
  private static func cleaned(_ line: String) -> String { UntrustedText.excerpt(line, limit: 4000) }
}
