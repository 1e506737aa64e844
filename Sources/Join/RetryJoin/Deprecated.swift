// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation
// Deprecated declarations, kept for source compatibility. Each message names the replacement, which has the
// documentation.

public import JoinDiscovery
public import JoinMembership
public import Logging

@available(*, deprecated, message: "implement DiscoveryProvider, and use ClusterNode from PeerDiscovery")
@_documentation(visibility: internal)
public protocol SeedSource: Sendable {
  /// The text of the entry, without secrets.
  var text: String { get }

  /// Looks up the entry, and reports each page of seeds as it arrives.
  func lookUp(report: @escaping @Sendable (SeedPage) async throws -> Void) async -> EntryReport
}

@available(*, deprecated, message: "use ClusterNode from PeerDiscovery")
extension EntrySource: SeedSource {
  public var text: String { entry.label }
}

/// Adapts a user-defined `SeedSource` to the protocol `LoopSource`.
@available(*, deprecated)
private struct AdaptedSource: LoopSource {
  let source: any SeedSource

  static func adapt(_ source: any SeedSource) -> any LoopSource { source as? EntrySource ?? Self(source: source) }

  var entry: LoopEntry { LoopEntry(identity: source.text, kind: .other, label: source.text) }

  func lookUp(demand: PageDemand.Source?, report: @escaping @Sendable (SeedPage) async throws -> Void) async
    -> EntryReport
  {
    await source.lookUp(report: report)
  }
}

extension RetryJoinService {
  @available(*, deprecated, message: "use ClusterNode from PeerDiscovery")
  @_disfavoredOverload
  public convenience init(
    sources: [any SeedSource], driver: any MembershipDriver, configuration: RetryJoinConfiguration, seed: UInt64,
    clock: any Clock<Duration> = ContinuousClock(), logger: Logger,
    localNode: (@Sendable () async -> LocalNode)? = nil, peersFile: PeersFile? = nil,
    observe: @escaping @Sendable (MembershipEvent) -> Void = { _ in }
  ) {
    self.init(
      sources: sources.map(AdaptedSource.adapt), driver: driver, configuration: configuration, seed: seed, clock: clock,
      logger: logger, localNode: localNode, peersFile: peersFile, observe: observe)
  }

  @available(*, deprecated, message: "use ClusterNode from PeerDiscovery")
  @_disfavoredOverload
  public func reload(_ sources: [any SeedSource], configuration: RetryJoinConfiguration? = nil) {
    reload(sources.map(AdaptedSource.adapt), configuration: configuration)
  }

  @available(*, deprecated, message: "use ClusterNode from PeerDiscovery")
  public func wake() { resume() }
}

@available(*, deprecated, message: "use ClusterNode from PeerDiscovery, which finds the addresses of this node")
@_documentation(visibility: internal)
public typealias OwnAddresses = LocalAddresses

extension PeersFile {
  @available(
    *, deprecated, message: "use ClusterNode from PeerDiscovery, and give it the addresses that you have saved"
  )
  public init(
    dataDirectory: String, nodeName: String, fingerprint: @escaping @Sendable () -> String,
    wallClock: any WallClock = SystemWallClock()
  ) {
    self.init(
      dataDirectory: dataDirectory, nodeName: nodeName, files: DetachedFileSystem.local,
      fingerprint: { Fingerprint(fingerprint()) }, wallClock: wallClock)
  }
}

extension PeersFile.Fingerprint {
  /// Creates a fingerprint that uses `text` as the digest for every version of the file format.
  fileprivate init(_ text: String) {
    (current, scope) = (text, text)
    accepted = [current]
    earlier = [text]
  }
}

@_documentation(visibility: internal)
extension RetryJoinStatus {
  @available(*, deprecated, renamed: "nextAttempt")
  public var nextTry: Duration? { nextAttempt }
}

@_documentation(visibility: internal)
extension RetryJoinStatus.Entry {
  @available(*, deprecated, renamed: "entry")
  public var text: String { entry }
}
