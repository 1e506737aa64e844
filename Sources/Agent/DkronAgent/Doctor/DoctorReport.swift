internal import JoinDiscovery
package import JoinMembership

/// The result of `dkron doctor`. The property names are also the field names in the JSON output.
///
/// The strings in a report may come from the network, and must not be trusted.
package struct DoctorReport: Codable, Sendable {
  /// The local node. For a sidecar, this is the program that the sidecar runs beside.
  package struct Node: Codable, Sendable {
    package var name: String
    /// The address that the node advertises, or would advertise once it is started.
    package var address: String
    /// Whether the node is running and already advertises `address`.
    package var isRunning: Bool = true
    /// The product that the sidecar runs beside, such as Dkron or Consul; nil if the agent is not a sidecar.
    package var product: String?
  }

  package struct Entry: Codable, Sendable {
    /// The text of the entry, with its secrets hidden.
    package var entry: String
    /// A one-line summary of what the lookup found and skipped.
    package var result: String
    package var found: Int
    /// The number of machines that the lookup skipped, for each reason.
    package var skipped: [String: Int]
    /// Whether the entry is an IP address, which needs no lookup.
    package var isAddress: Bool
  }

  package struct Seed: Codable, Sendable {
    package var address: String
    /// The address that the node at this seed advertises.
    package var advertised: String?
    package var name: String?
    package var product: String?
    /// The position of the seed's cluster in `clusters`, counting from 1.
    package var cluster: Int?
    /// The test result: `ok`, `this_node`, `not_checked`, or the kind of the seed's first problem.
    package var result: String
  }

  /// A cluster member that was tested at its advertised addresses.
  package struct Member: Codable, Sendable {
    package var name: String
    package var address: String
    /// The test result: `ok`, or the kind of the member's problem.
    package var result: String
  }

  package struct Cluster: Codable, Sendable {
    /// The names of the live members.
    package var members: [String]
    /// The names of the live servers of Dkron, Consul or Nomad.
    package var servers: [String]
  }

  package struct Problem: Codable, Sendable {
    package var kind: String
    /// The cause and the remedy.
    package var message: String
    /// The seeds, members or entries that have this problem.
    var affected: [String] = []
  }

  private enum CodingKeys: CodingKey {
    case settings, examinesAgent, isAgentDenied, config, membership, encrypted, node, entries, seeds, clusters, members
    case votes, diagnosis, warnings, problems, notChecked
  }

  /// A phrase that tells the user whose settings were tested: the running agent's or the command's.
  package var settings: String = ""
  /// Whether the tests ran inside the running agent.
  var examinesAgent: Bool = false
  /// True if an agent is running, but the current user has no permission to query it; otherwise nil.
  package var isAgentDenied: Bool?
  /// The configuration file; nil if there is none.
  package var config: String?
  /// The setting `membership`; nil if the configuration is invalid.
  package var membership: String?
  /// Whether there is a gossip key; nil if that is unknown.
  package var encrypted: Bool?
  package var node: Node?
  package var entries: [Entry] = []
  package var seeds: [Seed] = []
  package var clusters: [Cluster] = []
  package var members: [Member] = []
  package var votes: [VoteStatus] = []
  /// The merged findings, one for each root cause.
  package private(set) var diagnosis: Diagnosis = .init([], calmHeadline: "")
  /// The messages of all notes and pending findings, from both the tests and the agent. Unlike in `diagnosis`,
  /// symptoms stay beside their causes. Warnings do not affect the exit code.
  private(set) var warnings: [String] = []
  /// All problems, from both the tests and the agent. Unlike in `diagnosis`, symptoms stay beside their causes.
  package private(set) var problems: [Problem] = []
  /// A phrase that lists what the tests skipped, and what cannot be tested from this machine.
  package var notChecked: String = "whether other nodes can reach this machine"
  /// The findings collected so far from the tests and from the running agent.
  var findings: [Finding] = []
  /// What the lookups would have found with other options.
  var alternatives: [Alternative] = []
  /// Whether a cloud query failed in a way that the environment variables or files of this process may have caused.
  var hasFailedQuery: Bool = false
  /// Whether the command could not tell which agent the user means, and so has run no tests.
  package internal(set) var isUndecided: Bool = false

  var hasProblem: Bool { findings.contains { $0.severity == .problem } }

  mutating func fail(_ kind: Finding.Kind, _ cause: String, remedy: String = "", about: [Finding.Subject] = []) {
    findings.append(Finding(kind, cause, remedy: remedy, about: about))
  }

  mutating func note(_ kind: Finding.Kind, _ cause: String, remedy: String = "") {
    findings.append(Finding(kind, cause, remedy: remedy, severity: .note))
  }

  /// Returns a copy of the report in which `diagnosis`, `warnings` and `problems` are computed from `findings`.
  func concluded() -> DoctorReport {
    let diagnosis = Diagnosis(findings, calmHeadline: "")
    func message(_ finding: Finding) -> String {
      (finding.seconds == nil ? "" : "the running agent reports: ") + finding.message
    }
    var report = self
    report.diagnosis = Diagnosis(findings, calmHeadline: "no problem found", foldsSymptoms: true)
    report.warnings = diagnosis.findings.filter { $0.severity != .problem }.map(message)
    report.problems = diagnosis.problems.map {
      Problem(
        kind: $0.kind.rawValue, message: message($0), affected: $0.details.grouped(by: \.subject).map(\.[0].subject))
    }
    return report
  }
}
