package import JoinMembership
internal import JoinPrimitives

extension JoinStatus {
  /// Whether this node should be in a cluster, but is not.
  package var isOutside: Bool {
    let findsNothing = phase == .alone && entries.allSatisfy { $0.found == 0 }
    return !isReady || membershipError != nil || gaveUp && phase != .joined || findsNothing
  }
}

extension JoinStatus.Problem {
  /// Returns the problems of a diagnosis, the most severe first. Problems of the same kind are combined into one.
  package static func all(in diagnosis: Diagnosis) -> [JoinStatus.Problem] {
    let problems = Dictionary(grouping: diagnosis.problems, by: \.kind)
    return Finding.Kind.allCases.compactMap { kind in
      guard let findings = problems[kind] else { return nil }
      let message = findings.map(\.message).joined(separator: " | ").excerpt(limit: 4000)
      return JoinStatus.Problem(
        kind: kind.rawValue, message: message, seconds: findings.compactMap(\.seconds).max() ?? 0)
    }
  }
}
