package import JoinMembership
internal import JoinPrimitives

// Older agents and clients know the field `problems`, but not `diagnosis`. These extensions convert between the two.
extension JoinStatus {
  /// The diagnosis to show to the user. An older agent sends no `diagnosis`, so in that case it is built from the other
  /// fields.
  package var shownDiagnosis: Diagnosis {
    if let diagnosis { return diagnosis }
    var findings = (problems ?? []).map { problem in
      var finding = Finding(Finding.Kind(rawValue: problem.kind) ?? .unknown, Explanation(splitting: problem.message))
      finding.seconds = problem.seconds
      return finding
    }
    if let addressError { findings.append(Finding(.address, Explanation(splitting: addressError), severity: .pending)) }
    if let membershipError, !findings.contains(where: { $0.kind == .programStarting }) {
      findings.append(Finding(.program, Explanation(splitting: membershipError), severity: .pending))
    }
    if findings.isEmpty, isOutside {
      let details = entries.map { Finding.Detail($0.entry, cause: $0.result) }
      findings.append(
        Finding(.notJoined, "this node has not joined", details: details, remedy: hint, severity: .pending))
    } else if findings.isEmpty, phase == .alone {
      findings.append(Finding(.alone, "the entries find only this node", remedy: hint, severity: .note))
    }
    return Diagnosis(findings, calmHeadline: "")
  }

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
