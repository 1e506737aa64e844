internal import AgentConfiguration
internal import Glibc
internal import JoinDiscovery
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import PeerDiscovery
internal import PeerGossip

extension Doctor {
  /// The name and the addresses that distinguish this node from other nodes.
  struct LocalNode {
    /// The addresses of this machine.
    let interfaces: [IPAddress]
    let hostName: String = Environment.process.hostName
    /// The agent's node name and addresses; nil unless the agent itself is a cluster member (a sidecar is not).
    var own: (name: String, addresses: NodeAddresses)?

    /// Returns whether a seed stands for this agent, which need not be running.
    func isMeant(by seed: Seed) -> Bool {
      guard let addresses = own?.addresses else { return false }
      return LocalAddresses(bound: addresses.bound, advertised: addresses.advertised, interfaces: interfaces)
        .isMeant(by: seed, hostName: hostName)
    }
  }

  /// Returns the agent's view of its cluster; nil unless `membership` is `gossip`. If no agent answers, the view
  /// contains only this node, as it would right after a start.
  func ownView(_ configuration: AgentConfiguration) async -> ClusterView? {
    guard configuration[Settings.membership] == .gossip else { return nil }
    let name: String = configuration[Settings.nodeName]
    let members: [Member]? = await agent?.memberList()
    return ClusterView(
      members ?? [Member(name: name, address: .loopbackV4, port: 0, tags: configuration.tags)], of: name)
  }

  /// Adds a finding if a sidecar has no usable network interface and also cannot read the program that it runs beside.
  /// The finding is listed first, because the missing network causes the other failures.
  mutating func checkNetwork(
    _ configuration: AgentConfiguration, _ examiner: SeedExaminer, seeds: [Seed], lookups: [EntryReport]
  ) async {
    let needsInterface: Bool = seeds.isEmpty || seeds.contains { !$0.address.isLoopback }
    guard configuration.isSidecar, examiner.programNode == nil, needsInterface,
      await NetworkLoss.Event.current(for: configuration) == .nothingFound
    else { return }
    var finding = Finding(.noNetwork, NetworkLoss.explanation)
    // The missing network explains only failed cloud and DNS lookups. An entry that reads a local file or runs a
    // command fails for a different reason.
    let remote = lookups.filter { $0.listsMachines || $0.error?.provider == "dns" }
    finding.explains = [.program] + seeds.map { .node($0.endpoint) } + remote.map { .entry($0.entry) }
    report.findings.insert(finding, at: 0)
  }

  /// If the sidecar cannot read the program that it runs beside, marks that finding as the cause of related seed
  /// failures.
  ///
  /// A seed's failure is related if the seed is the program itself, or if the seed fails because of the same wrong key
  /// or port in the sidecar's settings.
  mutating func blameProgram(
    for examination: Examination, failing error: MembershipError?, on local: LocalNode, port: UInt16
  ) {
    guard let index = report.findings.firstIndex(where: { $0.kind == .program }) else { return }
    let alike = examination.seeds.filter { seed in
      let fault = seed.faults.first?.kind
      return error?.code == .denied && fault == .otherKey
        || error?.code == .protocolViolation && fault == .noGossip && seed.address.port == port
    }
    let own = local.interfaces.map { HostPort($0, port: port) }
    report.findings[index].explains += (own + alike.map(\.address)).map(Finding.Subject.node)
  }

