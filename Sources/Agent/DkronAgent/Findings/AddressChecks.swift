internal import AgentConfiguration
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import PeerDiscovery
internal import PeerGossip

/// Checks the advertised address of a running node against its seeds, its members and the addresses of this machine.
struct AddressChecks: Sendable {
  /// The minimum time between two checks of which node answers at the advertised address.
  private static let askInterval: Duration = .seconds(30)

  private var missedSeeds: Finding?
  private var isAlone: Bool = false
  /// Whether another live member advertises the same address.
  private var hasTwin: Bool = false
  /// The finding that another node answers at this node's advertised address; nil if no other node was found there.
  private var owner: Finding?
  private var nextQuestion: Duration = .zero

  var findings: [Finding] { [missedSeeds, owner].compactMap(\.self) }

  mutating func update(_ view: ClusterView?) {
    guard let view, let node = view.node else { return }
    let others = view.live.values.lazy.filter { $0.name != node.name }
    isAlone = others.isEmpty
    hasTwin = others.contains { $0.endpoint == node.endpoint }
  }

  mutating func run(on node: ClusterNode, with configuration: AgentConfiguration, at now: Duration) async {
    if node.takeLookupNews() || missedSeeds != nil { missedSeeds = await Self.missedSeeds(of: node) }
    guard isAlone || hasTwin, [.gossip, .sidecar].contains(configuration[Settings.membership]),
      let local = await node.driver.localMember, await mayShareAddress(local, of: node)
    else {
      owner = nil
      return
    }
    guard now >= nextQuestion else { return }
    nextQuestion = now + Self.askInterval
    owner = await Self.owner(ofAddressOf: local, isAlone: isAlone, configuration)
  }

  /// Returns whether this node's advertised address may belong to another node. That is the case if a member or a seed
  /// has the same address, and the address is not on this machine.
  ///
  /// The retry loop assumes that a seed with the advertised address is this node, and never dials it. The assumption is
  /// right behind a NAT. It is wrong if `advertise-addr` was copied from the seed's configuration.
  private func mayShareAddress(_ local: Member, of node: ClusterNode) async -> Bool {
    let isSeed = await node.foundSeeds().contains { $0.endpoint == local.endpoint }
    return hasTwin || isSeed ? await Self.isForeign(local.address) : false
  }

  private static func owner(ofAddressOf local: Member, isAlone: Bool, _ configuration: AgentConfiguration) async
    -> Finding?
  {
    let seed = Seed(local.address, port: local.port)
    let folder = configuration[Settings.dataDirectory]
    guard let examiner = try? await SeedExaminer(configuration, dataDirectory: folder, environment: .init()),
      let examination = try? await examiner.examine([seed], limit: 1, clock: ContinuousClock(), progress: { _ in }),
      let other = examination.seeds.first?.node
    else { return nil }
    // A node that answers with this node's name may still be a different node, since the name may have been copied
    // along with the address. It must be a different node if it has other members while this node is alone.
    let hasOtherMembers = isAlone && examination.clusters.contains { $0.live.count > 1 }
    guard other.name != local.name || hasOtherMembers else { return nil }
    return .addressInUse(local.endpoint, by: other.name, advertiser: examiner.subject)
  }

  private static func isForeign(_ address: IPAddress) async -> Bool {
    let own = await BlockingExecutor.run { NetworkInterface.all() }.flatMap(\.assignedAddresses).map(\.ip)
    return !own.isEmpty && !address.isOnMachine(with: own)
  }

  /// Returns a finding if the entries resolve to an address of this machine at which the node does not listen.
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
    // Report nothing if the address belongs to another member on this machine. That member may simply have stopped.
    guard let missed, let members = try? await node.driver.members(),
      !members.contains(where: { $0.name != local.name && missed.endpoints.contains($0.endpoint) })
    else { return nil }
    let explanation = missed.explanation(program: addresses == nil ? Product(of: local).subject : nil)
    return Finding(.notListening, explanation, delay: .seconds(5), about: [.ownAddress])
  }
}
