internal import AgentAPI
internal import AgentConfiguration
internal import Glibc
internal import JoinDiscovery
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import NodeAddress
internal import PeerDiscovery
internal import SidecarMembership

extension Doctor {
  /// The facts that tell this node from others.
  struct LocalNode {
    /// The addresses of this machine.
    let interfaces: [IPAddress]
    /// Nil unless the agent is a member itself.
    var own: (name: String, addresses: NodeAddresses)?

    /// Returns whether the agent would answer at an address.
    func isAt(_ endpoint: HostPort) -> Bool {
      guard let addresses = own?.addresses, case .address(let address) = endpoint.host else { return false }
      return endpoint == addresses.advertised
        || endpoint.port == addresses.boundPort && address.isOnMachine(with: interfaces)
    }
  }

  /// Returns what an agent that is a member itself knows, or would know after its start.
  func ownView(_ configuration: AgentConfiguration) async -> ClusterView? {
    guard configuration[Settings.membership] == .gossip else { return nil }
    let name: String = configuration[Settings.nodeName]
    let members: [Member]? = await agent?.memberList()
    return ClusterView(
      members ?? [Member(name: name, address: .loopbackV4, port: 0, tags: configuration.tags)], of: name)
  }

  /// Reports a sidecar that has neither an interface nor its program. This comes first, since it causes the rest.
  mutating func checkNetwork(
    _ configuration: AgentConfiguration, _ examiner: SeedExaminer, seeds: [Seed], lookups: [EntryReport]
  ) async {
    let needsInterface: Bool = seeds.isEmpty || seeds.contains { !$0.address.isLoopback }
    guard configuration.isSidecar, examiner.programNode == nil, needsInterface,
      await NetworkLoss.Event.current(for: configuration) == .nothingFound
    else { return }
    var finding = Finding(.noNetwork, NetworkLoss.explanation)
    // A local file or program fails for a reason of its own.
    let remote = lookups.filter { $0.listsMachines || $0.error?.provider == "dns" }
    finding.explains = [.program] + seeds.map { .node($0.endpoint) } + remote.map { .entry($0.entry) }
    report.findings.insert(finding, at: 0)
  }

  /// Makes the finding about a sidecar's program explain the seeds that fail for the same reason. These are the program
  /// itself, and the seeds that get the sidecar's wrong key or port.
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

  /// Finds the address that this node or the sidecar's program advertises, and checks it.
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
      checkOwner(of: member.endpoint, named: member.name, examiner, local, results)
      // A running agent tests this itself, and also knows whether members reach that port through a redirection.
      if agentFacts == nil, let finding = await examiner.wrongPort() { report.findings.append(finding) }
    }
    guard [.gossip, .stub].contains(configuration[Settings.membership]) else { return local }
    do {
      let addresses: NodeAddresses =
        if let addresses = self.addresses { addresses } else {
          try await Self.chooseAddresses(
            configuration, on: interfaces, entries: entries, seeds: seeds, results: results)
        }
      if let warning = addresses.publicAddressWarning(isEncrypted: examiner.isEncrypted) {
        report.findings.append(Finding(.address, warning, severity: .note))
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
        // A running agent had that address, and reports its loss.
        report.fail(
          .address, "bind-addr: this machine does not have the address \(addresses.boundAddress)", remedy: "correct it")
      }
    } catch {
      let remedy = error == .noAddress ? "connect it to a network, or set bind-addr" : error.lookupRemedy ?? ""
      report.fail(.address, error.cause, remedy: remedy, about: [.ownAddress])
    }
    return local
  }

  /// Returns the addresses that the agent would choose at a start.
  private static func chooseAddresses(
    _ configuration: AgentConfiguration, on interfaces: [NetworkInterface], entries: [JoinEntry], seeds: [Seed],
    results: [Examination.SeedResult]
  ) async throws(NodeAddressError) -> NodeAddresses {
    let known = seeds.isEmpty ? KnownSeeds(entries) : KnownSeeds(literals: seeds.map(\.address))
    // The agent itself may already listen, so only the name tells whether an address is taken.
    let others: [HostPort] = results.filter { $0.node?.name != configuration[Settings.nodeName] }.map(\.address)
    return try await NodeAddresses(resolving: AddressSettings(configuration), on: interfaces, seeds: known) {
      others.contains(HostPort($0, port: $1)) && SourceAddress.isInUse($0, port: $1)
    }
  }

  /// Checks who answers at an advertised address that this machine does not have.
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

  /// Checks where the gossip port is open, or would be. Returns the seeds on this machine at which it is not.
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
    // A running agent keeps the address at which members know it, whatever it would choose now.
    if let bound = own?.boundAddress, !hasAgent || open.isEmpty {
      listeners.insert(bound)
      if open.contains(where: { $0 == bound || $0.isUnspecified || bound.isUnspecified }) {
        report.note(
          .address,
          "a program already listens at \(HostPort(bound, port: port))",
          remedy: "unless it is this agent, change bind-addr, or join that program with --membership sidecar")
      }
    }
    // One wrong setting is one problem.
    if report.findings.contains(where: { $0.kind == .address && $0.severity == .problem }) { return [] }
    let missed = MissedSeeds(among: seeds, port: port, advertised: advertised, interfaces: interfaces) { listeners }
    guard let missed else { return [] }
    let explanation = missed.explanation(program: own == nil ? examiner.subject : nil)
    report.findings.append(Finding(.notListening, explanation, about: [.ownAddress]))
    return missed.endpoints
  }

  /// Reports another member that has the name of this node.
  mutating func checkName(of local: LocalNode, in clusters: [ClusterView]) {
    guard let name = local.own?.name,
      let other = clusters.compactMap({ $0.live[name] }).first(where: {
        !local.isAt($0.endpoint) && $0.endpoint != agentEndpoint
      })
    else { return }
    var finding = Finding(
      .nameConflict, "name '\(name)' is in use by a live member at \(other.endpoint)",
      remedy: "give this node another node-name, and restart it", about: [.sharedName(name)])
    finding.explains = [.ownName]
    report.findings.append(finding)
  }
}
