/// What is wrong with a node and its cluster. Each view only displays this.
package struct Diagnosis: Sendable, Equatable, Codable {
  /// The summary of the worst problem or pending finding; without any, the state of the node.
  package let headline: String
  /// The severity of that finding; nil if there are only notes.
  package let severity: Finding.Severity?
  /// The problems, the pending findings and the notes. Within each group, a cause comes before its consequences.
  package let findings: [Finding]

  /// Merges and orders what the modules supply.
  ///
  /// - Parameter calmHeadline: the headline if all is well.
  package init(_ supplied: [Finding], calmHeadline: String) {
    findings = Self.merged(Self.unexplained(among: supplied)).sorted {
      ($0.severity, $0.kind.stage) < ($1.severity, $1.kind.stage)
    }
    // Among equals, that of the running agent counts, so that `doctor` has the same headline.
    let worst = findings.filter { $0.severity != .note }.min {
      ($0.severity, $0.kind.rank, $0.seconds == nil ? 1 : 0) < ($1.severity, $1.kind.rank, $1.seconds == nil ? 1 : 0)
    }
    headline = worst?.summary ?? calmHeadline
    severity = worst?.severity
  }

  /// The findings that raise alerts, and let `doctor` fail.
  package var problems: [Finding] { findings.filter { $0.severity == .problem } }

  /// Returns the findings without those that a fault among them explains.
  package static func unexplained(among findings: [Finding]) -> [Finding] {
    let faults = Set(findings.filter { $0.severity != .note }.map(\.kind))
    return findings.filter { $0.explainedBy.isDisjoint(with: faults) }
  }

  /// Unites the findings that have one kind and summary. For each subject, the first detail counts.
  private static func merged(_ findings: [Finding]) -> [Finding] {
    let groups = Dictionary(grouping: findings.indices) { [findings[$0].kind.rawValue, findings[$0].summary] }
    return groups.values.sorted { $0[0] < $1[0] }.map { indices in
      let group = indices.map { findings[$0] }
      var subjects = Set<String>()
      // The running agent has seen more than one moment, such as that an address has worked.
      var result = group.first { $0.seconds != nil } ?? group[0]
      result.details = group.flatMap(\.details).filter { subjects.insert($0.subject).inserted }
      result.severity = group.map(\.severity).min() ?? result.severity
      result.seconds = group.compactMap(\.seconds).max()
      return result
    }
  }
}
