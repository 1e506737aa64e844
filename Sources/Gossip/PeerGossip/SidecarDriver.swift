import JoinDrivers
public import JoinMembership
public import JoinPrimitives
import LocalSystem
public import Logging

/// A membership driver that joins another running program to its cluster, without being a member itself.
///
/// It works with programs that are built on memberlist, such as Dkron, Consul, Nomad servers, Serf and Alertmanager:
///
/// ```swift
/// let sidecar = try SidecarDriver(configuration: .init(address: ":8301"), logger: logger)
/// let node = try await ClusterNode(joining: ["consul.internal"], driver: sidecar, discovery: discovery)
/// ```
///
/// The members of the `ClusterNode` are then those of the program. When the node stops, the program stays in its
/// cluster.
public final class SidecarDriver: MembershipDriver {
  /// The address and the secrets of the program.
  ///
  /// Logs and errors use the names of the `dkron` program's options: `sidecar-addr` for ``address``, `encrypt` for
  /// ``encryptionKey``, `sidecar-keyring-file` for ``keyRingFile``, and `cluster-label` for ``clusterLabel``.
  public struct Configuration: Sendable {
    /// The address at which the program listens for gossip: `10.0.0.5:8946`, a host name or an address template.
    ///
    /// The default port is 8946. With nil, or only a port such as `:8301`, the driver looks for the address of this
    /// machine at which that port is open.
    public var address: String?
    /// The gossip key of the program, in base64; nil if it does not encrypt.
    public var encryptionKey: Secret?
    /// The path of the file in which the program stores its keys. While it exists, it replaces ``encryptionKey``.
    public var keyRingFile: String?
    /// The cluster label of the program; nil if it has none.
    public var clusterLabel: String?
    /// The kind of network, which decides how long the driver waits for a seed.
    public var profile: GossipDriver.Profile
    /// Whether Serf's handlers and Consul's watches may run for events that are older than the program's join.
    ///
    /// Only a program's built-in join ignores such events. So if the cluster has any, the driver asks a Serf agent to
    /// join, through its RPC port `127.0.0.1:7373`. If that fails, and beside Consul, the driver does not join a
    /// program that has never had another member. Logs call this property `sidecar-replay-events`.
    public var replaysEvents: Bool = false
    package var interfaces: ProgramInterfaces = .init()
    /// Where ``encryptionKey`` is set, for errors.
    package var keyOrigin: KeyOrigin = .setting("encrypt")
    /// Whether the driver only shows the members until it is asked to join.
    package var isPassive: Bool = false
    /// Reads the program's own file when the program does not answer with these settings.
    package var updates: SidecarMembership.UpdateSource?

    /// Creates a configuration from the values of its properties.
    public init(
      address: String? = nil, encryptionKey: Secret? = nil, keyRingFile: String? = nil, clusterLabel: String? = nil,
      profile: GossipDriver.Profile = .lan
    ) {
      self.address = address
      self.encryptionKey = encryptionKey
      self.keyRingFile = keyRingFile
      self.clusterLabel = clusterLabel
      self.profile = profile
      interfaces.serf = SerfAPI(SerfMembershipConfiguration(jitterSeed: 0))
    }
  }

  package let sidecar: SidecarMembership

  /// How often a join has found two live members with one name.
  package var nameConflicts: Int { sidecar.nameConflicts }

  /// How to change the keys with the tools of the program.
  package var keysRemedy: String { sidecar.keysRemedy }

  /// Creates a driver. The program does not have to run yet.
  ///
  /// - Parameters:
  ///   - configuration: The address and the secrets of the program.
  ///   - logger: Receives a line when the program is found, restarts or cannot be read.
  /// - Throws: `MembershipError` if the configuration is invalid.
  public init(configuration: Configuration = Configuration(), logger: Logger) throws {
    let limit: Duration = configuration.profile.connectTimeout
    let clock = ContinuousClock()
    let jitterSeed: UInt64 = .random(in: .min ... .max)
    sidecar = SidecarMembership(
      try configuration.program(), updates: configuration.updates, dialer: SeedDialer(connectTimeout: limit),
      jitterSeed: jitterSeed, clock: clock, logger: logger,
      transport: SocketTransport(connectTimeout: limit, clock: clock))
  }

  /// Reads the members of the program until the task is cancelled. `ClusterNode` calls this method.
  public func run() async { await sidecar.run() }

  /// The program; nil until it has answered once.
  public var localMember: Member? { get async { await sidecar.localMember } }

  /// Returns the members that the program listed at the last read, including itself, sorted by name.
  ///
  /// - Throws: `MembershipError` while the program cannot be read.
  public func members() async throws -> [Member] { try await sidecar.members() }

  /// Whether a member has listed the program at its present address.
  public var isAccepted: Bool { get async { await sidecar.isAccepted } }

  /// The events of the driver, which only `ClusterNode` reads. Use its `memberUpdates` instead.
  public var events: AsyncStream<MembershipEvent> { sidecar.events }

  /// The optional abilities of the driver. A driver that wraps this one returns them as its own.
  public var capabilities: DriverCapabilities {
    var capabilities = DriverCapabilities(probe: sidecar.dialer.isUp, reportsRecovery: true)
    capabilities.checksSeeds = true
    capabilities.programStarts = { [sidecar] in await sidecar.programStarts }
    return capabilities
  }

  /// Dials many seeds at the same time, and introduces the program to a few of those that answer.
  public func join(_ seeds: AsyncStream<[Seed]>) -> AsyncStream<SeedOutcome> { join(seeds, in: JoinContext()) }

  /// Joins with what a `ClusterNode` knows about the seeds. A driver that wraps this one calls this method.
  public func join(_ seeds: AsyncStream<[Seed]>, in context: JoinContext) -> AsyncStream<SeedOutcome> {
    sidecar.join(seeds, in: context)
  }

  /// Changes nothing, because only the program can change its tags.
  ///
  /// - Throws: `MembershipError` unless the tags are empty.
  public func setTags(_ tags: [String: String]) throws {
    if tags.isEmpty { return }
    throw MembershipError(.rejected, "a sidecar cannot change tags", remedy: "set them in the program's configuration")
  }

  /// Does nothing. The program stays in its cluster.
  public func leave() {}

  /// Makes the program mark a failed member as left on all members. This is the driver's `forceLeave(_:prune:)`.
  ///
  /// - Parameters:
  ///   - name: The name of the member.
  ///   - prune: Whether the members also remove it from their lists.
  /// - Throws: `MembershipError` if the program is not built on Serf, if the member is unknown or alive, or if `prune`
  ///   would leave a Dkron server its vote.
  @_implements(MembershipDriver,forceLeave(_:prune:))
  public func markAsLeft(_ name: String, prune: Bool) async throws {
    try await sidecar.forceLeave(name, prune: prune)
  }
}

extension SidecarDriver.Configuration {
  /// Returns the checked address and secrets.
  package func program() throws(MembershipError) -> SidecarConfiguration {
    if let address, !address.contains("{{"), (try? ListenAddress(parsing: address)) == nil {
      throw MembershipError.invalid("address", "it is no host or port", remedy: "write it like 10.0.0.5:8946 or :8946")
    }
    var program = SidecarConfiguration(
      address: ProgramAddress(address), keys: try KeyRing(configured: encryptionKey), keyOrigin: keyOrigin,
      keyRingFile: keyRingFile, label: try ClusterLabel(configured: clusterLabel))
    program.isPassive = isPassive
    program.replaysEvents = replaysEvents
    program.interfaces = interfaces
    return program
  }
}
