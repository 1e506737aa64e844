/// The causes that a reader of the status has already been told, so that the results of entries do not repeat them.
package struct StatedCauses {
  private let problems: [String]
  private let errors: [String]
  /// The words that stand for each cause from now on.
  private var references: [String: String] = [:]

  /// Takes the messages of the current problems, and of the errors that are shown above the entries.
  package init(problems: [String], errors: [String]) {
    self.problems = problems
    self.errors = errors
  }

  /// Describes the result of the next entry. It refers to each cause that a message or an earlier entry has in full.
  package mutating func describe(_ entry: RetryJoinStatus.Entry) -> String {
    AttemptLine.describe(entry) { cause in
      let reference: String? = references[cause] ?? referenceToMessage(with: cause)
      references[cause] = reference ?? "same cause as for \(entry.entry)"
      guard let reference, reference.count < cause.count else { return cause }
      return reference
    }
  }

  private func referenceToMessage(with cause: String) -> String? {
    if problems.contains(where: { $0.contains(cause) }) { return "see the problem" }
    return errors.contains { $0.contains(cause) } ? "see the error above" : nil
  }
}
