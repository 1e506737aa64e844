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

  /// Finds the address that this node or the sidecar's program advertises, and checks it.
  mutating func checkAddress(
    _ configuration: AgentConfiguration, _ examiner: SeedExaminer, entries: [JoinEntry], seeds: [Seed]
  ) async -> LocalNode {
    let interfaces: [NetworkInterface] = await BlockingExecutor.run { NetworkInterface.all() }
    var local = LocalNode(interfaces: interfaces.flatMap(\.assignedAddresses).map(\.ip))
    let remote: Seed? = seeds.first { !$0.address.isOnMachine(with: local.interfaces) }
    if let (member, product) = examiner.programNode {
      diagnosis.node = Diagnosis.Node(name: member.name, address: "\(member.endpoint)", product: product.label)
      if member.address.isLoopback, remote != nil {
        report(
          "address",
          "the program advertises \(member.endpoint), which only this machine can reach; give it an address that other "
            + "members can reach")
      }
      warnIfForeign(member.address, local)
    }
    guard [.gossip, .stub].contains(configuration[Settings.membership]) else { return local }
    do {
      let known = seeds.isEmpty ? KnownSeeds(entries) : KnownSeeds(literals: seeds.map(\.address))
      let addresses = try await NodeAddresses(resolving: AddressSettings(configuration), on: interfaces, seeds: known)
      local.own = (configuration[Settings.nodeName], addresses)
      diagnosis.node = Diagnosis.Node(name: configuration[Settings.nodeName], address: "\(addresses.advertised)")
      if let remote, let error = addresses.loopbackError(for: remote.endpoint, from: "found through the entries") {
        report("address", error)
      }
      if addresses.boundAddress.isUnspecified || addresses.boundAddress.isOnMachine(with: local.interfaces) {
        warnIfForeign(addresses.advertisedAddress, local)
      } else {
        report("address", "bind-addr: this machine does not have the address \(addresses.boundAddress); correct it")
      }
    } catch {
      report("address", "\(error)" + (error == .noAddress ? "; connect it to a network, or set bind-addr" : ""))
    }
    return local
  }

  private mutating func warnIfForeign(_ address: IPAddress, _ local: LocalNode) {
    if address.isOnMachine(with: local.interfaces) { return }
    diagnosis.warnings.append(
      "this machine does not have the advertised address \(address); correct it, unless a NAT forwards TCP and UDP from "
        + "there")
  }

  /// Warns if the gossip port is in use, and no agent runs with this `data-dir`.
  mutating func checkPort(of local: LocalNode, dataDirectory: String) async {
    guard let addresses = local.own?.addresses, diagnosis.membership == MembershipChoice.gossip.rawValue else { return }
    let bound: IPAddress = addresses.boundAddress
    let isTaken: Bool = await BlockingExecutor.run {
      access(LocalAgent.socketPath(in: dataDirectory), F_OK) != 0
        && ListeningSockets.addresses(port: addresses.boundPort).contains {
          $0 == bound || $0.isUnspecified || bound.isUnspecified
        }
    }
    guard isTaken else { return }
    diagnosis.warnings.append(
      "a program already listens at \(addresses.bound); unless it is this agent, change bind-addr, or join that program "
        + "with --membership sidecar")
  }

  /// Reports another member that has the name of this node.
  mutating func checkName(of local: LocalNode, in clusters: [ClusterView]) {
    guard let name = local.own?.name,
      let other = clusters.compactMap({ $0.live[name] }).first(where: { !local.isAt($0.endpoint) })
    else { return }
    report(
      "name_conflict",
      "name '\(name)' is in use by a live member at \(other.endpoint); give this node another node-name")
  }
}
