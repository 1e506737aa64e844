internal import AgentConfiguration
internal import JoinDiscovery
internal import JoinMembership
internal import JoinPrimitives
internal import PeerGossip
internal import RetryJoin

extension DoctorReport {
  /// Adds the lookup result of each entry, with findings for warnings, failures and empty results.
  mutating func add(_ lookups: [(entry: JoinEntry, report: EntryReport)]) {
    for (entry, report) in lookups {
      var isAddress: Bool = false
      if case .host(let host) = entry.kind, case .address = host.host { isAddress = true }
      entries.append(
        Entry(
          entry: report.entry, result: report.error == nil ? report.summary : "\(report.found) found, lookup failed",
          found: report.found, skipped: Dictionary(report.skipped.map { ($0.reason, $0.count) }, uniquingKeysWith: +),
          isAddress: isAddress))
      alternatives += report.alternatives
      if !report.warnings.isEmpty {
        let details = report.warnings.map { Finding.Detail(report.entry, cause: $0) }
        findings.append(Finding(.lookupWarning, "a lookup has a warning", details: details, severity: .note))
      }
      let subjects: [Finding.Subject] = [.entry(report.entry)]
      if let error = report.error {
        let explanation = ConfigurationProblem(fileName: report.entry)?.explanation ?? error.explanation
        let detail = Finding.Detail(report.entry, explanation, about: subjects)
        findings.append(.failedLookups([detail]))
        if case .query = entry.kind, ![.throttled, .serverFault].contains(error.code) { hasFailedQuery = true }
      } else if let emptiness = report.emptiness {
        let detail = Finding.Detail(report.entry, emptiness, about: subjects)
        findings.append(Finding(.nothingFound, "an entry finds no address", details: [detail], subject: .entries))
      }
    }
  }

  /// Adds the results of the seeds and their clusters.
  ///
  /// - Parameters:
  ///   - listed: the seeds that are written directly in the entries, rather than found by a lookup.
  ///   - missed: the seeds that point to an address of this machine at which this node does not listen. A problem has
  ///     already been reported for them.
  ///   - isThisNode: returns whether a seed is this node. A refused connection to this node is not a problem, because
  ///     the node does not have to be running.
  mutating func add(
    _ examination: Examination, listed: Set<HostPort>, missed: [HostPort] = [], isThisNode: (HostPort) -> Bool
  ) {
    // Add the findings about clusters first, because the output omits the later problems if there are many.
    addClusters(of: examination)
    let hasWorkingSeed = examination.seeds.contains {
      $0.isComplete && $0.faults.isEmpty && ($0.node == nil || $0.node?.name != node?.name)
    }
    let former = Dictionary(examination.clusters.flatMap(\.gone.values).map { ($0.endpoint, $0) }) { first, _ in first }
    var faults: [(seed: Examination.SeedResult, fault: SeedFault)] = []
    for seed in examination.seeds {
      let isMissed: Bool = missed.contains(seed.address)
      let isStopped: Bool = seed.faults.first?.kind == .refused && !isMissed && isThisNode(seed.address)
      let result: String = seed.faults.first?.kind.rawValue ?? (seed.isComplete ? "ok" : "not_checked")
      seeds.append(
        Seed(
          address: "\(seed.address)", advertised: seed.node.map { "\($0.endpoint)" }, name: seed.node?.name,
          product: seed.product?.label,
          cluster: examination.cluster(of: seed).map { $0 + 1 }, result: isStopped ? "this_node" : result))
      if !isStopped, !isMissed { faults += (seed.faults + (seed.isComplete ? [] : [.notChecked])).map { (seed, $0) } }
    }
    if seeds.allSatisfy({ $0.result == "this_node" || $0.name != nil && $0.name == node?.name }) { noteOnlyThisNode() }
    let trouble = hasWorkingSeed ? nil : Alternative.Trouble(faults.map(\.fault))
    for (index, group) in faults.grouped(by: \.fault.kind).enumerated() {
      var remedy: String? = index == 0 ? trouble.map { alternatives.advice(for: $0) } : nil
      if hasWorkingSeed, group[0].fault.isDown {
        remedy = Self.retirement(of: group.map(\.seed.address), listed, former)
      }
      for (seed, fault) in group {
        let member = seed.node ?? former[seed.address]
        let aliases: [Finding.Subject] = member.map { [.node($0.endpoint), .member($0.name)] } ?? []
        var finding = fault.finding(of: "\(seed.address)", about: [.node(seed.address)] + aliases)
        finding.remedy = remedy == "" ? nil : remedy
        // If no seed works, the firewall that blocks UDP also explains why members cannot reach this node.
        if !hasWorkingSeed, fault.kind == .udpBlocked { finding.explains = [.ownAddress] }
        findings.append(finding)
      }
    }
  }

  /// Adds a note if defaults may be why the seeds, if there are any, are only this node.
  private mutating func noteOnlyThisNode() {
    let advice: String = alternatives.advice(for: .noOtherNode)
    guard !seeds.isEmpty, !advice.isEmpty else { return }
    let remedy = "\(Finding.firstNodeHint); \(advice)"
    findings.append(Finding(.alone, Finding.onlyThisNode, remedy: remedy, severity: .note, subject: .entries))
  }

  /// Returns advice on how to permanently remove seeds that are down while the rest of their cluster works. Returns nil
  /// if none of the seeds is written in the entries or listed as a failed member.
  private static func retirement(
    of seeds: [HostPort], _ listed: Set<HostPort>, _ former: [HostPort: JoinMembership.Member]
  ) -> String? {
    let failed = seeds.lazy.compactMap { former[$0] }.first { $0.status == .failed }
    let steps = [
      seeds.contains(where: listed.contains) ? "remove it from the entries" : nil,
      failed.map { "run \(SuggestedCommand.forceLeave($0.name))" },
    ].compactMap(\.self)
    return steps.isEmpty
      ? nil : "if \(failed?.name ?? "that machine") is gone for good, \(steps.joined(separator: ", and "))"
  }
}

extension Product {
  /// The name of the product as it appears in reports.
  var label: String {
    switch self {
    case .dkron, .consulLAN, .nomad: name ?? ""
    case .consulWAN: "Consul WAN"
    case .serf: "Serf"
    case .memberlist: "memberlist"
    }
  }
}
