extension Story {
  /// An order of faults that chance rarely brings. Each tenth seed plays one, with its own timing and workers.
  ///
  /// The agents know enough to get these right, however the own join ends.
  enum Plot: CaseIterable, Comparable {
    case onlyServerReturns, slowOldServers, deadOldServer, newServersMeetFirst, serversMoveApart, workerMissesServers
    case quickRestart, entryRemoved
    // With two clusters:
    case workerMissesMove, nameReused, workerOfLoneServer, workerGoesOver, namesakesMove
    case newWorkerFindsBoth, shortPartition, serversAreDown, workerReturnsFirst, onlyServerFindsBoth

    init?(seed: UInt64) {
      guard seed % 10 == 4, Fleet(seed: seed) == nil else { return nil }
      self = Self.allCases[Int(seed / 10) % Self.allCases.count]
    }

    var servers: Int { [.onlyServerReturns, .shortPartition, .onlyServerFindsBoth].contains(self) ? 1 : 3 }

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
      expectWholeClusters(within: 7)
    case .slowOldServers, .deadOldServer:
      if plot == .deadOldServer { destroy([servers[0]]) }
      for server in servers where plot == .slowOldServers { server.lag = .seconds(1.2) }
      for _ in servers { add(.server, to: 0) }
      expectWholeClusters(within: 40)
    case .newServersMeetFirst:
      cutOff((0..<2).map { _ in add(.server, to: 0) { $0.tags["expect"] = nil } }, for: 15)
      expectWholeClusters(within: 40)
    case .serversMoveApart:
      for server in servers { server.tags["expect"] = nil }
      kill(servers, for: 15)
      restart(servers, moves: true)
      cutOff([servers[0]] + workers, for: 20)
      expectWholeClusters(within: 60)
    case .workerMissesServers:
      kill([workers[0]], for: 0)
      for _ in servers { add(.server, to: 0) }
      wait(15)
      world.entries[0].fails = true
      restart([workers[0]], moves: true)
      expectWholeClusters(within: 90)
    case .quickRestart:
      // A server has its members 5 s after the end of its start, which takes up to 2 s.
      restart([servers[0]], moves: false)
      wait(7)
      let listed: [Host] = world.referee.listed(by: servers[0])
      if listed.count < world.hosts.count { world.referee.fail("\(servers[0].label) lacks its members") }
    case .entryRemoved:
      destroy([workers[0]])
      add(.worker, to: 0, named: workers[0].name)
      wait(6)
      changeEntries(of: 0, to: [], reloads: true)
      wait(50)
    case .workerMissesMove:
      kill(workers + servers, for: 0)
      restart(servers, moves: true)
      wait(10)
      // Only the worker meets the other cluster, and first.
      for server in servers {
        server.agent = nil
        server.lag = .seconds(0.5)
      }
      world.entries[0].homes = [0, 1]
      world.start(workers[0])
      expectWholeClusters(within: 20)
    case .nameReused:
      destroy([servers[0], others[0]])
      add(.server, to: 1, named: servers[0].name)
      wait(20)
      findBothClusters()
    case .workerOfLoneServer:
      kill(workers + servers, for: 0)
      world.start(servers[0])
      add(.worker, to: 0)
      wait(12)
      findBothClusters()
    case .workerGoesOver:
      kill(workers + servers, for: 0)
      workers[0].home = 1
      workers[0].saved = nil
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
    case .newWorkerFindsBoth:
      world.entries[0].homes = [0, 1]
      add(workers[0].role, to: 0)
      wait(8)
    case .serversAreDown:
      findBothClusters()
      kill(servers, for: 30)
      if workers[0].role == .worker { world.startAgent(on: workers[0]) }
      wait(50)
    case .workerReturnsFirst:
      world.entries[0].findsStopped = true
      findBothClusters()
      kill(servers + workers, for: 0)
      start([workers[0]])
      wait(30)
    case .onlyServerFindsBoth:
      findBothClusters()
      kill(servers, for: 1)
      start(servers)
      wait(10)
    case .shortPartition:
      // A rejoin check may come while the server is suspected, but has not failed.
      wait(world.pick(Array(0...15)))
      world.entries[0].homes = [0, 1]
      cutOff(servers, for: 3)
      wait(8)
    }
  }

  func cutOff(_ hosts: [Host], for seconds: Int) {
    world.tell("\(hosts.labels) are cut off for \(seconds) s")
    for host in hosts { host.zone = 1 }
    world.applyZones()
    wait(seconds)
    mend()
  }

  private func findBothClusters() {
    changeEntries(of: 0, to: [0, 1])
    wait(20)
  }
}
