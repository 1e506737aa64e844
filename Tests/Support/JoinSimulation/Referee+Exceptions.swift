import GossipCore
import JoinMembership
import JoinPrimitives

// The known ways in which we end worse than the own join.
extension Referee {
  /// A join that may make the play end wrong.
  enum WrongJoin {
    /// A node without a cluster has joined a seed of another one, when it had this address and entry.
    case otherCluster(Host, at: HostPort, seed: Host, entry: World.Entry?)
    /// A worker has followed the servers of another cluster, with evidence that its own had stopped.
    case followed(Host, seed: Host, entry: World.Entry?)
    /// A new server has met servers that run with the file of the package.
    case packageCluster(Host, servers: [Host])
    case movedTag
    case takenWorker
  }

  /// The exception that explains a wrong ending; nil if none does.
  var exception: Comparison.Exception? {
    if let exception = wrongJoins.compactMap(exception(for:)).first { return exception }
    if let splitAtStart, lastingFault == twoLeaders(in: splitAtStart) { return .cutOffAtStart }
    if hasSelfElectedReplacement, lastingFault == nil, !areClustersMixed { return .selfElectedReplacement }
    return judged.contains(where: findsEqualClusters) ? .equalClusters : nil
  }

  /// A choice counts only if the story has given it up, and if the ending has a fault that the choice can cause.
  private func exception(for join: WrongJoin) -> Comparison.Exception? {
    switch join {
    case .otherCluster(let host, let address, let seed, let entry):
      let isAbandoned = entry?.covers(seed) == true && !world.entries[host.home].covers(seed)
      // The host may have moved since, while the other cluster still counts it as one of its own.
      let isKept = judged.contains { $0.home != host.home && keptMembers(of: $0).contains(address) }
      return isAbandoned && (areClustersMixed || isKept || isMissed(host)) ? .abandonedChoice : nil
    case .packageCluster(let host, let servers):
      let isAbandoned = !servers.contains(where: \.hasPackageFile)
      return isAbandoned && (lastingFault == twoLeaders(in: host.home) || isMissed(host)) ? .abandonedChoice : nil
    case .followed(let host, let seed, let entry):
      let isAbandoned = entry?.covers(seed) == true && !world.entries[host.home].covers(seed)
      return isAbandoned && !areServersMixed ? .abandonedChoice : nil
    case .movedTag: return .movedTag
    case .takenWorker: return .takenWorker
    }
  }

  /// Whether a host lists one that does not belong to its cluster, or will reconnect to one.
  private var areClustersMixed: Bool {
    judged.contains { host in
      let members = keptMembers(of: host)
      return world.running.contains { other in
        (other.home != host.home || other.role == .foreign) && members.contains(other.address.endpoint)
      }
    }
  }

  /// Whether two clusters have merged, or will.
  private var areServersMixed: Bool {
    let servers = judged.filter(\.isServer)
    return servers.contains { server in
      servers.contains { $0.home != server.home && keptMembers(of: server).contains($0.address.endpoint) }
    }
  }

  /// Returns the members that a host lists as alive, or will reconnect to.
  func keptMembers(of host: Host) -> [HostPort] {
    world.node(of: host).members.filter { $0.isLive || $0.status == .failed }.map(\.endpoint)
  }

  /// Returns whether a host runs, and another one of its cluster does not list it.
  private func isMissed(_ host: Host) -> Bool {
    judged.contains(host) && judged.contains { $0.home == host.home && !listed(by: $0).contains(host) }
  }

  /// Notes whom a new partition finds so early in its start that no sidecar may have joined it.
  func notePartition() { startingAtPartition = judged.filter(stillStarts) }

  /// Notes an election of such a server while it reaches no voter of its cluster.
  func noteException(ofElectionAt host: Host) {
    let voters = judged.filter { $0.home == host.home && $0.past.election != nil }
    let isCutOff = !voters.isEmpty && voters.allSatisfy { $0.zone != host.zone }
    if isCutOff, startingAtPartition.contains(host) { splitAtStart = host.home }
  }

  private func findsEqualClusters(_ host: Host) -> Bool {
    let found = world.running.filter { host.past.found.contains($0.address.endpoint) }.compactMap(\.past.election)
    let sizes = Dictionary(grouping: found, by: \.self).values.map(\.count)
    return host.past.servers.isEmpty && sizes.count { $0 == sizes.max() } > 1
  }

  /// Notes a join that an entry has led into another cluster.
  func noteException(_ host: Host, joining seed: Host) {
    for (stray, other) in [(host, seed), (seed, host)] where !other.hasPackageFile && other.past.election == nil {
      let servers = listed(by: stray).filter(\.isServer)
      let isJoinedByNewServer = listed(by: other).contains(where: \.isServer) && other.past.servers.isEmpty
      if isJoinedByNewServer, !servers.isEmpty, servers.allSatisfy(\.hasPackageFile) {
        wrongJoins.append(.packageCluster(other, servers: servers))
      }
    }
    guard seed.home != host.home || seed.role == .foreign, listed(by: seed).allSatisfy({ $0.home == seed.home }) else {
      return
    }
    let isStarting = host.past.firstFind.map { $0.duration(to: world.now) < .seconds(15) } ?? true
    if isStarting || host.past.servers.allSatisfy({ world.connect(from: host, to: $0.endpoint).host?.name != $0.name })
    {
      let mayReturn = !isStarting && host.past.servers.contains { world.host(at: $0.endpoint)?.name == $0.name }
      let choice = WrongJoin.otherCluster(host, at: host.address.endpoint, seed: seed, entry: host.past.entry)
      wrongJoins.append(mayReturn ? .followed(host, seed: seed, entry: host.past.entry) : choice)
    } else if !listed(by: seed).contains(where: { $0.isServer && $0.zone == seed.zone }) {
      wrongJoins.append(.takenWorker)
    }
  }
}
