import GossipCore
import JoinMembership

extension Story {
  private enum Fault: CaseIterable {
    case kill, restart, restartServers, restartAll, restartAgent, move, moveServers
    case replace, replaceServers, addServers, addWorker, transferWorker
    case partition, mend, outage, changeEntries, foreignSeed
  }

  func causeFault() {
    let home: Int = world.chance(0.7) ? 0 : homes.upperBound - 1
    let hosts: [Host] = world.hosts.filter { $0.home == home && !$0.isDestroyed && $0.role != .foreign }
    let servers: [Host] = hosts.filter { $0.role == .server }
    guard let host = hosts.randomElement(using: &world.random),
      let fault = Fault.allCases.randomElement(using: &world.random)
    else { return }
    switch fault {
    case .kill:
      for victim in world.chance(0.3) ? servers : [host] {
        world.tell("\(victim.label) is killed")
        world.stop(victim, withAgent: world.chance(0.5))
      }
      world.referee.isOrderly = false
    case .restart, .move: restart([host], moves: fault == .move)
    case .restartServers, .moveServers: restart(servers, moves: fault == .moveServers)
    case .restartAll: restart(hosts, moves: world.chance(0.3))
    case .restartAgent where host.role != .member && host.hasAgent:
      world.tell("the sidecar of \(host.label) restarts")
      host.agent = SimulatedAgent(on: host, in: world)
    case .replace: replace([host])
    case .replaceServers: replace(servers)
    case .addServers:
      if servers.count > 1, world.chance(0.3) {
        world.tell("\(servers[0].label) is destroyed")
        destroy(servers[0])
      }
      let count: Int = size > 1 && world.chance(0.5) ? size : 1
      let expects: Bool = size > 1 && world.chance(0.6)
      let new: [Host] = (0..<count).map { _ in add(.server, to: home) { if !expects { $0.tags["expect"] = nil } } }
      world.tell("\(new.map(\.label).joined(separator: ", ")) start, with expect: \(expects)")
      if !world.referee.isOrderly || !kind.hasServers { world.referee.mayHaveStrangers = true }
    case .addWorker:
      let hasAgent: Bool = !world.entries[home].findsWorkers || world.chance(0.5)
      let new: Host = add(hasAgent && world.chance(0.4) ? .member : .worker, to: home) { $0.hasAgent = hasAgent }
      world.tell("\(new.label) starts, with an agent: \(hasAgent)")
      if kind == .nomad { world.referee.mayHaveStrangers = true }
    case .transferWorker where homes.count > 1 && host.role != .server:
      guard world.hosts.count(where: { $0.name == host.name }) == 1 else { return }
      destroy(host)
      let new: Host = add(host.role, to: 1 - home, named: host.name)
      world.tell("\(host.label) is created again in the other cluster, as \(new.label)")
    case .partition:
      for host in world.hosts { host.zone = world.chance(0.4) ? 1 : 0 }
      world.tell("\(world.hosts.filter { $0.zone == 1 }.map(\.label).joined(separator: ", ")) are cut off")
      world.applyZones()
      world.referee.isOrderly = false
    case .mend:
      world.tell("all partitions end")
      for host in world.hosts { host.zone = 0 }
      world.applyZones()
    case .outage:
      world.entries[home].fails.toggle()
      world.tell("the lookups of cluster \(home) fail: \(world.entries[home].fails)")
    case .changeEntries where homes.count > 1:
      changeEntries(of: home, to: [[0], [1], [0, 1]].randomElement(using: &world.random) ?? [])
    case .foreignSeed where kind != .serf:
      world.entries[home].findsForeign = true
      world.tell("the entries of cluster \(home) find \(add(.foreign, to: home) { $0.hasAgent = false }.label)")
    case .restartAgent, .transferWorker, .changeEntries, .foreignSeed: causeFault()
    }
  }

  /// Changes what an entry finds, or replaces the entry itself.
  func changeEntries(of home: Int, to found: Set<Int>, reloads: Bool = false) {
    let reloads: Bool = reloads || world.chance(0.5)
    world.tell("the entries of cluster \(home) find \(found.sorted()), by a reload: \(reloads)")
    world.entries[home].homes = found
    if !found.contains(home) { world.referee.isOrderly = false }
    guard reloads else { return }
    world.entries[home].identity += "\(home)"
    for host in world.hosts where host.home == home {
      // A sidecar notices the loss of a member a moment later.
      let hasChanged: Bool = host.past.lastChange.duration(to: world.now) < .seconds(4)
      if !hasChanged { host.past.wanted = Set(world.node(of: host).members.filter(\.isLive).map(\.endpoint)) }
      host.agent?.reload()
    }
  }

  /// In a healthy cluster, a server has its members 5 s after the end of its start, which takes up to 2 s.
  func restartAndExpectSpeed() {
    let host: Host = world.hosts[0]
    let count: Int = world.referee.listed(by: host).count
    restart([host], moves: false)
    world.run(for: .seconds(7))
    if world.referee.listed(by: host).count < count { world.referee.fail("2: \(host.label) lacks its members") }
  }

  func restart(_ hosts: [Host], moves: Bool) {
    let dropsExpect: Bool = world.chance(0.3)
    for host in hosts { world.stop(host, withAgent: moves || world.chance(0.5)) }
    for host in hosts {
      let label: String = host.label
      if moves { host.number = nextNumber() }
      if dropsExpect, host.role == .server, !host.past.servers.isEmpty { host.tags["expect"] = nil }
      let lacksExpect: Bool = host.role == .server && host.tags["expect"] == nil
      world.tell("\(label) restarts as \(host.label)\(lacksExpect ? ", without expect" : "")")
      world.start(host)
    }
    if hosts.count > 1 || moves { world.referee.isOrderly = false }
  }

  private func replace(_ hosts: [Host]) {
    let keepsNames: Bool = world.chance(0.4)
    hosts.forEach(destroy)
    for host in hosts {
      world.tell(
        "\(host.label) is replaced by \(add(host.role, to: host.home, named: keepsNames ? host.name : nil).label)")
    }
    (world.referee.isOrderly, world.referee.mayHaveStrangers) = (false, true)
  }

  func destroy(_ host: Host) {
    world.stop(host, withAgent: true)
    host.isDestroyed = true
  }
}
