import GossipCore
import JoinMembership
import JoinPrimitives
import SimulationKit

// What an agent must never do or say, however the own join ends.
extension Referee {
  /// Checks a join, before anything is sent.
  func checkJoin(_ dial: Dial, by host: Host) {
    guard let seed = world.host(at: dial.seed.endpoint) else { return }
    if !listed(by: host).contains(seed) { world.tell("\(host.label) joins \(seed.label), from \(dial.terms.source)") }
    if dial.terms.source != .command, !host.past.wanted.contains(dial.seed.endpoint) {
      fail("\(host.label) joins \(seed.label) because of a removed entry")
    }
    // No decision can know what happens while it is made.
    if lastChange < dial.start { checkHandedOn(host, seed, dial) }
    if dial.terms.source == .entry { noteException(host, joining: seed) }
    host.past.lastChange = world.now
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
      for server in given.servers.filter({ taken.servers[$0.key] != nil }).values.joined()
      where !given.suspects.contains(server.name) && taken.live[server.name] == nil
        && world.host(at: server.endpoint).map(world.isRunning) != true
      {
        fail("\(giver.label) tells \(taker.label) that a dead server is alive")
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
