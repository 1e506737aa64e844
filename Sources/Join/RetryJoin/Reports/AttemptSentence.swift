import JoinDiscovery

/// Describes an attempt in one sentence for the status page. The sentence omits causes and remedies, because the page
/// shows them with the entries.
enum AttemptSentence {
  static func text(_ report: AttemptReport) -> String {
    let peers: String = AttemptLine.list(report.peers)
    switch report.conclusion {
    case .joined: return report.peers.isEmpty ? "Another member joined this node." : "Joined \(peers)."
    case .alone: return report.findsNothing ? "Found no node, not even this one." : "Found only this node."
    case .failed, .finishedLate:
      let nothing: [String] = report.findsNothing ? ["the entries found no node"] : []
      return sentence("Could not join", nothing + failures(report))
    case .rejoinChecked:
      let result: String = report.peers.isEmpty ? "no new member" : peers
      return sentence("Checked the entries, and joined \(result)", failures(report))
    }
  }

  private static func sentence(_ start: String, _ clauses: [String]) -> String {
    clauses.isEmpty ? "\(start)." : "\(start): \(clauses.joined(separator: "; "))."
  }

  private static func failures(_ report: AttemptReport) -> [String] {
    var failedLookups = 0
    var runningLookups = 0
    for entry in report.entries {
      switch entry.result {
      case .answered(let lookup): failedLookups += lookup.error == nil ? 0 : 1
      case .running: runningLookups += 1
      case .held: failedLookups += 1
      }
    }
    let seeds: SeedCounts = report.seeds
    let failedSeeds: Int = seeds.failed.values.reduce(0) { $0 + $1.count }
    return [
      counted(failedLookups, "lookup", "lookups").map { "\($0) failed" },
      counted(runningLookups, "lookup", "lookups").map { "\($0) had not ended" },
      seeds.refused.count > 0 ? "\(seeds.refused.words) refused the connection" : nil,
      seeds.timedOut.count > 0 ? "\(seeds.timedOut.words) did not answer" : nil,
      counted(failedSeeds, "address", "addresses").map { "\($0) gave an error" },
      counted(seeds.open, "address", "addresses").map { "\($0) had not answered yet" },
      counted(seeds.withoutPort, "address", "addresses").map { "\($0) had no port" },
    ].compactMap(\.self)
  }

  private static func counted(_ count: Int, _ singular: String, _ plural: String) -> String? {
    count > 0 ? "\(count) \(count == 1 ? singular : plural)" : nil
  }
}
