package import JoinPrimitives

extension Finding {
  /// The part of a finding that describes a single entry, seed or member.
  package struct Detail: Sendable, Hashable, Codable {
    private enum CodingKeys: CodingKey { case subject, cause, remedy }

    /// The name of the entry, seed or member.
    package let subject: String
    package let cause: String
    package var remedy: String?
    /// The subjects that this detail concerns. If a finding about any of them is closer to the root cause (see
    /// `Depth`), that finding explains this detail.
    package var about: [Subject] = []

    package init(_ subject: String, cause: String, remedy: String? = nil, about: [Subject] = []) {
      self.subject = subject.excerpt(limit: 200)
      self.cause = cause.excerpt(limit: Finding.textLimit)
      self.remedy = remedy == "" ? nil : remedy?.excerpt(limit: Finding.textLimit)
      self.about = about
    }

    package init(_ subject: String, _ explanation: Explanation, about: [Subject] = []) {
      self.init(subject, cause: explanation.cause, remedy: explanation.remedy, about: about)
    }

    package var explanation: Explanation { Explanation(cause, remedy: remedy ?? "") }
  }

  /// The maximum number of different causes that `detailLines` shows.
  private static let causeLimit: Int = 8
  /// The maximum number of subjects that one line of `detailLines` names.
  private static let subjectLimit: Int = 3

  /// The details that `detailLines` shows, grouped so that each group has the same cause and remedy.
  package var shownDetails: [[Detail]] { Array(details.grouped(by: \.explanation).prefix(Self.causeLimit)) }

  /// The details as a few lines of text. Subjects with the same cause and remedy share a line.
  package var detailLines: [String] {
    let shown = shownDetails
    let lines = shown.map { "\(Self.subjects(of: $0)): \($0[0].explanation)" }
    let hidden = details.count - shown.joined().count
    return hidden == 0 ? lines : lines + ["and \(hidden) more"]
  }

  /// Returns the first subjects of details that share a line.
  package static func subjects(of details: [Detail]) -> String {
    let names = details.map(\.subject).grouped(by: \.self).map { $0[0] }
    return names.abridged(to: subjectLimit)
  }
}

extension Array {
  /// Returns the groups of elements that have the same key, in the order of their first elements.
  package func grouped(by key: (Element) -> some Hashable) -> [[Element]] {
    Dictionary(grouping: indices) { key(self[$0]) }.values.sorted { $0[0] < $1[0] }.map { $0.map { self[$0] } }
  }
}
