internal import JoinMembership

/// Tracks how long each fault has lasted. A fault is reported as pending at first, and becomes a problem once it has
/// lasted for its `delay`.
struct FindingWatch: Sendable {
  /// The start or the end of a problem.
  enum Change: Equatable {
    case began(Finding)
    case ended(Finding)
  }

  /// The time at which each current fault was first seen, keyed by the `kind` and then the `topic` of its finding.
  private var firstSeen: [Finding.Kind: [[String]: Duration]] = [:]
  private var raised: Set<Finding.Kind> = []
  /// The first problem of each kind, as of the last call to `update`.
  private var problems: [Finding] = []

  /// Returns the diagnosis for the given findings, with the age of each fault filled in. A fault stays pending until a
  /// call to `update` has turned it into a problem.
  func diagnosis(of findings: [Finding], calmHeadline: String, at now: Duration) -> Diagnosis {
    let rated = findings.map { finding in
      var finding = finding
      if finding.severity != .note { finding.seconds = Int((now - (start(of: finding) ?? now)).components.seconds) }
      if finding.severity == .problem, !isRaised(finding) { finding.severity = .pending }
      return finding
    }
    return Diagnosis(rated, calmHeadline: calmHeadline)
  }

  /// Records the current findings, and returns the problems that have begun or ended since the last call.
  mutating func update(with findings: [Finding], at now: Duration) -> [Change] {
    // Return early in the usual case that nothing is wrong. The code below would be a noticeable part of an idle
    // agent's CPU time.
    if firstSeen.isEmpty, findings.allSatisfy({ $0.severity == .note }) { return [] }
    let faults = Diagnosis.unexplained(among: findings).filter { $0.severity != .note }
    firstSeen = Dictionary(grouping: faults, by: \.kind).mapValues { faults in
      Dictionary(faults.map { ($0.topic, start(of: $0) ?? now) }, uniquingKeysWith: min)
    }
    let lasting = faults.filter { fault in
      fault.severity == .problem && (raised.contains(fault.kind) || now - (start(of: fault) ?? now) >= fault.delay)
    }
    raised = Set(lasting.map(\.kind))
    let earlier = problems
    problems = diagnosis(of: faults, calmHeadline: "", at: now).problems.grouped(by: \.kind).map { $0[0] }
    let ended = earlier.filter { old in !problems.contains { $0.kind == old.kind } }
    let begun = problems.filter { new in !earlier.contains { $0.kind == new.kind } }
    return ended.map(Change.ended) + begun.map(Change.began)
  }

  private func start(of finding: Finding) -> Duration? {
    firstSeen[finding.kind]?[finding.topic] ?? finding.kind.traits.twin.flatMap { firstSeen[$0]?[finding.topic] }
  }

  /// Returns whether the finding counts as a problem rather than as pending.
  ///
  /// A finding counts as a problem if the last `update` reported a problem of its kind. It also counts if it continues
  /// a problem of its twin kind, which is the kind that the same fault has with a different cause.
  private func isRaised(_ finding: Finding) -> Bool {
    if raised.contains(finding.kind) { return true }
    guard let twin = finding.kind.traits.twin else { return false }
    return raised.contains(twin) && firstSeen[twin]?[finding.topic] != nil
  }
}
