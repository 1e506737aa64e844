// What operators do.
extension Story {
  /// How the clusters come to be.
  private enum Opening {
    case allAtOnce, packageFile, bootstrapServerLast, undoneMerge
  }

  private static let packageTags: [String: String] = ["server": "true", "expect": "1"]

  func open() {
    let unusual: [Opening] = [.packageFile, .bootstrapServerLast] + (homes.count > 1 ? [.undoneMerge] : [])
    let opening: Opening = !hasPlot && kind == .dkron && world.chance(0.3) ? world.pick(unusual) : .allAtOnce
    world.tell("the opening is \(opening)")
    if opening == .undoneMerge { world.entries[1].homes = [0] }
    for home in homes {
      switch opening {
      case .packageFile where home == 0:
        startWithPackageFile(Array(repeating: .server, count: size), in: home, expect: size)
        addWorkers(to: home)
      case .bootstrapServerLast where home == 0:
        for _ in 1..<size { add(.server, to: home) { $0.tags["expect"] = nil } }
        addWorkers(to: home)
        wait(world.chance(0.8) ? 20 : 200)
        add(.server, to: home) { $0.tags["expect"] = "1" }
      default:
        for _ in 0..<size { add(.server, to: home) }
        addWorkers(to: home)
      }
    }
    wait(15)
    if opening == .undoneMerge { undoMerge() }
    for host in world.hosts { host.isFounder = true }
  }

  private func addWorkers(to home: Int) {
    let usualCounts = homes.count > 1 ? [1, 2] : [1, 2, 3]
    for _ in 0..<world.pick(fleet != nil && home == 0 ? Fleet.workers : usualCounts) {
      add(world.chance(0.35) ? .member : .worker, to: home)
    }
  }

  /// Separates two clusters that merged because the green cluster was started with the blue cluster's entry. Both
  /// clusters start again from scratch, and only their agents keep their data.
  private func undoMerge() {
    kill(world.hosts, for: 0)
    for host in world.hosts { host.past.election = nil }
    world.referee.wrongJoins = []
    changeEntries(of: 1, to: [1], reloads: true)
    for home in world.chance(0.75) ? [1, 0] : [0, 1] {
      for host in hosts(of: home) {
        start([host])
        wait(5)
      }
      wait(10)
    }
  }

  /// New machines first run with the file of Dkron's package. Then it is corrected, and Dkron's data is deleted.
  func startWithPackageFile(_ roles: [Host.Role], in home: Int, expect: Int?) {
    let new: [Host] = roles.map { add($0, to: home, prepare: givePackageFile) }
    wait(25)
    world.tell("\(new.labels) get the right file, and lose their data")
    for host in new {
      world.stop(host, withAgent: world.chance(0.7))
      host.hasPackageFile = false
      host.tags = tags(of: host.role)
      if host.role == .server { host.tags["expect"] = expect.map(String.init) }
      host.past.election = nil
    }
    start(new)
  }

  private func givePackageFile(to host: Host) {
    host.hasPackageFile = true
    host.tags.merge(Self.packageTags) { $1 }
  }

  func wipe(_ servers: [Host]) {
    let withAgent: Bool = world.chance(0.5)
    world.tell("\(servers.labels) stop, and lose their data; their agents too: \(withAgent)")
    for host in servers {
      world.stop(host, withAgent: withAgent)
      if withAgent { host.saved = nil }
      host.tags["expect"] = size > 1 || host === servers[0] ? "\(size)" : nil
      host.isFounder = false
      host.past.election = nil
    }
    wait(world.pick([1, 20]))
    start(servers)
  }

  func replaceWithOverlap(_ servers: [Host], in home: Int) {
    if kind == .dkron, size == 1 { world.referee.hasSelfElectedReplacement = true }
    for _ in 0..<size { add(.server, to: home) }
    wait(20)
    destroy(servers)
  }

  /// A cluster returns at new addresses. Meanwhile, a new worker of the other one has got one of the old ones.
  func giveAwayAddress(of host: Host) {
    let number: Int = host.number
    restart(hosts(of: host.home), moves: true)
    add(.worker, to: 1 - host.home) { $0.number = number }
  }

  /// The entry also finds a forgotten machine. Then a worker starts.
  func addStrayServer() {
    add(.stray, to: 0) {
      givePackageFile(to: $0)
      $0.hasEntry = false
    }
    wait(5)
    add(.worker, to: 0)
  }
}
