extension Story {
  /// A plot with so many workers that only some take part in each rejoin check. It must end right, like any plot.
  enum Fleet: CaseIterable {
    /// The entry has begun to find staging too, and then production's servers are away for up to 35 s.
    case serversAreCutOff, onlyServerReboots
    /// All servers are replaced, and the entry still finds the addresses of the old ones. If those are silent, the
    /// agents need `follow-without-evidence`.
    case listKeepsDeadServers, replacementReusesAddress

    init?(seed: UInt64) {
      guard (10_000..<10_100).contains(seed) else { return nil }
      self = Self.allCases[Int(seed) % Self.allCases.count]
    }

    static let workers: [Int] = Array(12...16)

    var servers: Int { [.onlyServerReboots, .replacementReusesAddress].contains(self) ? 1 : 3 }

    var clusters: Int { [.serversAreCutOff, .onlyServerReboots].contains(self) ? 2 : 1 }
  }

  func play(_ fleet: Fleet) {
    world.tell("the plot \(fleet) begins")
    let servers = hosts(of: 0).filter(\.isServer)
    world.entries[0].findsStopped = true
    world.entries[0].findsDestroyed = true
    switch fleet {
    case .serversAreCutOff:
      findStaging()
      cutOff(servers, for: world.pick(Array(20...35)))
    case .onlyServerReboots:
      findStaging()
      kill(servers, for: world.pick(Array(20...35)))
      start(servers)
    case .listKeepsDeadServers:
      destroy(servers)
      for _ in servers { add(.server, to: 0) }
      expectWholeClusters(within: 75)
    case .replacementReusesAddress:
      destroy(servers)
      add(.server, to: 0) { $0.number = servers[0].number }
      // That is less than the wait for a lost server.
      expectWholeClusters(within: 40)
    }
    wait(10)
  }

  /// Lets the entry find the other cluster, for so short a time that only some workers meet it.
  private func findStaging() {
    world.tell("the entries of cluster 0 find [0, 1]")
    world.entries[0].homes = [0, 1]
    wait(world.pick(Array(0...20)))
  }
}
