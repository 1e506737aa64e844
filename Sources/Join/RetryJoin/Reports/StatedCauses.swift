package import JoinMembership

/// The causes that a reader of the status has already been told, so that the results of entries do not repeat them.
package struct StatedCauses {
  private let messages: [String]
  /// The first entry with each of the other causes.
  private var firstEntries: [String: String] = [:]

  package init(in diagnosis: Diagnosis) {
    messages = diagnosis.findings.map(\.message)
  }

  /// Describes the result of the next entry. It leaves out a cause that a finding has in full, and refers to an earlier
  /// entry with the same one.
  package mutating func describe(_ entry: RetryJoinStatus.Entry) -> String {
    AttemptLine.describe(entry) { cause in
      if messages.contains(where: { $0.contains(cause) }) { return nil }
      guard let first = firstEntries[cause] else {
        firstEntries[cause] = entry.entry
        return cause
      }
      let reference = "same cause as for \(first)"
      return reference.count < cause.count ? reference : cause
    }
  }
}
