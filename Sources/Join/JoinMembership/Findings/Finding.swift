internal import JoinPrimitives

/// Something that is wrong, or worth knowing. Its texts may contain names from the network.
///
/// Each module supplies findings about what it has seen, and `Diagnosis` combines them.
package struct Finding: Sendable, Equatable, Codable {
  /// The severities, the worst first. Their raw values are in JSON.
  package enum Severity: String, Sendable, Codable, CaseIterable, Comparable {
    /// A fault that has lasted, or that a test has confirmed.
    case problem
    /// A fault whose waiting time has not passed, or a setting that is not in use yet. It raises no alert.
    case pending
    /// Something that may be intended.
    case note

    package static func < (left: Severity, right: Severity) -> Bool {
      allCases.firstIndex(of: left) ?? 0 < allCases.firstIndex(of: right) ?? 0
    }
  }

  /// What was seen of one entry, seed or member.
  package struct Detail: Sendable, Hashable, Codable {
    package let subject: String
    package let cause: String
    package let remedy: String?

    package init(_ subject: String, cause: String, remedy: String? = nil) {
      self.subject = subject.excerpt(limit: 200)
      self.cause = cause.withoutSubject(subject).excerpt(limit: Finding.textLimit)
      self.remedy = remedy == "" ? nil : remedy?.excerpt(limit: Finding.textLimit)
    }

    /// Creates a detail from a text in the form `cause; remedy`, in which a driver reports a failure.
    package init(_ subject: String, explanation: String) {
      let (cause, remedy) = Finding.split(explanation)
      self.init(subject, cause: cause, remedy: remedy)
    }

    /// The cause and the remedy.
    package var explanation: String { Finding.join(cause, remedy) }
  }

  private enum CodingKeys: CodingKey { case kind, severity, summary, details, remedy, quote, seconds }

  /// The most characters of a summary, a cause or a remedy.
  private static let textLimit: Int = 1000
  /// The most lines that describe the details.
  private static let lineLimit: Int = 8
  /// The most subjects that one line names.
  private static let subjectLimit: Int = 3

  package let kind: Kind
  package var severity: Severity
  /// What is wrong, in one line.
  package let summary: String
  package var details: [Detail]
  /// What to do, apart from the remedies of the details.
  package let remedy: String?
  /// The lines of a file that show the place of a mistake.
  package var quote: String?
  /// For how long a running agent has seen it; nil for a note, and for the result of a test.
  package var seconds: Int?

  /// For how long a running agent keeps a problem pending, since a healthy cluster can have it for a shorter time.
  package var delay: Duration = .zero
  /// What it is about. The delay begins anew for each topic, so that one restart after another does not add up.
  package var topic: [String] = []
  /// The kinds of faults that would explain it. Beside one of those, it is left out.
  package var explainedBy: Set<Kind> = []

  package init(
    _ kind: Kind, _ summary: String, details: [Detail] = [], remedy: String? = nil, severity: Severity = .problem,
    delay: Duration = .zero, topic: [String] = [], explainedBy: Set<Kind> = []
  ) {
    self.kind = kind
    self.severity = severity
    self.summary = summary.excerpt(limit: Self.textLimit)
    self.details = details
    self.remedy = remedy == "" ? nil : remedy?.excerpt(limit: Self.textLimit)
    self.delay = delay
    self.topic = topic
    self.explainedBy = explainedBy
  }

  /// Creates a finding from an error or a warning in the form `cause; remedy`.
  package init(_ kind: Kind, explanation: String, severity: Severity = .problem, delay: Duration = .zero) {
    let (cause, remedy) = Self.split(explanation)
    self.init(kind, cause, remedy: remedy, severity: severity, delay: delay)
  }

  /// The details as a few lines. Subjects with the same cause and remedy share a line.
  package var detailLines: [String] {
    let groups = Dictionary(grouping: details.indices) { details[$0].explanation }.sorted { $0.value[0] < $1.value[0] }
    let lines = groups.prefix(Self.lineLimit).map { explanation, indices in
      let subjects = indices.prefix(Self.subjectLimit).map { details[$0].subject }.joined(separator: ", ")
      let others = indices.count > Self.subjectLimit ? " and \(indices.count - Self.subjectLimit) more" : ""
      return "\(subjects)\(others): \(explanation)"
    }
    let hidden = groups.dropFirst(Self.lineLimit).reduce(0) { $0 + $1.value.count }
    return hidden == 0 ? lines : lines + ["and \(hidden) more"]
  }

  /// All of it as one text, for a log line or a field that cannot hold a list.
  package var message: String {
    let text =
      details.isEmpty
      ? Self.join(summary, remedy) : ([summary] + detailLines + [remedy].compactMap(\.self)).joined(separator: " | ")
    return quote.map { "\(text)\n\($0)" } ?? text
  }

  private static func split(_ explanation: String) -> (cause: String, remedy: String?) {
    guard let separator = explanation.firstRange(of: "; ") else { return (explanation, nil) }
    return (String(explanation[..<separator.lowerBound]), String(explanation[separator.upperBound...]))
  }

  private static func join(_ cause: String, _ remedy: String?) -> String { remedy.map { "\(cause); \($0)" } ?? cause }
}

extension String {
  /// Returns this cause without a leading `NAME: `, if it will follow the subject `NAME` or `NAME:PORT`.
  package func withoutSubject(_ subject: String) -> String {
    guard let separator = firstRange(of: ": ") else { return self }
    let name = self[..<separator.lowerBound]
    let isRepeated =
      subject == name || subject.hasPrefix("\(name):") && UInt16(subject.dropFirst(name.count + 1)) != nil
    return isRepeated ? String(self[separator.upperBound...]) : self
  }
}
