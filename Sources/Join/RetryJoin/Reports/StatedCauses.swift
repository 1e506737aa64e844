package import JoinMembership
import JoinPrimitives

/// Tracks which causes of failures the status output has already shown, so that the results of the entries do not
/// repeat them.
package struct StatedCauses {
  /// The causes that the findings show, each with its remedy.
  private let stated: [String]
  /// For each cause that was already seen, the text to show when it occurs again. The value is nil if a finding already
  /// states the cause.
  private var references: [String: String?] = [:]

  package init(in diagnosis: Diagnosis) {
    stated = diagnosis.findings.flatMap { finding in
      [finding.summary.withRemedy(finding.remedy ?? "")] + finding.shownDetails.map { $0[0].explanation.description }
    }
  }

  /// Describes the result of the next entry. Omits the cause if a finding already states it in full. If an earlier
  /// entry had the same cause, refers to that entry where doing so is shorter.
  package mutating func describe(_ entry: RetryJoinStatus.Entry) -> String {
    AttemptLine.describe(entry) { cause in
      if let known = references[cause] { return known.map { $0.count < cause.count ? $0 : cause } }
      let isStated = stated.contains { $0.contains(cause) }
      references.updateValue(isStated ? nil : "same cause as for \(entry.entry)", forKey: cause)
      return isStated ? nil : cause
    }
  }
}