  /// Determines the advertised address of this node, and reports any problems with it. For a sidecar, this is the
  /// address of the program that the sidecar runs beside.
  mutating func checkAddress(
    _ configuration: AgentConfiguration, _ examiner: SeedExaminer, entries: [JoinEntry], seeds: [Seed],
    results: [Examination.SeedResult]
  ) async -> LocalNode {
    let interfaces: [NetworkInterface] = await BlockingExecutor.run { NetworkInterface.all() }
    var local = LocalNode(interfaces: interfaces.flatMap(\.assignedAddresses).map(\.ip))
    let remote: Seed? = seeds.first { !$0.address.isOnMachine(with: local.interfaces) }
    if let (member, product) = examiner.programNode {
      report.node = DoctorReport.Node(name: member.name, address: "\(member.endpoint)", product: product.label)
      if member.address.isLoopback, remote != nil {
        report.fail(
          .address,
          "\(product.subject) advertises \(member.endpoint), which only this machine can reach",
          remedy: "give it an address that other members can reach", about: [.ownAddress])
      }
      if let address = examiner.programAddress, !Self.isOnThisMachine(address, interfaces) {
        var finding = Finding(
          .program, "the sidecar looks after \(product.label) \(member.name) on another machine, at \(address)",
          remedy: "the address is from \(configuration.origin(of: Settings.sidecarAddress.key)); give it that of this "
            + "machine, or only the port, such as :\(member.port)", about: [.program])
        finding.explains = [.foreignAddress]
        report.findings.append(finding)
      } else {
        checkOwner(of: member.endpoint, named: member.name, examiner, local, results)
      }
      // Skip this test inside a running agent. The agent runs the same test itself, and also knows whether members
      // reach the advertised port through port forwarding.
      if agentFacts == nil, let finding = await examiner.wrongPort() { report.findings.append(finding) }
    }
    guard [.gossip, .stub].contains(configuration[Settings.membership]) else { return local }
    let allowsPublic = examiner.isEncrypted || configuration[Settings.membership] == .stub
    do {
      let addresses: NodeAddresses =
        if let addresses = self.addresses { addresses } else {
          try await Self.chooseAddresses(
            configuration, allowsPublic: allowsPublic, on: interfaces, entries: entries, seeds: seeds, results: results)
        }
      if let warning = addresses.publicAddressWarning {
        report.findings.append(Finding(.address, warning, severity: .note))
      }
      // A running agent reports this itself.
      if self.addresses == nil, let problem = addresses.publicAddressProblem {
        report.findings.append(Finding(.address, problem, about: [.ownAddress]))
      }
      local.own = (configuration[Settings.nodeName], addresses)
      report.node = DoctorReport.Node(
        name: configuration[Settings.nodeName], address: "\(addresses.advertised)", isRunning: self.addresses != nil)
      if let remote, let error = addresses.loopbackError(for: remote.endpoint, from: "found through the entries") {
        report.findings.append(Finding(.address, error, about: [.ownAddress]))
      }
      if addresses.boundAddress.isUnspecified || addresses.boundAddress.isOnMachine(with: local.interfaces) {
        checkOwner(of: addresses.advertised, named: configuration[Settings.nodeName], examiner, local, results)
      } else if self.addresses == nil {
        // Report this only for an address that is not in use yet. A running agent reports the loss of its address
        // itself.
        report.fail(
          .address, "bind-addr: this machine does not have the address \(addresses.boundAddress)", remedy: "correct it")
      }
    } catch {
      let remedy = error == .noAddress ? "connect it to a network, or set bind-addr" : error.remedy ?? ""
      report.fail(.address, error.cause, remedy: remedy, about: [.ownAddress])
    }
    return local
  }

  /// Returns whether an address belongs to this machine, or to a container on a bridge such as Docker's.
  private static func isOnThisMachine(_ endpoint: HostPort, _ interfaces: [NetworkInterface]) -> Bool {
    guard case .address(let address) = endpoint.host else { return false }
    let bridges: [NetworkInterface] = interfaces.filter { $0.isBridge && $0.defaultRouteFamilies.isEmpty }
    return address.isOnMachine(with: interfaces.flatMap(\.assignedAddresses).map(\.ip))
      || bridges.flatMap(\.assignedAddresses).contains {
        Subnet("\($0.ip)/\($0.prefixLength)")?.contains(address) == true
      }
  }

