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
      self.cause = cause.withoutSubject(subject).excerpt(limit: Finding.textLimit)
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

  /// The details as a few lines of text. Subjects with the same cause share a line. A remedy that applies to several
  /// causes appears only once.
  package var detailLines: [String] {
    let shown = shownDetails
    let lines = shown.grouped { $0[0].remedy }.flatMap { groups in
      guard groups.count > 1, let remedy = groups[0][0].remedy else {
        return groups.map { "\(Self.subjects(of: $0)): \($0[0].explanation)" }
      }
      return groups.map { "\(Self.subjects(of: $0)): \($0[0].cause)" }
        + ["remedy for \(groups.count == 2 ? "both" : "these \(groups.count) causes"): \(remedy)"]
    }
    let hidden = details.count - shown.joined().count
    return hidden == 0 ? lines : lines + ["and \(hidden) more"]
  }

  private static func subjects(of details: [Detail]) -> String {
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

extension String {
  /// Removes a leading `NAME: ` from this text if `subject` is `NAME` or `NAME:PORT`. The text is displayed after the
  /// subject, so the name would otherwise appear twice.
  package func withoutSubject(_ subject: String) -> String {
    guard let separator = firstRange(of: ": ") else { return self }
    let name = self[..<separator.lowerBound]
    let isRepeated =
      subject == name || subject.hasPrefix("\(name):") && UInt16(subject.dropFirst(name.count + 1)) != nil
    return isRepeated ? String(self[separator.upperBound...]) : self
  }

  /// This member name as an argument of a suggested command. The placeholder `NAME` replaces a name that cannot be
  /// typed, or that would be read as a flag.
  package var asArgument: String {
    (1...128).contains(count) && first != "-" && escapingControls == self ? shellWord : "NAME"
  }
}
