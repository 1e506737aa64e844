import JoinDrivers
public import JoinMembership
public import JoinPrimitives
package import LocalSystem
public import Logging
import Synchronization

/// A membership driver that makes this process a gossip node.
///
/// It uses the protocols of Serf and memberlist, so it can share a cluster with Serf, Dkron and `dkron` agents.
/// Pass it to a `ClusterNode`, which runs it and makes it leave:
///
/// ```swift
/// let gossip = try await GossipDriver(configuration: .init(tags: ["role": "web"]), logger: logger)
/// let node = try await ClusterNode(joining: ["peers.internal"], driver: gossip, discovery: discovery)
/// ```
///
/// Without a ``Configuration/bindAddress``, the driver chooses the address from which this machine reaches the seeds.
/// The first node uses the address at which the entries find its machine. Until the driver knows a seed, it prefers the
/// interface of the default route to Docker bridges and VPNs. If the machine loses the address, it moves to another.
/// Without a ``Configuration/encryptionKey``, it never chooses a public address.
public final class GossipDriver: MembershipDriver {
  /// The node, for the requests that only the agent makes.
  package let node: GossipMembership
  /// Knows the addresses, and changes them.
  package let monitor: AddressMonitor
  /// Whether the capability `prepare` shows the seeds to the monitor.
  private let seesLookups: Atomic<Bool> = Atomic(false)

  /// Creates a driver, and chooses its address. The port is bound when the driver runs.
  ///
  /// If this machine has no network yet, this waits for up to 5 s. The driver then starts on the loopback interface,
  /// and moves when an address appears. It waits for up to a minute for a host name in the configuration, and for a
  /// private address if it has no key and this machine has only public ones.
  ///
  /// - Parameters:
  ///   - configuration: The name, addresses and secrets of this node.
  ///   - logger: Receives the changes of members, and warnings about the network.
  /// - Throws: `MembershipError` if the configuration is invalid or no address is found, or `CancellationError`.
  public convenience init(configuration: Configuration = Configuration(), logger: Logger) async throws {
    try configuration.validate()
    do {
      try await self.init(configuration, seeds: KnownSeeds(literals: []), logger: logger)
    } catch let error as NodeAddressError {
      throw MembershipError(
        error.isTemporary ? .unavailable : .configuration, "cannot choose an address: \(error.cause)",
        remedy: error.remedy ?? "check bindAddress, advertiseAddress and the network of this machine")
    }
  }

  /// Creates a driver from a valid configuration, at an address that reaches the seeds. Throws `NodeAddressError`.
  package init(_ configuration: Configuration, seeds: KnownSeeds, logger: Logger) async throws {
    let settings = AddressSettings(
      bind: configuration.bindAddress, advertise: configuration.advertiseAddress,
      allowsPublic: await configuration.hasKey)
    let addresses: NodeAddresses = try await NodeAddresses.wait(for: settings, seeds: seeds, logger: logger)
    let dialer = SeedDialer(connectTimeout: configuration.profile.connectTimeout)
    node = GossipMembership(configuration.node(at: addresses), dialer: dialer, logger: logger)
    monitor = AddressMonitor(addresses, settings: settings, seeds: seeds, node: node, logger: logger)
  }

  /// Binds the port, and gossips until the task is cancelled. `ClusterNode` calls this method.
  ///
  /// - Throws: `MembershipError` if the port cannot be bound.
  public func run() async throws {
    try await withThrowingDiscardingTaskGroup { [node, monitor] group in
      group.addTask { try await node.run() }
      group.addTask { await monitor.run() }
    }
  }

  /// This node, with the address that other members use; nil before the driver runs.
  public var localMember: Member? { node.localMember }

  /// Returns all known members, including this node, sorted by name.
  public func members() -> [Member] { node.members() }

  /// Whether another member has shown that it can reach this node.
  public var isAccepted: Bool { node.isAccepted }

  /// The events of the driver, which only `ClusterNode` reads. Use its `memberUpdates` instead.
  public var events: AsyncStream<MembershipEvent> { node.events }

  /// The optional abilities of the driver. A driver that wraps this one returns them as its own.
  public var capabilities: DriverCapabilities {
    var capabilities: DriverCapabilities = node.capabilities
    capabilities.localAddresses = { [monitor] in
      let chosen: NodeAddresses = monitor.addresses
      return LocalAddresses(bound: chosen.bound, advertised: chosen.advertised, interfaces: chosen.interfaceAddresses)
    }
    capabilities.prepare = { [self] seeds, entry in
      seesLookups.store(true, ordering: .sequentiallyConsistent)
      await monitor.add(seeds, from: entry)
    }
    capabilities.forget = monitor.forget
    return capabilities
  }

  /// Dials many seeds at the same time, and joins through a few of those that answer.
  public func join(_ seeds: AsyncStream<[Seed]>) -> AsyncStream<SeedOutcome> { join(seeds, in: JoinContext()) }

  /// Joins with what a `ClusterNode` knows about the seeds. A driver that wraps this one calls this method.
  public func join(_ seeds: AsyncStream<[Seed]>, in context: JoinContext) -> AsyncStream<SeedOutcome> {
    if seesLookups.load(ordering: .sequentiallyConsistent) { return node.join(seeds, in: context) }
    // A driver that wraps this one may not pass its capabilities on.
    return node.join(
      AsyncStream { [monitor] in
        guard let page = await seeds.first(where: { _ in true }) else { return nil }
        await monitor.add(page.filter { context.terms($0).source == .entry }, from: "found through the entries")
        return page
      }, in: context)
  }

  /// Replaces the tags of this node, and tells the other members.
  ///
  /// - Throws: `MembershipError` if the encoded tags have more than 512 bytes.
  public func setTags(_ tags: [String: String]) async throws {
    try await node.setTags(tags)
  }

  /// Tells the other members that this node leaves. `ClusterNode` calls this method.
  public func leave() async {
    await node.leave()
  }

  /// Marks a failed member as left on all members, so that they stop trying to reach it.
  ///
  /// - Parameters:
  ///   - name: The name of the member.
  ///   - prune: Whether the members also remove it from their lists.
  /// - Throws: `MembershipError` if there is no such member, or if it has neither failed nor left.
  public func forceLeave(_ name: String, prune: Bool) async throws {
    try await node.forceLeave(name, prune: prune)
  }
}

extension GossipMembership: MovableNode {
  package var peerAddresses: [IPAddress] {
    let name: String? = localMember?.name
    return members().filter { $0.name != name }.map(\.address)
  }
}
