import GossipCore
import JoinMembership
import JoinPrimitives

/// One run: one or two clusters start, meet random faults and changes of entries, and then have calm.
///
/// The real retry loop, decision, sidecar and gossip node run on one clock. A seed always gives the same story.
package final class Story {
  package enum Ending: Sendable, Hashable {
    /// Each cluster is whole, and apart from the other.
    case healed
    case mergedOnRequest
    /// The programs have reached a member that has gone over to the other cluster.
    case mergedByGossip
    /// A program has restarted with entries that find only the other cluster.
    case movedByEntries
    /// A node that had no warning has joined the other cluster, while none of the servers of one side answered.
    case unknowable
    /// New servers could not reach the old ones, and have become a cluster of their own.
    case secondElection
    /// Parts of one cluster stay apart, because they cannot be told from strangers.
    case keptApart
    /// Such parts have met again, and a node that had only ever known one of them has warned of a merge.
    case mistakenForMerge
    case violation(String)
  }

  enum Kind: CaseIterable {
    case dkron, consul, nomad, consulWAN, serf

    var hasServers: Bool { ![.consulWAN, .serf].contains(self) }
  }

  /// Serf frees a name after about 30 s, and exchanges states as often.
  private static let healingTime: Int = 120

  let world: World
  let kind: Kind
  let size: Int
  let homes: Range<Int>
  private let plot: Plot?
  private let hasEqualNames: Bool
  private var lastNumber: Int = 0

  /// Returns the ending for a seed, and what has led to it.
  package static func run(seed: UInt64) -> (ending: Ending, lines: [String]) {
    let story = Story(seed: seed)
    story.run()
    return (story.world.referee.ending ?? .healed, story.world.lines)
  }

  private init(seed: UInt64) {
    world = World(seed: seed)
    plot = Plot(seed: seed)
    kind = plot != nil || world.chance(0.5) ? .dkron : Kind.allCases.randomElement(using: &world.random) ?? .dkron
    size = plot?.servers ?? (kind.hasServers && world.chance(0.3) ? 1 : 3)
    homes = 0..<(plot?.clusters ?? (kind.hasServers && world.chance(0.6) ? 2 : 1))
    hasEqualNames = plot.map { $0 == .namesakesMove } ?? (homes.count > 1 && world.chance(0.25))
    let findsWorkers: Bool = plot == nil && (!kind.hasServers || world.chance(0.4))
    let findsStopped: Bool = world.chance(0.6)
    world.entries = homes.map {
      World.Entry(identity: "first", homes: [$0], findsWorkers: findsWorkers, findsStopped: findsStopped)
    }
    world.tell("\(homes.count) of \(kind); entries find workers: \(findsWorkers), stopped nodes: \(findsStopped)")
  }

  private func run() {
    for home in homes {
      for _ in 0..<size { add(.server, to: home) }
      for _ in 0..<Int.random(in: 1...(homes.count > 1 ? 2 : 3), using: &world.random) {
        add(world.chance(0.35) ? .member : .worker, to: home)
      }
    }
    awaitHealing(within: 40)
    world.run(for: .seconds(11))
    world.referee.mayHaveStrangers = homes.count > 1
    if let plot { return play(plot) }
    if homes.count > 1, world.chance(0.7) {
      changeEntries(of: 0, to: world.chance(0.7) ? [0, 1] : [1])
      world.run(for: .seconds(18))
    } else if world.chance(0.3) {
      restartAndExpectSpeed()
    }
    for _ in 0..<Int.random(in: 1...5, using: &world.random) where world.referee.ending == nil {
      causeFault()
      world.run(for: .seconds((world.chance(0.4) ? 2 : 35) * world.random.fraction()))
    }
    calm()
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
    world.start(host)
    return host
  }

  private func tags(of role: Host.Role) -> [String: String] {
    let dkron: [String: String] = ["role": "dkron", "version": "4", "port": "1", "rpc_addr": "a"]
    let consul: [String: String] = ["role": "consul", "vsn": "2", "dc": "a"]
    let expect: [String: String] = ["expect": "\(size)"]
    let parts: [[String: String]] =
      switch (kind, role) {
      case (_, .member), (.serf, _): []
      case (.dkron, .foreign): [consul]
      case (_, .foreign), (.dkron, .worker): [dkron]
      case (.dkron, .server): [dkron, expect, ["server": "true"]]
      case (.consul, .server), (.consulWAN, _): [consul, expect]
      case (.consul, .worker): [consul, world.chance(0.5) ? ["role": "node"] : ["nonvoter": "1"]]
      case (.nomad, .server): [["role": "nomad", "vsn": "1"], expect]
      case (.nomad, .worker): [["role": "nomad", "vsn": "1", "region": "r\(lastNumber)", "expect": "1"]]
      }
    return Dictionary(parts.joined().map { ($0, $1) }) { $1 }
  }

  /// Ends all faults, and gives each host the entry of the cluster that it is in.
  private func calm() {
    guard world.referee.ending == nil else { return }
    world.tell("calm")
    for host in world.hosts where !host.isDestroyed {
      host.zone = 0
      if let cluster = host.past.cluster { host.home = world.referee.clusters[cluster] }
    }
    world.applyZones()
    for home in homes {
      (world.entries[home].fails, world.entries[home].findsForeign) = (false, false)
      if homes.count > 1 { changeEntries(of: home, to: [home], reloads: true) }
    }
    for host in world.hosts where !host.isDestroyed && !world.isRunning(host) { world.start(host) }
    awaitHealing(within: Self.healingTime)
    guard homes.count > 1, !hasEqualNames, world.chance(0.2), world.referee.ending == nil else { return }
    let servers: [[Host]] = homes.map { home in
      world.running.filter { $0.role == .server && $0.past.cluster.map { world.referee.clusters[$0] } == home }
    }
    guard servers.allSatisfy({ $0.count >= size }) else { return }
    world.tell("dkron join")
    servers[0][0].agent?.join(Seed(servers[1][0].address.address, port: 8946))
    world.run(for: .seconds(8))
  }

  func awaitHealing(within seconds: Int) {
    for _ in 0..<seconds where world.referee.ending == nil && groups.contains(where: { gap(in: $0) != nil }) {
      world.run(for: .seconds(1))
    }
    let gaps: [(text: String, hosts: [Host])] = groups.compactMap { hosts in gap(in: hosts).map { ($0, hosts) } }
    if let gap = gaps.first(where: { !looksLikeStrangers($0.hosts) }) {
      world.referee.fail("2: after \(seconds) s, \(gap.text)")
    }
    if let gap = gaps.first, world.referee.ending == nil {
      world.tell(gap.text)
      world.referee.ending = .keptApart
    }
  }

  /// The hosts that belong together, for each cluster that can still run.
  private var groups: [[Host]] {
    homes.map { home in
      world.running.filter {
        $0.home == home && $0.role != .foreign && $0.past.cluster.map { world.referee.clusters[$0] } ?? home == home
      }
    }.filter { !kind.hasServers || $0.contains { $0.role == .server } }
  }

  /// Describes two hosts of which one does not list the other; nil if there are none.
  private func gap(in hosts: [Host]) -> String? {
    for host in hosts {
      let listed: [Host] = world.referee.listed(by: host)
      if let other = hosts.first(where: { other in !listed.contains { $0 === other } }) {
        return "\(host.label) does not list \(other.label)"
      }
    }
    return nil
  }

  private func looksLikeStrangers(_ hosts: [Host]) -> Bool {
    // A wrong entry has led a node to its namesake.
    if Set(hosts.map(\.name)).count < hosts.count { return true }
    guard plot == nil else { return false }
    let strangeNames: Set<String> = Set(hosts.flatMap(\.past.strangeNames))
    // A server that was reported as a stranger may be one: it has the name of one, or has members and no `expect`.
    let strays: [Host] = hosts.flatMap(world.referee.listed).filter { $0.tags["expect"] == nil }
    return (hosts + strays).contains { $0.role == .server && !$0.name.hasPrefix("s") && strangeNames.contains($0.name) }
  }
}
