package import JoinPrimitives
package import Logging
internal import Synchronization

/// A node that can change its address while it runs.
package protocol MovableNode: Sendable {
  /// Whether another member has accepted this node at its address.
  var isAccepted: Bool { get }
  /// The addresses of all other known members.
  var peerAddresses: [IPAddress] { get }
  /// Changes the address, or throws and changes nothing. Without `bind`, the sockets stay.
  func changeAddress(bind: IPAddress?, advertise: IPAddress, port: UInt16) async throws
}

/// Keeps this node at an address that other members can reach.
///
/// Until a member has accepted this node, each new seed can change the address before the seed is dialed. After that,
/// the address changes only if this machine loses it, if a template in the settings matches for the first time, or if
/// the host name in `advertise-addr` no longer has it. A node that listens on all addresses can be contacted at any of
/// them, so it also changes an address that reaches none of the first seeds that it finds.
package final class AddressMonitor: Sendable {
  private struct State {
    var addresses: NodeAddresses
    var seeds: KnownSeeds
    var fault: Explanation?
    /// What the last lookup of the name in `advertise-addr` asks for.
    var nameChange: AdvertisedName.Change?
    /// Whether the last check found that the seeds point to a public address that the node may not use.
    var needsPublicAddress: Bool = false
    /// Whether a warning that other members may not reach this node was logged.
    var hasWarned = false
    /// Whether a lookup has found another machine.
    var hasFoundSeeds: Bool = false
    /// The lookups that wait for the next check. A lookup continues when its stream finishes.
    var waitingLookups: [AsyncStream<Never>.Continuation] = []
  }

  /// The time between two checks, unless a new seed causes one earlier.
  private static let interval = Duration.seconds(3)
  /// An address that is missing for a shorter time is not lost. Some network services remove it when they renew it.
  private static let shortestLoss = Duration.seconds(2)

  private let settings: AddressSettings
  private let resolver: SystemResolver = .init()
  private let advertisedName: AdvertisedName?
  private let node: (any MovableNode)?
  private let logger: Logger
  private let state: Mutex<State>
  private let wakeups = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))

  /// Creates a monitor. Without a node, the addresses never change.
  package init(
    _ addresses: NodeAddresses, settings: AddressSettings, seeds: KnownSeeds, node: (any MovableNode)?, logger: Logger
  ) {
    self.settings = settings
    advertisedName = AdvertisedName(in: settings, resolver: resolver, clock: ContinuousClock())
    self.node = node
    self.logger = logger
    state = Mutex(State(addresses: addresses, seeds: seeds))
  }

  /// The addresses in use.
  package var addresses: NodeAddresses { state.withLock { $0.addresses } }

  /// The reason why other members cannot reach this node; nil if no problem is known.
  package var fault: Explanation? { state.withLock { $0.fault } }

  /// What to correct if the advertised address is wrong, for the remedy of a problem.
  package var advertisedSource: String {
    if let advertisedName { return "advertise-addr or the address of \(advertisedName.name) in DNS" }
    // A node that listens at the wrong interface is not reached at any other address that it advertises.
    let isBoundToOne: Bool = settings.bind != nil && !addresses.boundAddress.isUnspecified
    return isBoundToOne ? "bind-addr or advertise-addr" : "advertise-addr"
  }

  /// Replaces the known seeds after a reload of the configuration.
  package func replaceSeeds(with seeds: KnownSeeds) {
    state.withLock { $0.seeds = seeds }
    wakeups.continuation.yield()
  }

  /// Adds the seeds that an entry has found. If they may change the address, waits until it has been checked.
  @Sendable package func add(_ seeds: [Seed], from entry: String) async {
    let addresses = addresses
    if let error = seeds.lazy.compactMap({ addresses.loopbackError(for: $0.endpoint, from: entry) }).first {
      if state.withLock({ !exchange(&$0.hasWarned, with: true) }) { logger.warning("\(error)") }
    }
    guard let node else { return }
    let isFirstJoin = node.peerAddresses.isEmpty
    let areRemote = seeds.contains { !$0.address.isOnMachine(with: addresses.interfaceAddresses) }
    let (check, continuation) = AsyncStream.makeStream(of: Never.self)
    let needsCheck = state.withLock { state in
      state.seeds.add(seeds.map(\.address), own: addresses.interfaceAddresses)
      let areFirstSeeds = areRemote && !exchange(&state.hasFoundSeeds, with: true)
      guard isFirstJoin || addresses.boundAddress.isUnspecified && areFirstSeeds else { return false }
      state.waitingLookups.append(continuation)
      return true
    }
    guard needsCheck else { return }
    if case .terminated = wakeups.continuation.yield() { finish(takeWaitingLookups()) }
    for await _ in check {}
  }

  /// Removes addresses that no entry finds any more.
  @Sendable package func forget(_ addresses: Set<IPAddress>) {
    state.withLock { $0.seeds.remove(addresses) }
    wakeups.continuation.yield()
  }

  /// Checks the address until the task is cancelled. Returns at once if there is no node.
  package func run() async {
    guard let node else { return }
    await withDiscardingTaskGroup { group in
      group.addTask { [wakeups] in
        while (try? await ContinuousClock().sleep(for: Self.interval)) != nil { wakeups.continuation.yield() }
        wakeups.continuation.finish()
      }
      group.addTask { await self.followAdvertisedName() }
      var missingSince: ContinuousClock.Instant?
      let start: ContinuousClock.Instant = .now
      var reviewed: NodeAddresses?
      for await _ in wakeups.stream {
        let waitingLookups = takeWaitingLookups()
        defer { finish(waitingLookups) }
        let address = addresses.localAddress
        // A failure to list the interfaces tells nothing about the address.
        guard let isMissing = try? await BlockingExecutor.run({ try address.map(NetworkInterface.hasAddress) == false })
        else { continue }
        let now = ContinuousClock.now
        missingSince = isMissing ? missingSince ?? now : nil
        let isLost = missingSince.map { now - $0 >= Self.shortestLoss } ?? false
        await check(node, isLost: isLost, hasNewSeeds: !waitingLookups.isEmpty)
        // The first lookups may still lead to a private address.
        let (current, mayMove) = state.withLock { ($0.addresses, $0.seeds.hasUnresolvedEntries) }
        if reviewed?.hasSameEndpoints(as: current) == true || mayMove && now - start < Self.interval { continue }
        reviewed = current
        if let warning = current.publicAddressWarning { logger.warning("\(warning)") }
      }
      wakeups.continuation.finish()
      finish(takeWaitingLookups())
    }
  }

  /// Runs beside the checks, so that a name server that hangs delays no join.
  private func followAdvertisedName() async {
    await advertisedName?.follow {
      addresses
    } report: { change in
      state.withLock { $0.nameChange = change }
      if change != nil { wakeups.continuation.yield() }
    }
  }

  private func takeWaitingLookups() -> [AsyncStream<Never>.Continuation] {
    state.withLock { exchange(&$0.waitingLookups, with: []) }
  }

  private func finish(_ lookups: [AsyncStream<Never>.Continuation]) {
    for lookup in lookups { lookup.finish() }
  }

  private func check(_ node: any MovableNode, isLost: Bool, hasNewSeeds: Bool) async {
    var (current, seeds, nameChange) = state.withLock { ($0.addresses, $0.seeds, $0.nameChange) }
    let renamed: AddressSettings? = nameChange?.old == current.settings ? nameChange?.new : nil
    let isForced: Bool = isLost || renamed != nil
    // A template without a match may match later, for example after a VPN has started.
    let isUnsettled = !current.emptyTemplates.isEmpty || state.withLock { $0.needsPublicAddress }
    guard isForced || !node.isAccepted || isUnsettled || hasNewSeeds else { return report(nil) }
    let lost = isLost ? current.localAddress.map { "this machine has lost the address \($0)" } : nil
    if isLost { seeds.add(node.peerAddresses) }
    guard let interfaces = try? await BlockingExecutor.run({ try NetworkInterface.list() }) else { return }
    do {
      var settings: AddressSettings = renamed ?? current.settings
      if isLost {
        // Only the names of the lost address are resolved again, because DNS can return addresses in another order.
        settings.bind = self.settings.bind
        if current.advertisedAddress == current.localAddress { settings.advertise = self.settings.advertise }
        settings = try await settings.resolved(by: resolver, on: interfaces)
      }
      let new = try NodeAddresses(
        settings, interfaces: interfaces, seeds: seeds,
        isTaken: { [current] in $0 != current.boundAddress && SourceAddress.isInUse($0, port: $1) })
      let selection = AddressSelection(interfaces: interfaces, seeds: seeds)
      let missesSeeds = hasNewSeeds && !selection.reachesMembers(from: current.advertisedAddress)
      let isNeeded =
        isForced || !node.isAccepted || missesSeeds || new.emptyTemplates.count < current.emptyTemplates.count
      let problem = new.publicAddressProblem
      state.withLock { $0.needsPublicAddress = problem != nil }
      guard isNeeded, !new.hasSameEndpoints(as: current) else {
        return report(lost.map { Explanation($0, remedy: "waiting until it has the address again") } ?? problem)
      }
      // While a DHCP lease is missing, the only other address may be that of a Docker bridge.
      if let lost, let address = new.localAddress, !selection.reachesMembers(from: address) {
        return report(Explanation(lost, remedy: problem?.remedy ?? "waiting for an address that reaches other members"))
      }
      try await changeAddress(of: node, from: current, to: new)
      report(problem)
    } catch {
      let (cause, remedy) = (error as? NodeAddressError).map { ($0.cause, $0.remedy) } ?? ("\(error)", nil)
      report(Explanation("\(lost ?? "cannot change the address"): \(cause)", remedy: remedy ?? ""))
    }
  }

  private func changeAddress(
    of node: any MovableNode, from old: NodeAddresses, to new: NodeAddresses
  ) async throws {
    try await node.changeAddress(
      bind: new.bound == old.bound ? nil : new.boundAddress, advertise: new.advertisedAddress, port: new.advertisedPort)
    state.withLock { $0.addresses = new }
    // If advertise-addr is set, the bound address may change alone.
    let fields: Logger.Metadata =
      new.advertised == old.advertised
      ? ["from": "\(old.bound)", "to": "\(new.bound)", "advertised": "\(new.advertised)"]
      : ["from": "\(old.advertised)", "to": "\(new.advertised)"]
    logger.info("address changed", metadata: fields)
  }

  /// Stores the problem for `/ready` and `dkron join-status`, and logs it if it is new.
  private func report(_ fault: Explanation?) {
    let previous = state.withLock { exchange(&$0.fault, with: fault) }
    guard let fault, fault != previous else { return }
    logger.warning("\(fault)")
  }
}
