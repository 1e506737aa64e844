package import JoinPrimitives

/// A report of something that is wrong or worth knowing. Its texts may contain names that came from the network.
///
/// Each module supplies findings about what it has seen, and `Diagnosis` combines them.
package struct Finding: Sendable, Equatable, Codable {
  /// The severities, the worst first. Their raw values appear in JSON.
  package enum Severity: String, Sendable, Codable, CaseIterable, Comparable {
    /// A fault that has lasted longer than its `delay`, or that a test has confirmed.
    case problem
    /// A fault that has not yet lasted for its `delay`, or a setting that is not in effect yet. It raises no alert.
    case pending
    /// Something that may be intended.
    case note

    package static func < (left: Severity, right: Severity) -> Bool {
      allCases.firstIndex(of: left) ?? 0 < allCases.firstIndex(of: right) ?? 0
    }
  }

  /// What a finding or a detail is about. `Diagnosis` merges findings by their subjects. JSON omits them.
  package enum Subject: Sendable, Hashable {
    case settings
    /// The service that a sidecar runs beside, such as Dkron.
    case program
    case ownAddress
    /// The advertised address, if this machine does not have it.
    case foreignAddress
    case ownName
    /// The list of entries as a whole.
    case entries
    case entry(String)
    /// The seed or member with this gossip address.
    case node(HostPort)
    case member(String)
    /// The RPC port of the member with this name.
    case rpcPort(String)
    /// A name that two nodes have.
    case sharedName(String)
    /// The seeds and the members as a whole.
    case nodes
    /// The members that the cluster suspects of having failed.
    case suspects
    /// The workers of Dkron as a whole.
    case workers
    case servers(RaftGroup)
    /// The servers that have no vote yet.
    case newServers(RaftGroup)
  }

  private enum CodingKeys: String, CodingKey {
    case code = "kind"
    case severity, summary, details, remedy, overrides, quote, seconds
  }

  /// The maximum number of characters of a summary, a cause or a remedy.
  static let textLimit: Int = 1000

  /// The exact kind, which decides how the finding is ranked and merged.
  package var code: Kind
  package var severity: Severity
  /// What is wrong, in one line.
  package internal(set) var summary: String
  package var details: [Detail]
  /// What to do about the finding as a whole. Each detail can also have its own remedy.
  package var remedy: String?
  /// The flags and variables that override the file's value of a setting that the finding is about; nil if none does.
  package var overrides: [String]?
  /// An excerpt from a file that shows where the mistake is.
  package var quote: String?
  /// How long a running agent has been seeing this finding, in seconds; nil for a note or for the result of a test.
  package var seconds: Int?

  /// How long a running agent reports this finding as pending before it becomes a problem. The delay avoids alerts for
  /// faults that also occur briefly in a healthy cluster.
  package var delay: Duration = .zero
  /// Distinguishes findings of the same kind, for example by the name of a server. The `delay` is timed separately for
  /// each topic, so that restarts of several servers in a row do not add up to one long fault.
  package var topic: [String] = []
  /// The kinds of faults that would explain this finding. If such a fault is also present, this finding is omitted.
  package var explainedBy: Set<Kind> = []
  /// The group whose parts the details list, such as the seeds. Findings with the same kind and subject become one
  /// finding with all their details.
  package var subject: Subject?
  /// The subjects of the finding as a whole; each detail has its own subjects. This finding counts as explained if each
  /// of these subjects has a finding that is closer to the root cause (see `Depth`).
  package var about: [Subject] = []
  /// Subjects, in addition to `about`, whose faults this finding explains.
  package var explains: [Subject] = []

  package init(
    _ kind: Kind, _ summary: String, details: [Detail] = [], remedy: String? = nil, severity: Severity = .problem,
    delay: Duration = .zero, topic: [String] = [], explainedBy: Set<Kind> = [], subject: Subject? = nil,
    about: [Subject] = []
  ) {
    code = kind
    self.severity = severity
    self.summary = summary.excerpt(limit: Self.textLimit)
    self.details = details
    self.remedy = remedy == "" ? nil : remedy?.excerpt(limit: Self.textLimit)
    self.delay = delay
    self.topic = topic
    self.explainedBy = explainedBy
    self.subject = subject
    self.about = about
  }

  /// Creates a finding whose summary is the cause of an error or a warning.
  package init(
    _ kind: Kind, _ explanation: Explanation, severity: Severity = .problem, delay: Duration = .zero,
    about: [Subject] = []
  ) {
    self.init(kind, explanation.cause, remedy: explanation.remedy, severity: severity, delay: delay, about: about)
  }

  /// The kind under which users see the finding.
  package var kind: Kind { code.reported }
  /// Whether the finding says that the attempts to join fail.
  package var isMissingJoin: Bool { code == .notJoined || code == .notJoinedAfterOutage }
  var rank: Int { code.rank }
  var depth: Depth { code.traits.depth }

  /// The whole finding as one string, for a log line or a field that cannot hold a list.
  package var message: String {
    let parts =
      details.isEmpty ? [summary.withRemedy(remedy ?? "")] : [summary] + detailLines + [remedy].compactMap(\.self)
    let text = (parts + (overrides ?? [])).joined(separator: " | ")
    return quote.map { "\(text)\n\($0)" } ?? text
  }
}
