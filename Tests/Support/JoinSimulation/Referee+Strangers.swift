import GossipCore
import JoinMembership
import JoinPrimitives

// What a host could know when it meets another cluster, and so must not get wrong.
extension Referee {
  func checkClusters(_ host: Host, _ seed: Host, _ dial: Dial) {
    if isMoved(host, dial), seed.past.cluster == nil, host.past.strangeNames.contains(seed.name) {
      // The move begins with a node that has no cluster yet.
      (host.past.servers, host.past.strangers) = ([], [])
    }
    guard let theirs = seed.past.cluster, !servers(of: theirs).isEmpty else { return }
    let visible: [Host] = visibleServers(of: seed)
    guard let ours = host.past.cluster, ours != theirs else { return visible.isEmpty ? () : assign(host, to: theirs) }
    if dial.terms.source == .command { return requestMerge(of: host, with: seed, isPlain: !visible.isEmpty) }
    let join: String = "1: \(host.label) joins the stranger \(seed.label)"
    let isWarned: Bool = (visible.isEmpty ? [seed] : visible).contains {
      host.past.strangers.contains($0.address.endpoint)
    }
    let findsOwn: Bool = host.past.found.compactMap(world.host).contains {
      $0 !== host && $0.role == .server && $0.past.cluster == ours
    }
    if isWarned, !isMoved(host, dial) || findsOwn { return fail("\(join), although it has reported it") }
    let isPlain: Bool = isUnmistakable(seed, for: host) && max(lastChange, seed.past.lastChange) < dial.start
    if isPlain, dial.terms.source == .memory, dial.terms.name == nil, !host.past.servers.isEmpty {
      return fail("\(join), which no entry finds")
    }
    if servers(of: ours).isEmpty { return visible.isEmpty ? () : assign(host, to: theirs) }
    if isPlain, !isMoved(host, dial), let witness = witnesses(of: host).first {
      fail("\(join), although \(witness.label) answers")
    }
    if isPlain, !dial.sawFreshProgram, isComplete(seed),
      let server = listed(by: host).first(where: { $0 !== host && $0.role == .server }),
      server.zone == host.zone && host.role != .server || host.past.servers.contains(server.address.endpoint)
    {
      fail("\(join), although it lists \(server.label)")
    }
    ending = ending ?? (isMoved(host, dial) ? .movedByEntries : .unknowable)
  }

  /// Checks that a healthy other cluster is reported as one, unless a restart has moved a worker there.
  func checkReport(_ answer: JoinVerdict.Answer, _ dial: Dial, _ host: Host, _ seed: Host) {
    guard dial.terms.source == .entry, host.past.cluster != seed.past.cluster, seed.role == .server, isComplete(seed),
      isUnmistakable(seed, for: host), !witnesses(of: host).isEmpty
    else { return }
    switch answer {
    case .refuse(.twoClusters):
      let findsOnlyOthers: Bool = host.past.found.allSatisfy(listed(by: seed).map(\.address.endpoint).contains)
      guard isMoved(host, dial), findsOnlyOthers, host.role != .server, dial.terms.found != nil else { return }
      fail("2: \(host.label) has restarted with entries that find only \(seed.label), but does not join it")
    case .wait(.duplicateName), .wait(.silentServer), .refuse(.newcomer):
      if !isFresh(host) { fail("1: \(host.label) does not report the stranger \(seed.label)") }
    default: break
    }
  }

  private func isFresh(_ host: Host) -> Bool { world.node(of: host).members.count == 1 }

  /// Returns whether a host has just started, and its entry finds none of its other servers.
  private func isMoved(_ host: Host, _ dial: Dial) -> Bool {
    (isFresh(host) || dial.sawFreshProgram)
      && host.past.found.intersection(host.past.servers).isSubset(of: [host.address.endpoint])
  }

  private func visibleServers(of seed: Host) -> [Host] {
    listed(by: seed).filter { $0.role == .server && $0.zone == seed.zone }
  }

  private func isComplete(_ seed: Host) -> Bool {
    let servers: [Host] = visibleServers(of: seed)
    return servers.count >= (world.node(of: seed).members.expectedServers ?? 2) && !isFresh(seed)
  }

  /// Returns the servers of a host's cluster that it knows and reaches.
  private func witnesses(of host: Host) -> [Host] {
    servers(of: host.past.cluster).filter { server in
      server.zone == host.zone && host.past.servers.contains(server.address.endpoint)
        && (server !== host || !isFresh(host))
    }
  }

  /// Returns whether most servers of a seed cannot be the host's own ones at new addresses.
  private func isUnmistakable(_ seed: Host, for host: Host) -> Bool {
    let (visible, witnesses): ([Host], [Host]) = (visibleServers(of: seed), witnesses(of: host))
    let count: Int = visible.count { server in
      witnesses.contains { $0.name == server.name } || !world.hosts.contains { $0 !== server && $0.name == server.name }
    }
    return count * 2 > visible.count
  }
}
