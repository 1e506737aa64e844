internal import JoinDiscovery
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import SidecarMembership

extension Diagnosis {
  /// Adds the results of the lookups. Entries with the same remedy share a problem.
  mutating func add(_ lookups: [(entry: JoinEntry, report: EntryReport)]) {
    var shared = SharedProblems()
    for (entry, report) in lookups {
      var isAddress: Bool = false
      if case .host(let host) = entry.kind, case .address = host.host { isAddress = true }
      entries.append(
        Entry(
          entry: report.entry, result: report.error == nil ? report.summary : "\(report.found) found, lookup failed",
          found: report.found, skipped: Dictionary(report.skipped.map { ($0.reason, $0.count) }, uniquingKeysWith: +),
          isAddress: isAddress))
      warnings += report.warnings.map { "\(report.entry): \($0)" }
      if let error = report.error {
        let message: String = "\(error.message); \(error.remedy)"
        shared.add(Problem(kind: "lookup_failed", message: message), as: error.remedy, of: report.entry)
      } else if report.found == 0 {
        let message: String =
          report.listsMachines
          ? "nothing found, not even this machine; correct the entry, or start the machines that it looks for"
          : "nothing found; correct the entry, or wait until its source lists the nodes"
        shared.add(Problem(kind: "nothing_found", message: message), as: message, of: report.entry)
      }
    }
    problems += shared.all
  }

  /// Adds the results of the seeds and their clusters.
  ///
  /// - Parameters:
  ///   - missed: the seeds on this machine at which this node does not listen. They already have their problem.
  ///   - isThisNode: whether a seed that refuses connections is this node, which does not have to run.
  mutating func add(_ examination: Examination, missed: [HostPort] = [], isThisNode: (HostPort) -> Bool) {
    // With many problems, the output shows only the first ones.
    add(examination.clusters)
    var shared = SharedProblems()
    for finding in examination.findings {
      let isMissed: Bool = missed.contains(finding.seed)
      let isStopped: Bool = finding.faults.first?.kind == .refused && !isMissed && isThisNode(finding.seed)
      let result: String = finding.faults.first?.kind.rawValue ?? (finding.isComplete ? "ok" : "not_checked")
      seeds.append(
        Seed(
          address: "\(finding.seed)", advertised: finding.node.map { "\($0.endpoint)" }, name: finding.node?.name,
          product: finding.product?.label,
          cluster: examination.cluster(of: finding).map { $0 + 1 }, result: isStopped ? "this_node" : result))
      for fault in finding.faults where !isStopped && !isMissed {
        // Each seed has an address or servers of its own, but the remedy is the same.
        let key: String = fault.kind == .wrongAddress || fault.isSecondCluster ? fault.kind.rawValue : fault.message
        shared.add(Problem(kind: fault.kind.rawValue, message: fault.message), as: key, of: "\(finding.seed)")
      }
    }
    problems += shared.all
    let unchecked: [String] = examination.findings.filter { !$0.isComplete }.map { "\($0.seed)" }
    if !unchecked.isEmpty {
      let message: String =
        "not checked within \(GoDuration.format(SeedExaminer.timeLimit)); check fewer seeds at a time"
      problems.append(Problem(kind: "not_checked", message: message, affected: unchecked))
    }
  }

  /// Adds the results of connections to the seeds of a stub.
  mutating func add(_ outcomes: [SeedOutcome]) {
    var shared = SharedProblems()
    for outcome in outcomes {
      let fault: SeedFault.Kind? =
        switch outcome.result {
        case .joined, .notNeeded, .thisNode: nil
        case .refused: .refused
        case .timedOut: .timedOut
        case .otherCluster, .failed: .unreachable
        }
      let address: String = "\(outcome.seed.endpoint)"
      seeds.append(
        Seed(address: address, result: fault?.rawValue ?? (outcome.result == .thisNode ? "this_node" : "ok")))
      guard let fault else { continue }
      let message: String = outcome.result.explanation
      shared.add(Problem(kind: fault.rawValue, message: message), as: message, of: address)
    }
    problems += shared.all
  }

  private mutating func add(_ views: [ClusterView]) {
    clusters = views.map { view in
      Cluster(members: view.live.keys.sorted(), servers: view.servers.values.joined().map(\.name).sorted())
    }
    guard views.count > 1 else { return }
    let isSelfElected: Bool = Dictionary(grouping: views.flatMap(\.servers.keys), by: \.self).contains { group, all in
      all.count > 1 && views.contains { $0.hasLoneLeader(group) }
    }
    let remedy: String =
      isSelfElected
      ? JoinObstacle.selfElectionRemedy
      : "correct the entries, or if they should be one cluster, run doctor on a node of each"
    problems.append(
      Problem(kind: "several_clusters", message: "\(views.count) clusters are among the seeds; \(remedy)"))
    let names: [String: [JoinMembership.Member]] = Dictionary(grouping: views.flatMap(\.live.values), by: \.name)
    if let (name, twins) = names.filter({ $0.value.count > 1 }).min(by: { $0.key < $1.key }) {
      let conflict: JoinMembership.Problem = .nameConflict(name, at: twins[0].endpoint, and: twins[1].endpoint)
      problems.append(Problem(kind: conflict.kind.rawValue, message: conflict.message))
    }
  }
}

/// Problems in the order of their first appearance, each with everything that has it.
private struct SharedProblems {
  private(set) var all: [Diagnosis.Problem] = []
  private var indices: [String: Int] = [:]

  mutating func add(_ problem: Diagnosis.Problem, as key: String, of affected: String) {
    let index: Int = indices[key] ?? all.count
    indices[key] = index
    if index == all.count { all.append(problem) }
    all[index].affected.append(affected)
  }
}

extension Product {
  /// The name in the results.
  var label: String {
    switch self {
    case .dkron, .consulLAN, .nomad: name ?? ""
    case .consulWAN: "Consul WAN"
    case .serf: "Serf"
    case .memberlist: "memberlist"
    }
  }
}
