import GossipCore
import JoinMembership
import JoinPrimitives

/// One play: one or two clusters start, meet random faults and operations, and then have calm.
///
/// The real retry loop, decision, sidecar and gossip node run on one clock. What the story does depends only on its
/// seed, so that it is the same with our agents and with the own join.
final class Story {
  enum Kind: CaseIterable {
    case dkron, consul, nomad, consulWAN, serf

    var hasServers: Bool { ![.consulWAN, .serf].contains(self) }
  }

  let world: World
  let kind: Kind
  let size: Int
  let homes: Range<Int>
  let plot: Plot?
  let fleet: Fleet?
  private let hasEqualNames: Bool
  private var lastNumber: Int = 0

  init(seed: UInt64, joiner: World.Joiner) {
    world = World(seed: seed, joiner: joiner)
    plot = Plot(seed: seed)
    fleet = Fleet(seed: seed)
    let isRandom = plot == nil && fleet == nil
    kind = !isRandom || world.chance(0.5) ? .dkron : world.pick(Kind.allCases)
    size = plot?.servers ?? fleet?.servers ?? (kind.hasServers && world.chance(0.3) ? 1 : 3)
    homes = 0..<(plot?.clusters ?? fleet?.clusters ?? (kind.hasServers && world.chance(0.6) ? 2 : 1))
    hasEqualNames = isRandom ? homes.count > 1 && world.chance(0.25) : plot == .namesakesMove
    let findsWorkers: Bool = isRandom && (!kind.hasServers || world.chance(0.4))
    let findsStopped: Bool = world.chance(0.6)
    world.entries = homes.map {
      World.Entry(
        identity: "first", homes: [$0], findsWorkers: findsWorkers, findsStopped: findsStopped,
        isCloud: !seed.isMultiple(of: 3), followsWithoutEvidence: Fleet(seed: seed) == .listKeepsDeadServers)
    }
    world.removesDeadServers = kind == .dkron && world.chance(0.3)
    world.tell("\(homes.count) of \(kind); entries find workers: \(findsWorkers), stopped nodes: \(findsStopped)")
  }

  var hasPlot: Bool { plot != nil || fleet != nil }

  /// Returns the seconds of calm after which all is right; nil if that takes longer than `limit`.
  func play(limit: Int) -> Int? {
    open()
    if let plot {
      play(plot)
    } else if let fleet {
      play(fleet)
    } else {
      improvise()
    }
    calm()
    let referee: Referee = world.referee
    var seconds: Int = 0
    while seconds < limit, referee.violation == nil, referee.lastingFault == nil, referee.gap != nil {
      wait(1)
      seconds += 1
    }
    let gap: String? = referee.gap
    // An election may be on its way.
    wait(2)
    if let fault = referee.lastingFault ?? gap {
      world.tell(fault)
      if hasPlot { referee.fail("the plot ends wrong: \(fault)") }
      return nil
    }
    if world.joiner == .agents, homes.count > 1, world.chance(0.1) { mergeOnRequest() }
    return seconds
  }

  private func improvise() {
    if kind == .dkron, world.chance(0.02) { return addStrayServer() }
    if homes.count > 1, world.chance(0.5) {
      changeEntries(of: 0, to: world.chance(0.7) ? [0, 1] : [1])
      wait(18)
    }
    for _ in 0..<world.pick([1, 2, 3, 4, 5]) {
      causeFault()
      world.run(for: .seconds((world.chance(0.4) ? 2 : 35) * world.random.fraction()))
    }
  }

  func wait(_ seconds: Int) { world.run(for: .seconds(seconds)) }

  func hosts(of home: Int) -> [Host] {
    world.hosts.filter { $0.home == home && !$0.isDestroyed && $0.role != .foreign }
  }

  func start(_ hosts: [Host]) {
    for host in hosts {
      let expect: String = host.isServer ? ", with expect \(host.expect ?? 0)" : ""
      world.tell("\(host.label) starts in cluster \(host.home)\(expect)\(host.hasEntry ? "" : ", without an entry")")
      world.start(host)
    }
  }

  func nextNumber() -> Int {
    lastNumber += 1
    return lastNumber
  }

  /// Starts a host at a new address, without data.
  @discardableResult
  func add(_ role: Host.Role, to home: Int, named name: String? = nil, prepare: (Host) -> Void = { _ in }) -> Host {
    let index: Int = world.hosts.count { $0.home == home }
    let prefix: String = hasEqualNames && index <= size ? "" : ["b", "g"][home]
    let host = Host(
      name
        ?? "\(prefix)\("\(role)".prefix(1))\(prefix.isEmpty ? index : lastNumber + 1)\(kind == .consulWAN ? ".a" : "")",
      role == .server && !kind.hasServers ? .worker : role, number: nextNumber(), tags: tags(of: role), home: home)
    prepare(host)
    start([host])
    return host
  }

  func tags(of role: Host.Role) -> [String: String] {
    let dkron: [String: String] = ["role": "dkron", "version": "4", "port": "1", "rpc_addr": "a"]
    let consul: [String: String] = ["role": "consul", "vsn": "2", "dc": "a"]
    let expect: [String: String] = ["expect": "\(size)"]
    let parts: [[String: String]] =
      switch (kind, role) {
      case (_, .member), (.serf, _): []
      case (.dkron, .foreign): [consul]
      case (_, .foreign), (_, .stray), (.dkron, .worker): [dkron]
      case (.dkron, .server): [dkron, expect, ["server": "true"]]
      case (.consul, .server), (.consulWAN, _): [consul, expect]
      case (.consul, .worker): [consul, world.chance(0.5) ? ["role": "node"] : ["nonvoter": "1"]]
      case (.nomad, .server): [["role": "nomad", "vsn": "1"], expect]
      case (.nomad, .worker): [["role": "nomad", "vsn": "1", "region": "r\(lastNumber)", "expect": "1"]]
      }
    return Dictionary(parts.joined().map { ($0, $1) }) { $1 }
  }

  /// Ends all faults, and gives each cluster its right entry.
  private func calm() {
    world.tell("calm")
    mend()
    for home in homes {
      world.entries[home].fails = false
      world.entries[home].findsForeign = false
      if world.entries[home].homes != [home] { changeEntries(of: home, to: [home], reloads: true) }
    }
    start(world.hosts.filter { !$0.isDestroyed && !world.isRunning($0) })
  }

  /// Ends a plot, and fails unless our agents make each cluster whole in time.
  func expectWholeClusters(within seconds: Int) {
    for _ in 0..<seconds where world.referee.gap != nil { wait(1) }
    if let gap = world.referee.gap { world.referee.fail("after \(seconds) s, \(gap)") }
  }

  /// Lets an operator merge two clusters that have all their servers.
  private func mergeOnRequest() {
    let servers: [[Host]] = homes.map { hosts(of: $0).filter(\.isServer) }
    guard Set(world.hosts.map(\.name)).count == world.hosts.count, world.referee.wrongJoins.isEmpty,
      servers.allSatisfy({ $0.count >= $0.compactMap(\.expect).max() ?? .max })
    else { return }
    if servers[0][0].agent == nil { world.startAgent(on: servers[0][0]) }
    wait(5)
    world.tell("dkron join")
    let warnings: Int = world.referee.mergeWarnings
    servers[0][0].agent?.join(Seed(servers[1][0].address.address, port: 8946))
    for _ in 0..<60 where world.referee.mergeWarnings == warnings { wait(1) }
    if world.referee.mergeWarnings == warnings { world.referee.fail("dkron join has brought no warning of a merge") }
  }
}
