internal import JoinPrimitives

// The tests of `doctor` and the running agent can each report the same mistake as a different finding. This extension
// merges such findings into one.
extension Diagnosis {
  /// Returns the diagnosis with one finding for each mistake.
  ///
  /// A finding absorbs another finding about the same subject if it is closer to the root cause (see `Finding.Depth`),
  /// or if both have the same kind and depth. Findings about different subjects stay separate. So do findings of
  /// different kinds that have the same depth.
  package func mergedBySubject() -> Diagnosis {
    var mistakes = Mistakes()
    // At equal depth, the running agent's finding about this node comes first. The agent knows more than a test does,
    // such as the addresses at which the service beside a sidecar has listened.
    let order = { (finding: Finding) in (finding.depth, finding.seconds != nil && finding.details.isEmpty ? 1 : 0) }
    for finding in findings.flatMap(Self.split).sorted(by: { order($0) > order($1) }) { mistakes.add(finding) }
    return Diagnosis(ordering: mistakes.findings, calmHeadline: headline)
  }

  /// Splits a finding into one finding for each remedy in its details, if its kind can have several unrelated causes.
  private static func split(_ finding: Finding) -> [Finding] {
    guard (finding.actsAs ?? finding.kind).has(.hasSeveralCauses), !finding.details.isEmpty else { return [finding] }
    return finding.details.grouped(by: \.remedy).map { details in
      var part = finding
      part.details = details
      return part
    }
  }
}

/// A list of findings in which no finding explains another. Add the findings in order of `Finding.Depth`, starting with
/// the finding that is closest to the root cause.
private struct Mistakes {
  /// Refers to an element of `findings`, and keeps the kind and depth that the finding had when it was added.
  private struct Cause {
    let index: Int
    let kind: Finding.Kind
    let depth: Finding.Depth
  }

  private(set) var findings: [Finding] = []
  private var causes: [Finding.Subject: [Cause]] = [:]

  mutating func add(_ finding: Finding) {
    let ofWhole = finding.about.map { cause(of: finding, at: $0) }
    let ofDetails = finding.details.map { $0.about.compactMap { cause(of: finding, at: $0) }.first }
    if let cause = Self.first(ofAll: ofWhole) ?? Self.first(ofAll: ofDetails) {
      let others = Set(ofDetails.compactMap(\.?.index)).subtracting([cause.index])
      for index in others { findings[index].worsen(to: finding.severity) }
      findings[cause.index].absorb(finding, isOnlyCause: others.isEmpty)
      return record(cause, for: finding)
    }
    var rest = finding
    rest.details = zip(finding.details, ofDetails).filter { $1 == nil }.map(\.0)
    findings.append(rest)
    if rest.severity != .note {
      record(Cause(index: findings.count - 1, kind: rest.kind, depth: rest.depth), for: rest)
    }
  }

  /// Returns the first cause, or nil if any of the causes is nil.
  private static func first(ofAll causes: [Cause?]) -> Cause? {
    causes.contains { $0 == nil } ? nil : causes.first.flatMap(\.self)
  }

  private mutating func record(_ cause: Cause, for finding: Finding) {
    for subject in Set(finding.about + finding.explains + finding.details.flatMap(\.about)) {
      causes[subject, default: []].append(cause)
    }
  }

  private func cause(of finding: Finding, at subject: Finding.Subject) -> Cause? {
    causes[subject]?.first { $0.depth > finding.depth || $0.kind == finding.kind && $0.depth == finding.depth }
  }
}

extension Finding {
  fileprivate mutating func worsen(to other: Severity) { severity = min(severity, other) }

  /// Merges `symptom` into this finding, which is the cause of the symptom.
  fileprivate mutating func absorb(_ symptom: Finding, isOnlyCause: Bool) {
    worsen(to: symptom.severity)
    // Append the remedy for the failed join, because it is the next step once the cause is fixed. An example is a
    // reload after the agent has given up.
    if symptom.actsAs == .notJoined, let next = symptom.remedy { remedy = remedy?.withRemedy(next) ?? next }
    // The details already state the cause, so the summary can state the consequence, as in `join-status`. Take the
    // symptom's summary if this finding is its only cause. If the symptom endangers the cluster, take its summary even
    // if it has several causes.
    let isWorthSaying = symptom.depth > .state || symptom.depth == .state && isOnlyCause
    if isWorthSaying, !details.isEmpty, symptom.rank <= rank {
      kind = symptom.kind
      actsAs = symptom.actsAs
      summary = symptom.summary
    }
  }
}
