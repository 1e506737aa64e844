internal import JoinDiscovery
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import SidecarMembership

extension DoctorReport {
  /// Adds the results of the lookups.
  mutating func add(_ lookups: [(entry: JoinEntry, report: EntryReport)]) {
    for (entry, report) in lookups {
      var isAddress: Bool = false
      if case .host(let host) = entry.kind, case .address = host.host { isAddress = true }
      entries.append(
        Entry(
          entry: report.entry, result: report.error == nil ? report.summary : "\(report.found) found, lookup failed",
          found: report.found, skipped: Dictionary(report.skipped.map { ($0.reason, $0.count) }, uniquingKeysWith: +),
          isAddress: isAddress))
      for warning in report.warnings { note(.lookupWarning, "\(report.entry): \(warning)") }
      if let error = report.error {
        findings.append(.failedLookups([Finding.Detail(report.entry, cause: error.message, remedy: error.remedy)]))
        if case .query = entry.kind, ![.throttled, .serverFault].contains(error.code) { hasFailedQuery = true }
      } else if report.found == 0 {
        // Without an explanation, the reasons for the skipped machines are all that is known.
        let detail = Finding.Detail(
          report.entry, cause: report.listsMachines ? "nothing found, not even this machine" : "nothing found",
          remedy: report.explanation)
        findings.append(Finding(.nothingFound, "an entry finds no address", details: [detail]))
      }
    }
  }

  /// Adds the results of the seeds and their clusters.
  ///
  /// - Parameters:
  ///   - missed: the seeds on this machine at which this node does not listen. They already have their problem.
  ///   - isThisNode: whether a seed that refuses connections is this node, which does not have to run.
  mutating func add(_ examination: Examination, missed: [HostPort] = [], isThisNode: (HostPort) -> Bool) {
    // With many problems, the output shows only the first ones.
    add(examination.clusters)
    var faults: [(kind: Finding.Kind, detail: Finding.Detail)] = []
    for seed in examination.seeds {
      let isMissed: Bool = missed.contains(seed.address)
      let isStopped: Bool = seed.faults.first?.kind == .refused && !isMissed && isThisNode(seed.address)
      let result: String = seed.faults.first?.kind.rawValue ?? (seed.isComplete ? "ok" : "not_checked")
      seeds.append(
        Seed(
          address: "\(seed.address)", advertised: seed.node.map { "\($0.endpoint)" }, name: seed.node?.name,
          product: seed.product?.label,
          cluster: examination.cluster(of: seed).map { $0 + 1 }, result: isStopped ? "this_node" : result))
      if isStopped || isMissed { continue }
      faults += seed.faults.map { ($0.kind, Finding.Detail("\(seed.address)", explanation: $0.message)) }
    }
    let lateness = "not checked within \(GoDuration.format(SeedExaminer.timeLimit)); check fewer seeds at a time"
    faults += examination.seeds.filter { !$0.isComplete }.map {
      (.notChecked, Finding.Detail("\($0.address)", explanation: lateness))
    }
    add(faults, of: "seed")
  }

  /// Adds the results of connections to the seeds of a stub.
  mutating func add(_ outcomes: [SeedOutcome]) {
    var faults: [(kind: Finding.Kind, detail: Finding.Detail)] = []
    for outcome in outcomes {
      let kind: Finding.Kind? =
        switch outcome.result {
        case .joined, .notNeeded, .thisNode: nil
        case .refused: .refused
        case .timedOut: .timedOut
        case .otherCluster, .failed: .unreachable
        }
      let address: String = "\(outcome.seed.endpoint)"
      seeds.append(Seed(address: address, result: kind?.rawValue ?? (outcome.result == .thisNode ? "this_node" : "ok")))
      if let kind { faults.append((kind, outcome.result.detail(about: address))) }
    }
    add(faults, of: "seed")
  }

  /// Adds a problem for each kind among the faults of some seeds or members.
  mutating func add(_ faults: [(kind: Finding.Kind, detail: Finding.Detail)], of noun: String) {
    let groups = Dictionary(grouping: faults.indices) { faults[$0].kind }.sorted { $0.value[0] < $1.value[0] }
    for (kind, indices) in groups {
      let details = indices.map { faults[$0].detail }
      let summary = "\(Self.words(for: kind)) \(details.count) \(noun)\(details.count == 1 ? "" : "s")"
      findings.append(kind == .otherCluster ? .otherCluster(details) : Finding(kind, summary, details: details))
    }
  }

  /// Returns the words before the number of seeds or members that have a fault.
  private static func words(for kind: Finding.Kind) -> String {
    switch kind {
    case .refused: "connections are refused by"
    case .timedOut, .memberUnreachable: "there is no answer from"
    case .unreachable: "this machine cannot reach"
    case .noGossip: "there is no gossip answer from"
    case .otherKey: "the key or the label does not fit"
    case .noState: "there is no list of members from"
    case .udpBlocked: "UDP is blocked on the path to"
    case .wrongMTU: "large packets are lost on the path to"
    case .wrongAddress: "this machine cannot reach the advertised address of"
    case .starting: "the start has not finished on"
    case .nameConflict: "a name conflict keeps this node from"
    case .notChecked: "there was no time to test"
    default: "this node would not join"
    }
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
    findings.append(Finding(.severalClusters, "\(views.count) clusters are among the seeds", remedy: remedy))
    let names: [String: [JoinMembership.Member]] = Dictionary(grouping: views.flatMap(\.live.values), by: \.name)
    if let (name, twins) = names.filter({ $0.value.count > 1 }).min(by: { $0.key < $1.key }) {
      findings.append(.nameConflict(name, at: twins[0].endpoint, and: twins[1].endpoint))
    }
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
