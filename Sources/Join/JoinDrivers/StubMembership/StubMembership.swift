package import JoinMembership
package import JoinPrimitives
package import LocalSystem
package import Logging
internal import NIOCore

/// A membership layer without a network protocol. It keeps its members in memory, and a seed counts as a member if its
/// TCP port accepts connections. Every member has the tag `driver=stub`, and every log line says `stub`.
///
/// It accepts connections itself, so that stubs can join each other. It notices a failed member only when it dials that
/// member again, and keeps the addresses of its start.
package actor StubMembership: MembershipDriver {
  private static let mark = ["driver": "stub"]

  package nonisolated let events: AsyncStream<MembershipEvent>
  package nonisolated let addressMonitor: AddressMonitor?
  private nonisolated let eventInput: AsyncStream<MembershipEvent>.Continuation
  private let dialer: SeedDialer
  private let listener: StubListener
  private let logger: Logger
  private var local: Member
  private var others: [String: Member] = [:]
  private var hasLeft = false

  /// Creates a driver for a node with this name and address. It listens there, or at the monitor's bound address.
  package init(
    name: String, address: IPAddress, port: UInt16, tags: [String: String] = [:], dialer: SeedDialer = SeedDialer(),
    addressMonitor: AddressMonitor? = nil, logger: Logger
  ) {
    local = Member(name: name, address: address, port: port, tags: tags.merging(Self.mark) { $1 })
    self.dialer = dialer
    self.addressMonitor = addressMonitor
    let chosen: NodeAddresses? = addressMonitor?.addresses
    listener = StubListener(address: chosen?.boundAddress ?? address, port: chosen?.boundPort ?? port)
    self.logger = logger
    (events, eventInput) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(256))
  }

  package func run() async throws {
    let socket: (any Channel)? = await listener.open(logger: logger)
    logger.info("stub started", metadata: ["name": "\(local.name)", "address": "\(local.endpoint)"])
    eventInput.yield(.available)
    // Wait until the task is cancelled.
    let cancellation = AsyncStream<Never> { _ in }
    for await _ in cancellation {}
    try? await socket?.close()
    logger.info("stub stopped")
  }

  package var localMember: Member? { local }

  package func members() -> [Member] {
    [local] + others.values.sorted { $0.name < $1.name }
  }

  package nonisolated func join(_ seeds: AsyncStream<[Seed]>) -> AsyncStream<SeedOutcome> {
    .reported { report in
      if await self.hasLeft { return await seeds.fail(with: .general("this stub node has left"), report: report) }
      let endpoint = await self.local.endpoint
      await withDiscardingTaskGroup { group in
        for await seeds in seeds {
          group.addTask {
            let own: Set<HostPort> = Set(await self.listener.ownSeeds(among: seeds).map(\.endpoint) + [endpoint])
            for seed in seeds where own.contains(seed.endpoint) { report(SeedOutcome(seed, .thisNode)) }
            for await outcome in self.dialer.probe(seeds.filter { !own.contains($0.endpoint) }) {
              report(await self.record(outcome))
            }
          }
        }
      }
    }
  }

  package nonisolated var capabilities: DriverCapabilities {
    guard let monitor = addressMonitor else { return DriverCapabilities(probe: dialer.isUp) }
    let fixed: NodeAddresses = monitor.addresses
    let addresses = LocalAddresses(
      bound: fixed.bound, advertised: fixed.advertised, interfaces: fixed.interfaceAddresses)
    return DriverCapabilities(probe: dialer.isUp, localAddresses: { addresses }, prepare: monitor.add)
  }

  package func setTags(_ tags: [String: String]) {
    local = Member(name: local.name, address: local.address, port: local.port, tags: tags.merging(Self.mark) { $1 })
    eventInput.yield(.changed([local]))
  }

  package func leave() {
    hasLeft = true
    local = Member(name: local.name, address: local.address, port: local.port, tags: local.tags, status: .left)
    logger.info("stub left")
  }

  /// Adds a member, or changes its state.
  package func set(_ member: Member) {
    let marked = Member(
      name: member.name, address: member.address, port: member.port, tags: member.tags.merging(Self.mark) { $1 },
      status: member.status
    )
    let old = others[marked.name]
    guard old != marked else { return }
    others[marked.name] = marked
    if old?.status != marked.status {
      let status = marked.status == .alive ? "joined" : marked.status.rawValue
      logger.info(
        "member \(status)",
        metadata: ["name": "\(marked.name)", "address": "\(marked.endpoint)", "membership": "stub"])
    }
    eventInput.yield(.changed([marked]))
  }

  /// Updates the member at the address of a seed.
  private func record(_ outcome: SeedOutcome) -> SeedOutcome {
    let seed = outcome.seed
    let known = others.values.first { $0.endpoint == seed.endpoint }
    let hasJoined = outcome.dialResult.isJoined
    guard hasJoined || known != nil else { return outcome }
    let name = known?.name ?? "stub-\(seed.endpoint)"
    set(
      Member(
        name: name, address: seed.address, port: seed.port ?? local.port, tags: known?.tags ?? [:],
        status: hasJoined ? .alive : .failed))
    return hasJoined ? SeedOutcome(seed, .joined(name: name)) : outcome
  }
}
