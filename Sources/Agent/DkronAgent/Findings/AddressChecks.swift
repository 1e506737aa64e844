internal import AgentConfiguration
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import NodeAddress
internal import PeerDiscovery
internal import RetryJoin
internal import SidecarMembership

/// Compares the address that a running node advertises with those of its entries, its members and its machine.
struct AddressChecks: Sendable {
  /// The time between two questions to the node at the advertised address.
  private static let askInterval: Duration = .seconds(30)

  private var missedSeeds: Finding?
  /// A live member has the advertised address.
  private var twin: Finding?
  /// A seed that is no member has it.
  private var owner: Finding?
  private var nextQuestion: Duration = .zero

  var findings: [Finding] { [missedSeeds, twin, owner].compactMap(\.self) }

  mutating func update(_ view: ClusterView?) async {
    twin = nil
    guard let view, let node = view.node,
      let other = view.live.values.first(where: { $0.name != node.name && $0.endpoint == node.endpoint }),
      await Self.isForeign(node.address)
    else { return }
    twin = .addressInUse(node.endpoint, by: other.name, advertiser: Product(of: node).name ?? "this node")
    // Behind a NAT, a replacement has the address of a member that is not yet listed as failed.
    twin?.delay = .seconds(60)
  }

  mutating func run(on node: ClusterNode, with configuration: AgentConfiguration, at now: Duration) async {
    if node.takeLookupNews() || missedSeeds != nil { missedSeeds = await Self.missedSeeds(of: node) }
    guard node.status.liveMembers == 0, let local = await Self.localMemberAtSeed(of: node, configuration) else {
      owner = nil
      return
    }
    guard now >= nextQuestion else { return }
    nextQuestion = now + Self.askInterval
    owner = await Self.owner(ofAddressOf: local, configuration)
  }

  /// Returns this node if the entries find the address that it advertises, but this machine does not have it.
  ///
  /// The loop does not dial such a seed. That is right behind a NAT, but not if the setting was copied from the seed.
  private static func localMemberAtSeed(of node: ClusterNode, _ configuration: AgentConfiguration) async -> Member? {
    guard [.gossip, .sidecar].contains(configuration[Settings.membership]), let local = await node.driver.localMember,
      await node.foundSeeds().contains(where: { $0.endpoint == local.endpoint })
    else { return nil }
    return await isForeign(local.address) ? local : nil
  }

  private static func owner(ofAddressOf local: Member, _ configuration: AgentConfiguration) async -> Finding? {
    let seed = Seed(local.address, port: local.port)
    guard let examiner = try? await SeedExaminer(configuration, dataDirectory: configuration[Settings.dataDirectory]),
      let examination = try? await examiner.examine([seed], limit: 1, clock: ContinuousClock(), progress: { _ in }),
      let other = examination.seeds.first?.node
    else { return nil }
    // The name may have been copied too, but this node has no members.
    guard other.name != local.name || examination.clusters.contains(where: { $0.live.count > 1 }) else { return nil }
    return .addressInUse(local.endpoint, by: other.name, advertiser: examiner.subject)
  }

  private static func isForeign(_ address: IPAddress) async -> Bool {
    let own = await BlockingExecutor.run { NetworkInterface.all() }.flatMap(\.assignedAddresses).map(\.ip)
    return !own.isEmpty && !address.isOnMachine(with: own)
  }

  /// Returns a finding if the node does not listen where its entries find this machine.
  private static func missedSeeds(of node: ClusterNode) async -> Finding? {
    guard let local = await node.driver.localMember else { return nil }
    let (seeds, addresses) = (await node.foundSeeds(), node.addressMonitor?.addresses)
    if let bound = addresses?.bound, seeds.contains(where: { $0.endpoint == bound }) { return nil }
    let port: UInt16 = addresses?.boundPort ?? local.port
    let missed: MissedSeeds? = await BlockingExecutor.run {
      MissedSeeds(among: seeds, port: port, advertised: local.endpoint, interfaces: NetworkInterface.all()) {
        ListeningSockets.addresses(port: port)
      }
    }
    // Another member on this machine may have stopped.
    guard let missed, let members = try? await node.driver.members(),
      !members.contains(where: { $0.name != local.name && missed.endpoints.contains($0.endpoint) })
    else { return nil }
    let message = missed.message(program: addresses == nil ? Product(of: local).subject : nil)
    return Finding(.notListening, explanation: message, delay: .seconds(5))
  }
}
