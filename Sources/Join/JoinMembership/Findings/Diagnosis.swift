/// Everything that is wrong with a node and its cluster. Commands and status pages only display this value.
package struct Diagnosis: Sendable, Equatable, Codable {
  /// The summary of the worst problem or pending finding. If there is no such finding, the headline describes the state
  /// of the node.
  package let headline: String
  /// The severity of the finding in the headline; nil if there are no findings other than notes.
  package let severity: Finding.Severity?
  /// The problems, the pending findings and the notes. Within each group, a cause comes before its consequences.
  package let findings: [Finding]

  /// Creates a diagnosis by merging and sorting the findings that the modules supply.
  ///
  /// - Parameters:
  ///   - calmHeadline: the headline if all is well.
  ///   - foldsSymptoms: whether a finding also absorbs findings of other kinds that it explains, so that one finding
  ///     remains for each mistake. A running agent keeps all kinds, because each raises its own alert.
  package init(_ supplied: [Finding], calmHeadline: String, foldsSymptoms: Bool = false) {
    let merged = Mistakes(Self.unexplained(among: supplied), foldsSymptoms: foldsSymptoms).findings
    findings = merged.sorted { ($0.severity, $0.kind.traits.stage) < ($1.severity, $1.kind.traits.stage) }
    // If findings are equally bad, prefer the running agent's, so that `doctor` shows the same headline as the agent.
    let worst = findings.filter { $0.severity != .note }.min {
      ($0.severity, $0.rank, $0.seconds == nil ? 1 : 0) < ($1.severity, $1.rank, $1.seconds == nil ? 1 : 0)
    }
    headline = worst?.summary ?? calmHeadline
    severity = worst?.severity
  }

  /// The findings that raise alerts and make `doctor` fail.
  package var problems: [Finding] { findings.filter { $0.severity == .problem } }

  /// The entries, seeds and members that the findings show with their causes. A view need not name them again.
  package var namedSubjects: Set<String> { Set(findings.flatMap(\.shownDetails).joined().map(\.subject)) }

  /// Returns the findings, except those that are explained by another problem or pending finding in the list.
  package static func unexplained(among findings: [Finding]) -> [Finding] {
    let faults = Set(findings.filter { $0.severity != .note }.map(\.kind))
    return findings.filter { $0.explainedBy.isDisjoint(with: faults) }
  }
}
