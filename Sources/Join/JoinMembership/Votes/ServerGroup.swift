package import JoinPrimitives

/// The servers that elect one leader, as gossip and the saved roles show them.
package struct ServerGroup: Sendable, Equatable {
  /// The most groups that a node without servers of its own watches.
  private static let limit: Int = 8

  package let id: RaftGroup
  /// Each list is sorted by name.
  package let live: [Member]
  package let failed: [KnownNode]
  package let left: [KnownNode]
  /// Some live servers of the same product in other regions or datacenters, if the node needs only this group.
  let elsewhere: [Member]
  /// The names of all live members, whatever their role and region.
  let liveNames: Set<String>

  /// Returns the group that the node of a view needs. If it needs none, returns those of all members.
  package static func all(in view: ClusterView, memory: ClusterMemory = .init()) -> [ServerGroup] {
    let ids: Set<RaftGroup> =
      view.node.flatMap(RaftGroup.init(serving:)).map { [$0] }
      ?? Set(
        (view.live.values + view.gone.values.filter { !view.leavers.contains($0.name) })
          .compactMap(RaftGroup.init(serving:)))
    var lost: [String: KnownNode] = view.gone.mapValues(KnownNode.init)
    // About 30 s after a failure, Serf sends only the name.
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

  /// Returns whether both have the same live, failed and left servers. Other members do not count.
  func hasSameServers(as other: ServerGroup) -> Bool {
    live == other.live && failed == other.failed && left == other.left
  }

  /// The number of servers that should be alive. Those that have left on purpose are not missing.
  var expectedCount: Int {
    let configured = live.expectedServers ?? 0
    return min(configured, max(configured - left.count, live.count + failed.count))
  }

  /// Whether no server is alive, or at most half of the expected ones.
  var lacksMajority: Bool { live.count * 2 <= expectedCount }

  /// Whether at most half as many servers are alive as `bootstrap-expect` says. The others may have been retired.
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

  /// What keeps the values of `bootstrap-expect` from electing one leader; nil if nothing does.
  package var bootstrapFault: BootstrapFault? {
    let voters: [Member] = live.filter(\.canVote)
    if voters.count(where: \.electsItself) > 1 { return .severalAlone(voters.filter(\.electsItself).map(\.name)) }
    let values: Set<Int> = Set(voters.compactMap { $0.electsItself ? 1 : [$0].expectedServers })
    return voters.isEmpty || values.count == 1 ? nil : values.isEmpty ? .missing : .different(values.sorted())
  }
}

/// Values of `bootstrap-expect` with which new servers do not elect one leader.
package enum BootstrapFault: Sendable, Equatable {
  /// These servers have the value 1.
  case severalAlone([String])
  case different([Int])
  case missing

  static let remedy: String = "set bootstrap-expect to the number of servers on all of them, and restart them"
  /// What servers with several leaders also need. Empty servers of Dkron 3 elect a leader without asking the others.
  static let dataRemedy: String =
    "only one leader and its followers can keep their data: for the others, save it, and start them with an "
    + "empty data-dir, and if they run Dkron 3, without bootstrap-expect"

  package var cause: String {
    switch self {
    case .severalAlone(let names):
      "the servers \(names.abridged) have bootstrap-expect 1, with which each elects itself"
    case .different(let values): "the servers differ in bootstrap-expect (\(values.map(String.init).abridged))"
    case .missing: "no server has bootstrap-expect"
    }
  }
}

extension Member {
  /// The address for the calls of Dkron, Consul or Nomad; nil if the tags have none, or a host name.
  package var rpcEndpoint: HostPort? {
    guard Product(of: self).name != nil else { return nil }
    // Dkron's tag has a port, Nomad's has none, and Consul has only `port`.
    let tagged: HostPort? =
      tags[DkronTags.rpcAddress].map { try? HostPort(parsing: $0) } ?? HostPort(address, port: nil)
    guard case .address(let host)? = tagged?.host, let port = tagged?.port ?? tags["port"].flatMap({ UInt16($0) })
    else { return nil }
    return HostPort(host, port: port)
  }

  /// Returns whether this node calls another member at its `rpcEndpoint`.
  package func calls(_ other: Member) -> Bool {
    let product = Product(of: self)
    if product == .nomad || product == .consulWAN { return Product(of: other) == product }
    guard let group = RaftGroup(serving: self), RaftGroup(serving: other) == group else { return false }
    // Any server of Dkron may become the leader, which sends the jobs to the workers.
    return other.isServer || isDkronServer
  }
}

extension [String] {
  /// The first names, and the number of the others.
  package var abridged: String {
    let shown: [Substring] = prefix(5).map { $0.prefix(64) }
    return shown.joined(separator: ", ") + (count > shown.count ? " and \(count - shown.count) more" : "")
  }
}
