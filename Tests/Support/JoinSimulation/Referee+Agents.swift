import GossipCore
import JoinMembership
import JoinPrimitives
import RetryJoin
import SimulationKit

// What an agent must never do or say, however the own join ends.
extension Referee {
  /// Checks a join, before anything is sent.
  func checkJoin(_ dial: Dial, by host: Host) {
    guard let seed = world.host(at: dial.seed.endpoint), !listed(by: host).contains(seed) else { return }
    world.tell("\(host.label) joins \(seed.label), from \(dial.terms.source)")
    if dial.terms.source != .command, !host.past.wanted.contains(dial.seed.endpoint) {
      fail("\(host.label) joins \(seed.label) because of a removed entry")
    }
    // No decision can know what happens while it is made.
    if lastChange < dial.start { checkHandedOn(host, seed, dial) }
    if dial.terms.source == .entry, dial.terms.wait == nil {
      checkDoctor(on: host, dial.seed, dialedAt: dial.start, joins: true)
    }
    if dial.terms.source == .entry { noteException(host, joining: seed) }
    if dial.terms.source != .command, lastChange < dial.start { checkFollowing(host, seed) }
    host.past.lastChange = world.now
  }

  /// Checks that a worker does not leave a server that still runs for servers of which it knows none.
  private func checkFollowing(_ host: Host, _ seed: Host) {
    let servers = listed(by: seed).filter(\.isServer)
    let known = world.node(of: host).members
    guard !host.isServer, !servers.isEmpty, !servers.contains(where: { known.map(\.name).contains($0.name) }),
      let old = host.past.servers.compactMap({ world.host(at: $0.endpoint) }).first(where: { server in
        world.isRunning(server) && server.isServer && keptMembers(of: server).contains(host.address.endpoint)
          && known.contains { $0.name == server.name && $0.endpoint == server.address.endpoint && $0.status == .failed }
      })
    else { return }
    let entry = world.entries[host.home]
    if entry.listsRunningMachines, !entry.covers(old) {
      wrongJoins.append(.movedTag)
    } else {
      fail("\(host.label) follows \(servers.labels), although \(old.label) still runs")
    }
  }

  private func checkHandedOn(_ host: Host, _ seed: Host, _ dial: Dial) {
    if seed.role == .foreign, host.role != .member { fail("\(host.label) joins another product") }
    for (giver, taker) in [(host, seed), (seed, host)] {
      if giver.tags["port"] != nil, world.node(of: giver).localMember.tags["port"] == nil {
        fail("\(giver.label) is joined before the end of its start")
      }
      guard max(giver.past.lastChange, taker.past.lastChange) < dial.start else { continue }
      let given: ClusterView = world.node(of: giver).view
      let taken: ClusterView = world.node(of: taker).view
      for member in given.live.values
      where taken.lists(member.name, elsewhereThan: member.endpoint)
        && (host.role != .member || member.name != host.name)
      {
        fail("\(giver.label) and \(taker.label) are joined, although a name is live at two addresses")
      }
      // The manual states that at most eight are pinged.
      for server in given.servers.filter({ taken.servers[$0.key] != nil && $0.value.count <= 8 }).values.joined()
      where !given.suspects.contains(server.name) && taken.live[server.name] == nil
        && world.host(at: server.endpoint).map(world.isRunning) != true
      {
        fail("\(giver.label) tells \(taker.label) that a dead server is alive")
      }
    }
  }

  /// Checks that `doctor` predicts what the agent does with a seed, unless something has changed since its lookup.
  func checkDoctor(on host: Host, _ seed: Seed, dialedAt start: GossipInstant, joins: Bool) {
    let changes: [GossipInstant] = [lastChange] + world.running.map(\.past.lastChange)
    guard let agent = host.agent, host.past.found.contains(seed.endpoint), !world.entries[host.home].fails,
      let lookup = host.past.lastLookup.take(), lookup <= start, changes.allSatisfy({ $0 < lookup })
    else { return }
    func view(of side: Host) -> ClusterView {
      world.node(of: side).localState(isJoin: false, origin: 0).view(of: side.name)
    }
    var own: ClusterView = host.role == .member ? world.node(of: host).view : view(of: host)
    own.raftVoters = world.voters(of: [own.node].compactMap(\.self), askedBy: host)
    var forecast = JoinForecast(own: own, terms: agent.loop.terms)
    for found in host.past.found where found != host.address.endpoint {
      var other: ClusterView? = world.connect(from: host, to: found).host.map(view)
      let servers: [Member] = other.map(own.serversToAsk) ?? []
      other?.raftVoters = world.voters(of: servers, askedBy: host)
      forecast.add(other, at: found)
    }
    var answers: [KnownNode: PingResult] = [:]
    while true {
      do {
        let obstacle: JoinObstacle? = try forecast.obstacles(answers: answers)[seed.endpoint]
        // In the program's first second, the agent may still have results from before it was up.
        let hasJustStarted: Bool = host.past.firstFind.map { $0.duration(to: world.now) < .seconds(1) } ?? false
        if (obstacle == nil) == joins || hasJustStarted && lookup != host.past.firstFind { return }
        return fail(
          "\(host.label) joins \(seed.endpoint): \(joins), but doctor says \(obstacle?.fault(side: "this node").explanation.cause ?? "ok")"
        )
      } catch {
        for node in error.nodes { answers[node] = world.ping(node, from: host).result }
      }
    }
  }

  func checkJoined(_ host: Host) {
    let isListed: Bool = world.gossip.machines.contains {
      $0.address != host.address && $0.node.member(host.name)?.endpoint == host.address.endpoint
    }
    if !isListed { fail("\(host.label) says joined, but no member lists it there") }
  }

  /// Without `expect`, or with several regions, gossip cannot tell whether there has been only one cluster.
  func checkMergeWarning(of host: Host) {
    mergeWarnings += 1
    let isPlain: Bool = world.hosts.allSatisfy { $0.tags["region"] == nil && (!$0.isServer || $0.expect != nil) }
    if elections == 1, isPlain { fail("\(host.label) says that clusters have merged, but there is only one") }
  }

  func checkRemoval(of name: String, at endpoint: HostPort, by host: Host) {
    world.tell("\(host.label) removes the server \(name)")
    guard let server = world.host(at: endpoint), server.name == name, server.home == host.home else { return }
    if server.role == .server, world.isRunning(server), world.entries[host.home].homes.contains(host.home) {
      fail("\(host.label) removes the running server \(server.label)")
    }
  }
}
