package import JoinPrimitives

/// The servers that elect one leader, according to gossip and to the servers that `ClusterMemory` remembers.
package struct ServerGroup: Sendable, Equatable {
  /// The maximum number of groups that a node watches if it belongs to no group itself. Also limits `elsewhere`.
  private static let limit: Int = 8

  package let id: RaftGroup
  /// The live servers. This list, `failed` and `left` are each sorted by name.
  package let live: [Member]
  package let failed: [KnownNode]
  package let left: [KnownNode]
  /// A few live servers of the same product in other regions or datacenters. Servers of groups that this node watches
  /// are not included.
  let elsewhere: [Member]
  /// The names of all live members, whatever their role and region.
  let liveNames: Set<String>

  /// Returns the group of servers that `view.node` depends on. If that node depends on no group, returns the groups
  /// that the other members depend on.
  package static func all(in view: ClusterView, memory: ClusterMemory = .init()) -> [ServerGroup] {
    let ids: Set<RaftGroup> =
      view.node.flatMap(RaftGroup.init(serving:)).map { [$0] }
      ?? Set(
        (view.live.values + view.gone.values.filter { !view.leavers.contains($0.name) })
          .compactMap(RaftGroup.init(serving:)))
    var lost: [String: KnownNode] = view.gone.mapValues(KnownNode.init)
    // About 30 s after a member fails, Serf sends only its name. So take the role and address from the memory.
    for server in memory.servers.all where view.names.contains(server.name) && view.live[server.name] == nil {
      let wasWorkerLater: Bool = memory.names.times[server.name] ?? .min > memory.servers.times[server] ?? .min
      if lost[server.name] == nil, !wasWorkerLater { lost[server.name] = server }
    }
    let liveNames = ids.isEmpty ? [] : Set(view.live.keys)
    return ids.sorted().prefix(limit).map { id in
      let lost: [KnownNode] = lost.values.filter { $0.group == id }.sorted()
      let elsewhere = view.servers.filter { $0.key.product == id.product && !ids.contains($0.key) }.values.joined()
      return ServerGroup(
        id: id, live: (view.servers[id] ?? []).sorted { $0.name < $1.name },
        failed: lost.filter { !view.leavers.contains($0.name) }, left: lost.filter { view.leavers.contains($0.name) },
        elsewhere: Array(elsewhere.sorted { $0.name < $1.name }.prefix(limit)), liveNames: liveNames)
    }
  }

  /// Returns whether both groups have the same live, failed and left servers. Other members are ignored.
  func hasSameServers(as other: ServerGroup) -> Bool {
    live == other.live && failed == other.failed && left == other.left
  }

  /// The number of servers that should be alive. Servers that have left on purpose do not count as missing.
  var expectedCount: Int {
    let configured = live.expectedServers ?? 0
    return min(configured, max(configured - left.count, live.count + failed.count))
  }

  /// Whether at most half of the expected servers are alive. This is always true if no server is alive.
  var lacksMajority: Bool { live.count * 2 <= expectedCount }

  /// Whether the live servers number at most half of `bootstrap-expect`. This need not be a fault, because the missing
  /// servers may have been retired.
  var seemsTooSmall: Bool { live.count * 2 <= live.expectedServers ?? 0 }

  var liveShare: String { "only \(live.count) of \(live.expectedServers ?? 0) expected servers" }

  /// The value of `bootstrap-expect` on each live server.
  var bootstrapSettings: [Finding.Detail] {
    live.filter(\.canVote).prefix(Finding.memberLimit).map { server in
      let value = [server].expectedServers.map { "bootstrap-expect \($0)" } ?? "no bootstrap-expect"
      return Finding.Detail(
        server.name, cause: server.electsItself ? "bootstrap-expect 1, with which a server elects itself" : value)
    }
  }

  /// The mistake in the servers' `bootstrap-expect` values that keeps them from electing a single leader; nil if the
  /// values are fine.
  var bootstrapFault: BootstrapFault? {
    let voters: [Member] = live.filter(\.canVote)
    if voters.count(where: \.electsItself) > 1 { return .severalAlone(voters.filter(\.electsItself).map(\.name)) }
    let values: Set<Int> = Set(voters.compactMap { $0.electsItself ? 1 : [$0].expectedServers })
    return voters.isEmpty || values.count == 1 ? nil : values.isEmpty ? .missing : .different(values.sorted())
  }
}

/// A mistake in the `bootstrap-expect` settings that keeps new servers from electing a single leader.
enum BootstrapFault: Sendable, Equatable {
  /// Several servers have `bootstrap-expect` 1, so each elects itself. The array holds their names.
  case severalAlone([String])
  case different([Int])
  case missing

  static let remedy: String = "set bootstrap-expect to the number of servers on all of them, and restart them"
  /// The additional remedy if the servers already have several leaders. It mentions Dkron 3 because Dkron 3 servers
  /// without data elect a leader without asking the other servers.
  static let dataRemedy: String =
    "only one leader and its followers can keep their data: for the others, save it, and start them with an "
    + "empty data-dir, and if they run Dkron 3, without bootstrap-expect"

  var cause: String {
    switch self {
    case .severalAlone(let names):
      "the servers \(names.abridged) have bootstrap-expect 1, with which each elects itself"
    case .different(let values): "the servers differ in bootstrap-expect (\(values.map(String.init).abridged))"
    case .missing: "no server has bootstrap-expect"
    }
  }
}

extension Member {
  /// The address at which a Dkron, Consul or Nomad member accepts RPC calls. Nil if the tags give no such address, or
  /// give a host name instead of an IP address.
  package var rpcEndpoint: HostPort? {
    guard Product(of: self).name != nil else { return nil }
    // Dkron's `rpc_addr` tag includes the port. Nomad's does not, so the port comes from the `port` tag. Consul has
    // only the `port` tag.
    let tagged: HostPort? =
      tags[DkronTags.rpcAddress].map { try? HostPort(parsing: $0) } ?? HostPort(address, port: nil)
    guard case .address(let host)? = tagged?.host, let port = tagged?.port ?? tags["port"].flatMap({ UInt16($0) })
    else { return nil }
    return HostPort(host, port: port)
  }

  /// Returns whether this member makes RPC calls to `other`, and so must be able to reach `other.rpcEndpoint`.
  package func calls(_ other: Member) -> Bool {
    let product = Product(of: self)
    if product == .nomad || product == .consulWAN { return Product(of: other) == product }
    guard let group = RaftGroup(serving: self), RaftGroup(serving: other) == group else { return false }
    // Any server of Dkron may become the leader, which sends the jobs to the workers.
    return other.isServer || isDkronServer
  }
}

extension [String] {
  /// The first five names, separated by commas and followed by "and N more" if there are more.
  package var abridged: String {
    let shown: [Substring] = prefix(5).map { $0.prefix(64) }
    return shown.joined(separator: ", ") + (count > shown.count ? " and \(count - shown.count) more" : "")
  }
}
