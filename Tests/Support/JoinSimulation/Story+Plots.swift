import GossipCore
import JoinPrimitives
import SimulationKit

extension Story {
  /// An order of faults that chance rarely brings. Each tenth seed plays one, with its own timing and workers.
  ///
  /// The agents know enough to get these right, so no ending is excused.
  enum Plot: CaseIterable, Comparable {
    case onlyServerReturns, slowOldServers, deadOldServer, newServersMeetFirst, serversMoveApart, workerMissesServers
    case splitOff, entryRemoved
    // With two clusters:
    case workerMissesMove, nameReused, workerOfLoneServer, workerGoesOver, namesakesMove, replacedServersReturn
    case newWorkerFindsBoth, workerIsTaken, shortPartition

    init?(seed: UInt64) {
      guard seed % 10 == 4 else { return nil }
      self = Self.allCases[Int(seed / 10) % Self.allCases.count]
    }

    var servers: Int { [.onlyServerReturns, .shortPartition].contains(self) ? 1 : 3 }

    var clusters: Int { self < .workerMissesMove ? 1 : 2 }
  }

  func play(_ plot: Plot) {
    world.tell("the plot \(plot) begins")
    let servers: [Host] = world.hosts.filter { $0.home == 0 && $0.role == .server }
    let workers: [Host] = world.hosts.filter { $0.home == 0 && $0.role != .server }
    let others: [Host] = world.hosts.filter { $0.home == 1 && $0.role == .server }
    switch plot {
    case .onlyServerReturns:
      world.entries[0].findsStopped = true
      kill(servers, for: 20)
      for worker in workers { worker.agent = nil }
      world.start(servers[0])
      awaitHealing(within: 7)
    case .slowOldServers, .deadOldServer:
      if plot == .deadOldServer { destroy(servers[0]) }
      for server in servers where plot == .slowOldServers { server.lag = .seconds(1.2) }
      for _ in servers { add(.server, to: 0) }
      awaitHealing(within: 40)
    case .newServersMeetFirst:
      // To the old servers, they look like a cluster.
      (world.referee.isOrderly, world.referee.mayHaveStrangers) = (false, true)
      cutOff((0..<2).map { _ in add(.server, to: 0) { $0.tags["expect"] = nil } }, for: 15)
      awaitHealing(within: 40)
    case .serversMoveApart:
      for server in servers { server.tags["expect"] = nil }
      kill(servers, for: 15)
      restart(servers, moves: true)
      cutOff([servers[0]] + workers, for: 20)
      awaitHealing(within: 60)
    case .workerMissesServers:
      kill([workers[0]], for: 0)
      for _ in servers { add(.server, to: 0) }
      wait(15)
      world.entries[0].fails = true
      restart([workers[0]], moves: true)
      awaitHealing(within: 90)
    case .splitOff:
      kill([servers[0]], for: 15)
      world.entries[0].fails = true
      (servers[0].number, servers[0].tags["expect"]) = (nextNumber(), "1")
      world.start(servers[0])
      wait(10)
      if world.referee.listed(by: servers[0]).count > 1 { world.referee.fail("1: a server that was split off returns") }
    case .entryRemoved:
      destroy(workers[0])
      add(.worker, to: 0, named: workers[0].name)
      wait(6)
      changeEntries(of: 0, to: [], reloads: true)
      wait(50)
    case .workerMissesMove:
      kill(workers + servers, for: 0)
      restart(servers, moves: true)
      wait(10)
      // Only the worker meets the other cluster, and first.
      for server in servers { (server.agent, server.lag) = (nil, .seconds(0.5)) }
      world.entries[0].homes = [0, 1]
      world.start(workers[0])
      awaitHealing(within: 20)
    case .nameReused:
      [servers[0], others[0]].forEach(destroy)
      add(.server, to: 1, named: servers[0].name)
      wait(20)
      findBothClusters()
    case .workerOfLoneServer:
      kill(workers + servers, for: 0)
      world.start(servers[0])
      add(.worker, to: 0)
      wait(5)
      findBothClusters()
    case .workerGoesOver:
      kill(workers + servers, for: 0)
      (workers[0].home, workers[0].saved, workers[0].past) = (1, nil, Referee.Past())
      world.start(workers[0])
      wait(5)
      world.start(servers[0])
      wait(10)
    case .namesakesMove:
      findBothClusters()
      kill(servers.dropFirst() + world.hosts.filter { $0.home == 1 }, for: 0)
      restart(others, moves: true)
      wait(25)
      cutOff([servers[0]], for: 40)
    case .replacedServersReturn:
      kill(servers + workers.dropFirst(), for: 0)
      bringIn(workers[0], by: others[0])
      wait(45)
      restart(servers, moves: true)
      wait(20)
    case .newWorkerFindsBoth:
      world.entries[0].homes = [0, 1]
      add(workers[0].role, to: 0)
      wait(8)
    case .workerIsTaken:
      findBothClusters()
      kill(world.hosts, for: 0)
      [workers[0], others[0]].forEach(world.start)
      wait(4)
      bringIn(workers[0], by: others[0])
      servers.forEach(world.start)
      wait(20)
    case .shortPartition:
      // A rejoin check may come while the server is suspected, but has not failed.
      wait(Int.random(in: 0...15, using: &world.random))
      world.entries[0].homes = [0, 1]
      cutOff(servers, for: 3)
      wait(8)
    }
    switch world.referee.ending {
    case nil, .violation: break
    case let ending?: world.referee.ending = .violation("the plot \(plot) ends as \(ending)")
    }
  }

  private func wait(_ seconds: Int) { world.run(for: .seconds(seconds)) }

  private func kill(_ hosts: [Host], for seconds: Int) {
    world.tell("\(hosts.map(\.label).joined(separator: ", ")) are killed")
    for host in hosts { world.stop(host, withAgent: true) }
    world.referee.isOrderly = false
    wait(seconds)
  }

  private func cutOff(_ hosts: [Host], for seconds: Int) {
    world.tell("\(hosts.map(\.label).joined(separator: ", ")) are cut off for \(seconds) s")
    for host in hosts { host.zone = 1 }
    world.applyZones()
    wait(seconds)
    for host in hosts { host.zone = 0 }
    world.applyZones()
  }

  private func bringIn(_ worker: Host, by server: Host) {
    world.tell("\(server.label) brings in \(worker.label) by the program's own join")
    for (giver, taker) in [(server, worker), (worker, server)] {
      let state: StreamMessage = .pushPull(world.node(of: giver).localState(isJoin: true, origin: 0))
      _ = world.gossip.send(state, to: taker.machine, from: giver.address)
    }
  }

  private func findBothClusters() {
    changeEntries(of: 0, to: [0, 1])
    wait(20)
  }
}