  /// Returns the bind address and the advertised address that the agent would choose if it started now.
  private static func chooseAddresses(
    _ configuration: AgentConfiguration, allowsPublic: Bool, on interfaces: [NetworkInterface], entries: [JoinEntry],
    seeds: [Seed], results: [Examination.SeedResult]
  ) async throws(NodeAddressError) -> NodeAddresses {
    let known = seeds.isEmpty ? KnownSeeds(entries) : KnownSeeds(literals: seeds.map(\.address))
    // An open port may belong to this agent. So an address counts as taken only if the seed there has not answered with
    // this node's name.
    let others: [HostPort] = results.filter { $0.node?.name != configuration[Settings.nodeName] }.map(\.address)
    let settings = AddressSettings(configuration, allowsPublic: allowsPublic)
    return try await NodeAddresses(resolving: settings, on: interfaces, seeds: known) {
      others.contains(HostPort($0, port: $1)) && SourceAddress.isInUse($0, port: $1)
    }
  }

  /// Adds a finding if the advertised address does not belong to this machine. The finding is a problem if another node
  /// answers at that address. Otherwise it is a note that a NAT is required.
  private mutating func checkOwner(
    of endpoint: HostPort, named name: String, _ examiner: SeedExaminer, _ local: LocalNode,
    _ results: [Examination.SeedResult]
  ) {
    guard case .address(let address) = endpoint.host, !address.isOnMachine(with: local.interfaces) else { return }
    if let owner = results.first(where: { $0.address == endpoint })?.node, owner.name != name {
      report.findings.append(.addressInUse(endpoint, by: owner.name, advertiser: examiner.subject))
    } else {
      report.findings.append(.foreignAddress(address))
    }
  }

  /// Checks the addresses at which this node listens for gossip, or would listen after a start.
  ///
  /// Returns the seeds that point to this machine, but to an address at which the node does not listen.
  mutating func checkPort(of local: LocalNode, _ examiner: SeedExaminer, seeds: [Seed]) async -> [HostPort] {
    let own: NodeAddresses? = report.membership == MembershipChoice.gossip.rawValue ? local.own?.addresses : nil
    guard let advertised = own?.advertised ?? examiner.programNode?.0.endpoint,
      let port = own?.boundPort ?? advertised.port
    else { return [] }
    let (open, hasAgent, interfaces) = await BlockingExecutor.run { [dataDirectory] in
      (
        ListeningSockets.addresses(port: port), access(LocalAgent.socketPath(in: dataDirectory), F_OK) == 0,
        NetworkInterface.all()
      )
    }
    var listeners: Set<IPAddress> = open
    // Assume the chosen bind address only if no agent is listening yet. A running agent keeps its current address, even
    // if it would choose a different one now.
    if let bound = own?.boundAddress, !hasAgent || open.isEmpty {
      listeners.insert(bound)
      if open.contains(where: { $0 == bound || $0.isUnspecified || bound.isUnspecified }) {
        report.note(
          .address,
          "a program already listens at \(HostPort(bound, port: port))",
          remedy: "unless it is this agent, change bind-addr, or join that program with --membership sidecar")
      }
    }
    let missed = MissedSeeds(among: seeds, port: port, advertised: advertised, interfaces: interfaces) { listeners }
    guard let missed else { return [] }
    // If a problem with the address is already reported, do not report a second problem for the same wrong setting.
    if report.findings.contains(where: { $0.kind == .address && $0.severity == .problem }) { return missed.endpoints }
    let explanation = missed.explanation(program: own == nil ? examiner.subject : nil)
    report.findings.append(Finding(.notListening, explanation, about: [.ownAddress]))
    return missed.endpoints
  }

  /// Adds a finding if another live member has the same name as this node.
  mutating func checkName(of local: LocalNode, in clusters: [ClusterView]) {
    guard let name = local.own?.name,
      let other = clusters.compactMap({ $0.live[name] }).first(where: {
        !local.isMeant(by: Seed($0.address, port: $0.port, name: local.hostName)) && $0.endpoint != agentEndpoint
      })
    else { return }
    var finding = Finding(
      .nameConflict, "name '\(name)' is in use by a live member at \(other.endpoint)",
      remedy: "give this node another node-name, and restart it", about: [.sharedName(name)])
    finding.explains = [.ownName]
    report.findings.append(finding)
  }
}
