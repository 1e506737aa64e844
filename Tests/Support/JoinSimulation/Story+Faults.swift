import GossipCore
import JoinMembership

extension Story {
  private enum Fault: CaseIterable {
    case kill, restart, restartServers, restartAll, restartAgent, move, moveServers
    case replace, replaceServers, addServers, addWorker, transferWorker
    case partition, mend, outage, changeEntries, foreignSeed
    case wipe, packageFile, replaceWithOverlap, reuseAddress, giveAwayAddress
  }

  func causeFault() {
    let home: Int = world.chance(0.7) ? 0 : homes.upperBound - 1
    let hosts: [Host] = hosts(of: home)
    let servers: [Host] = hosts.filter { $0.role == .server }
    let host: Host = world.pick(hosts)
    let fault: Fault = world.pick(Fault.allCases)
    switch fault {
    case .kill:
      for victim in world.chance(0.3) ? servers : [host] {
        world.tell("\(victim.label) is killed")
        world.stop(victim, withAgent: world.chance(0.5))
      }
    case .restart, .move: restart([host], moves: fault == .move)
    case .restartServers, .moveServers: restart(servers, moves: fault == .moveServers)
    case .restartAll: restart(hosts, moves: world.chance(0.3))
    case .restartAgent where host.role != .member:
      world.tell("the sidecar of \(host.label) restarts")
      world.startAgent(on: host)
    case .replace: replace([host])
    case .replaceServers: replace(servers)
    case .addServers:
      if servers.count > 1, world.chance(0.3) { destroy([servers[0]]) }
      let count: Int = size > 1 && world.chance(0.5) ? size : 1
      let expects: Bool = size > 1 && world.chance(0.6)
      for _ in 0..<count { add(.server, to: home) { if !expects { $0.tags["expect"] = nil } } }
    case .addWorker:
      let hasEntry: Bool = !world.entries[home].findsWorkers || world.chance(0.5)
      add(hasEntry && world.chance(0.4) ? .member : .worker, to: home) { $0.hasEntry = hasEntry }
    case .transferWorker where homes.count > 1 && host.role != .server:
      guard world.hosts.count(where: { $0.name == host.name }) == 1 else { return }
      destroy([host])
      add(host.role, to: 1 - home, named: host.name)
    case .partition:
      for host in world.hosts { host.zone = world.chance(0.4) ? 1 : 0 }
      world.tell("\(world.hosts.filter { $0.zone == 1 }.labels) are cut off")
      world.applyZones()
      world.referee.notePartition()
    case .mend: mend()
    case .outage:
      world.entries[home].fails.toggle()
      world.tell("the lookups of cluster \(home) fail: \(world.entries[home].fails)")
    case .changeEntries where homes.count > 1: changeEntries(of: home, to: world.pick([[0], [1], [0, 1]]))
    case .foreignSeed where kind != .serf:
      world.entries[home].findsForeign = true
      add(.foreign, to: home) { $0.hasEntry = false }
    case .wipe where kind.hasServers: wipe(servers)
    case .packageFile where kind == .dkron:
      startWithPackageFile([world.pick([.server, .worker])], in: home, expect: size > 1 ? size : nil)
    case .replaceWithOverlap where kind.hasServers: replaceWithOverlap(servers, in: home)
    case .reuseAddress:
      destroy([host])
      add(host.role, to: home) { $0.number = host.number }
    case .giveAwayAddress where homes.count > 1: giveAwayAddress(of: host)
    case .restartAgent, .transferWorker, .changeEntries, .foreignSeed, .wipe, .packageFile, .replaceWithOverlap,
      .giveAwayAddress:
      causeFault()
    }
  }

  /// Changes what an entry finds, or replaces the entry itself.
  func changeEntries(of home: Int, to found: Set<Int>, reloads: Bool = false) {
    let reloads: Bool = reloads || world.chance(0.5)
    world.tell("the entries of cluster \(home) find \(found.sorted()), by a reload: \(reloads)")
    world.entries[home].homes = found
    guard reloads else { return }
    world.entries[home].identity += "\(home)"
    for host in world.hosts where host.home == home {
      // A sidecar notices the loss of a member a moment later.
      let hasChanged: Bool = host.past.lastChange.duration(to: world.now) < .seconds(4)
      if !hasChanged { host.past.wanted = Set(world.node(of: host).members.filter(\.isLive).map(\.endpoint)) }
      host.agent?.reload()
    }
  }

  func mend() {
    world.tell("all partitions end")
    for host in world.hosts { host.zone = 0 }
    world.applyZones()
  }

  func restart(_ hosts: [Host], moves: Bool) {
    let dropsExpect: Bool = world.chance(0.3)
    world.tell("\(hosts.labels) stop")
    for host in hosts {
      world.stop(host, withAgent: moves || world.chance(0.5))
      if moves { host.number = nextNumber() }
      if dropsExpect, host.role == .server, host.isFounder { host.tags["expect"] = nil }
    }
    start(hosts)
  }

  private func replace(_ hosts: [Host]) {
    let keepsNames: Bool = world.chance(0.4)
    destroy(hosts)
    for host in hosts { add(host.role, to: host.home, named: keepsNames ? host.name : nil) }
  }

  func kill(_ hosts: [Host], for seconds: Int) {
    world.tell("\(hosts.labels) are killed")
    for host in hosts { world.stop(host, withAgent: true) }
    wait(seconds)
  }

  func destroy(_ hosts: [Host]) {
    world.tell("\(hosts.labels) are destroyed")
    for host in hosts {
      world.stop(host, withAgent: true)
      host.isDestroyed = true
    }
    world.applyZones()
  }
}
