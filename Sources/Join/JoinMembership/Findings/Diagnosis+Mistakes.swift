internal import JoinPrimitives

/// Merges findings by their kinds and subjects. The tests of `doctor` and the running agent can each report the same
/// mistake, and in different words.
///
/// Findings about different subjects stay separate. So do findings of different kinds, unless symptoms are folded and
/// one finding is closer to the root cause (see `Finding.Depth`).
struct Mistakes {
  /// Refers to an element of `findings`, and keeps the kind and depth that the finding had when it was added.
  private struct Cause {
    let index: Int
    let kind: Finding.Kind
    let depth: Finding.Depth
    /// Whether the finding can absorb findings of other kinds.
    let explainsSymptoms: Bool

    func isSame(as finding: Finding) -> Bool { kind == finding.kind && depth == finding.depth }
  }

  private(set) var findings: [Finding] = []
  private let foldsSymptoms: Bool
  /// The findings that cover each subject in `about` and `explains`.
  private var causes: [Finding.Subject: [Cause]] = [:]
  /// The findings that have each `subject`.
  private var lists: [Finding.Subject: [Cause]] = [:]
  /// The entries, seeds and members that the details of each finding name.
  private var listed: [Int: Set<String>] = [:]

  init(_ supplied: [Finding], foldsSymptoms: Bool) {
    self.foldsSymptoms = foldsSymptoms
    // A cause must be added before its symptoms. At equal depth, the running agent's finding about this node comes
    // first. The agent knows more than a test does, such as the addresses at which a sidecar's program has listened.
    let order = { (finding: Finding) in (finding.depth, finding.seconds != nil && finding.details.isEmpty ? 1 : 0) }
    for finding in foldsSymptoms ? supplied.sorted(by: { order($0) > order($1) }) : supplied { add(finding) }
  }

  private mutating func add(_ finding: Finding) {
    let list = finding.subject.flatMap { lists[$0]?.first { $0.isSame(as: finding) } }
    let ofWhole = finding.about.map { cause(of: finding, at: $0) }
    let ofDetails = finding.details.map { $0.about.compactMap { cause(of: finding, at: $0) }.first }
    if let cause = Self.first(ofAll: ofWhole) ?? Self.first(ofAll: ofDetails), cause.index != list?.index {
      let others = Set(ofDetails.compactMap(\.?.index)).subtracting([cause.index])
      for index in others { findings[index].worsen(to: finding.severity) }
      if cause.isSame(as: finding) {
        findings[cause.index].unite(with: finding)
      } else {
        findings[cause.index].absorb(finding, isOnlyCause: others.isEmpty)
      }
      return record(cause, for: finding)
    }
    let target = list ?? append(finding)
    var rest = finding
    rest.details = zip(finding.details, ofDetails).filter { $1 == nil || $1?.index == target.index }.map(\.0)
    findings[target.index].unite(with: finding)
    findings[target.index].details += rest.details.filter { listed[target.index]?.contains($0.subject) != true }
    listed[target.index, default: []].formUnion(rest.details.map(\.subject))
    record(target, for: rest)
  }

  /// Adds a finding without its details.
  private mutating func append(_ finding: Finding) -> Cause {
    let cause = Cause(
      index: findings.count, kind: finding.kind, depth: finding.depth,
      explainsSymptoms: foldsSymptoms && finding.severity != .note)
    findings.append(finding)
    findings[cause.index].details = []
    if let subject = finding.subject { lists[subject, default: []].append(cause) }
    return cause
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
    causes[subject]?.first { $0.isSame(as: finding) || $0.explainsSymptoms && $0.depth > finding.depth }
  }
}

extension Finding {
  fileprivate mutating func worsen(to other: Severity) { severity = min(severity, other) }

  /// Merges a finding of the same kind into this one, except for its details.
  fileprivate mutating func unite(with other: Finding) {
    worsen(to: other.severity)
    // Prefer the running agent's words. Unlike a test, the agent knows the past, such as that an address has worked.
    if seconds == nil, other.seconds != nil {
      summary = other.summary
      if details.isEmpty || subject == other.subject { remedy = other.remedy }
    }
    seconds = [seconds, other.seconds].compactMap(\.self).max()
  }

  /// Merges `symptom` into this finding, which is the cause of the symptom.
  fileprivate mutating func absorb(_ symptom: Finding, isOnlyCause: Bool) {
    worsen(to: symptom.severity)
    // Append the remedy for the failed join, because it is the next step once the cause is fixed. An example is a
    // reload after the agent has given up.
    if symptom.isMissingJoin, let next = symptom.remedy { remedy = remedy?.withRemedy(next) ?? next }
    // The details already state the cause, so the summary can state the consequence, as in `join-status`. Take the
    // symptom's summary if this finding is its only cause. If the symptom endangers the cluster, take its summary even
    // if it has several causes.
    let isWorthSaying = symptom.depth > .state || symptom.depth == .state && isOnlyCause
    if isWorthSaying, !details.isEmpty, symptom.rank <= rank {
      code = symptom.code
      summary = symptom.summary
    }
  }
}
