import JoinPrimitives
import LocalSystem

/// An entry, or a list of entries, with one mistake corrected.
struct Correction {
  /// The whole text, with which `EntryValidator` checks the correction.
  let text: Secret
  /// The text for messages.
  let redacted: String

  init(_ text: String, redacted: String) {
    self.text = Secret(text)
    self.redacted = redacted
  }

  /// Creates a correction that consists of hosts, and so has no secrets.
  init(hosts: String) {
    self.init(hosts, redacted: hosts)
  }

  /// Creates the correction of a cloud query.
  init(_ pairs: [EntryPair], redacted: [EntryPair]) {
    self.init(pairs.map(\.queryText).joined(separator: " "), redacted: redacted.map(\.queryText).joined(separator: " "))
  }
}

extension EntryValidator {
  /// Returns the error with its correction if that is valid, and otherwise without it.
  package func checkingCorrection(of error: EntryError) -> EntryError {
    guard let text = error.correctedText, !accepts(text.reveal()) else { return error }
    return error.withoutCorrection
  }

  /// Returns whether all entries of a text are valid. Reads no files, because a FIFO gives its content only once.
  private func accepts(_ text: String) -> Bool {
    guard let parts = try? EntryList.parse(text, using: registry) else { return false }
    let validator = EntryValidator(
      registry: registry, environment: environment, files: NoFiles(), checkTemplate: checkTemplate)
    return parts.allSatisfy { part in
      guard let entry = try? JoinEntry.parse(part, using: registry) else { return false }
      return validator.problemsWithUncheckedCorrections(in: entry).allSatisfy(\.isBrokenReference)
    }
  }
}
