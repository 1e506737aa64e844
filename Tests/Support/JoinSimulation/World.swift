import GossipCore
import JoinMembership
import JoinPrimitives
import SimulationKit

/// Hosts with programs and agents, on the clock of a gossip simulation.
final class World {
  /// The entry of all agents of one cluster.
  struct Entry {
    var identity: String
    /// The clusters whose hosts it finds.
    var homes: Set<Int>
    var findsWorkers: Bool
    /// Whether it finds machines whose programs do not run.
    var findsStopped: Bool
    /// Whether it also finds those that are gone for good.
    var findsDestroyed: Bool = false
    /// Whether it queries a cloud, rather than DNS or a file.
    var isCloud: Bool = false
    var followsWithoutEvidence: Bool = false
    var findsForeign: Bool = false
    var fails: Bool = false

    /// Whether a machine that it no longer finds is gone, unless its tag was moved.
    var listsRunningMachines: Bool { isCloud && findsStopped && !findsDestroyed }

    /// Returns whether it finds the cluster or the product of a host.
    func covers(_ host: Host) -> Bool { host.role == .foreign ? findsForeign : homes.contains(host.home) }
  }

  /// Who joins the programs.
  enum Joiner: Equatable {
    case agents
    /// Their own `retry-join`. Each draw has other delays and other chances of gossip.
    case programs(draw: UInt64)
  }

  let joiner: Joiner
  /// Whether the sidecars have `sidecar-remove-dead-servers`.
  var removesDeadServers: Bool = false
  var gossip: GossipSimulation
  /// Chooses the story. It is apart from `jitter`, so that a change of the code leaves the faults of a seed alone.
  var random: SeededGenerator
  var jitter: SeededGenerator
  var hosts: [Host] = []
  var entries: [Entry] = []
  private(set) lazy var referee: Referee = .init(of: self)
  private(set) var lines: [String] = []
  /// The digest of the actions of all loops; nil unless one is wanted.
  var digest: Digest?
  private var events: EventQueue<GossipInstant, () -> Void> = .init()
  /// The host of each machine.
  private var owners: [Host] = []

  init(seed: UInt64, joiner: Joiner) {
    self.joiner = joiner
    random = SeededGenerator(seed: seed)
    let draw: UInt64 = if case .programs(let draw) = joiner { draw } else { 0 }
    jitter = SeededGenerator(seed: random.next() &+ draw)
    gossip = GossipSimulation(seed: jitter.next())
    gossip.network.delay = .microseconds(200)...(.milliseconds(2))
    gossip.notices = []
  }

  var now: GossipInstant { gossip.now }
  var running: [Host] { hosts.filter(isRunning) }

  func isRunning(_ host: Host) -> Bool { gossip.machines[host.machine].isRunning }
  func node(of host: Host) -> GossipNode { gossip.machines[host.machine].node }
  func host(at endpoint: HostPort) -> Host? { hosts.last { !$0.isDestroyed && $0.address.endpoint == endpoint } }
  func chance(_ share: Double) -> Bool { random.fraction() < share }
  func pick<Choice>(_ all: [Choice]) -> Choice { all[Int.random(in: all.indices, using: &random)] }
  func seconds(upTo limit: Double) -> Duration { jitter.duration(from: .zero, to: .seconds(limit)) }

  /// Adds a line to the story.
  func tell(_ line: String) { lines.append("\((now.offset / .milliseconds(100)).rounded() / 10) s: \(line)") }

  func after(_ wait: Duration, _ action: @escaping () -> Void) { events.add(action, at: now.advanced(by: wait)) }

  /// Advances the clock, unless the referee has ended the run.
  func run(for duration: Duration) {
    let end: GossipInstant = now.advanced(by: duration)
    while referee.violation == nil, now < end {
      gossip.run(for: now.duration(to: min(events.nextInstant ?? end, end)))
      for (machine, effect) in exchange(&gossip.notices, with: []) ?? [] where owners[machine].machine == machine {
        if case .membersChanged = effect { referee.membersChanged(at: owners[machine]) }
        owners[machine].agent?.driver.handle(effect)
      }
      if let next = events.nextInstant, next <= now { events.removeFirst()?() }
    }
  }

  /// Returns the running host at an address, or the result of a connect and the time that it takes.
  func connect(from host: Host, to endpoint: HostPort) -> (host: Host?, failure: DialResult, time: Duration) {
    guard let other = self.host(at: endpoint), other.zone == host.zone else { return (nil, .timedOut, .seconds(1.5)) }
    return (isRunning(other) ? other : nil, .refused, other.lag + seconds(upTo: 0.002))
  }

  func ping(_ node: KnownNode, from host: Host) -> (result: PingResult, time: Duration) {
    let (other, _, time) = connect(from: host, to: node.endpoint)
    guard let other else { return (.silent, time) }
    return (other.name == node.name ? .answered : .stopped, time)
  }

  /// Returns the names of all servers that have had the data of the same election as one of these.
  func voters(of servers: [Member], askedBy host: Host) -> Set<String> {
    let elections = servers.compactMap { connect(from: host, to: $0.endpoint).host?.past.election }
    return Set(hosts.filter { $0.past.election.map(elections.contains) == true }.map(\.name))
  }

  /// Returns what the entry of a host finds now.
  func seeds(for host: Host) -> [Seed] {
    let entry: Entry = entries[host.home]
    return hosts.filter { other in
      guard entry.findsDestroyed || !other.isDestroyed, entry.findsStopped || isRunning(other) else { return false }
      return entry.covers(other) && ([.server, .stray, .foreign].contains(other.role) || entry.findsWorkers)
    }.map { Seed($0.address.address, port: 8946) }
  }

  // MARK: - Changes

  /// Starts the program of a host, and its agent unless that runs.
  func start(_ host: Host) {
    let first: [String: String] = host.tags.filter { !["port", "rpc_addr"].contains($0.key) }
    let isProgram: Bool = host.role != .member || joiner != .agents
    let machine: Int = gossip.start(host.name, at: host.number, tags: first) { $0.imitatesSerf = isProgram }
    host.machine = machine
    host.past.lastChange = now
    host.past.servers = []
    host.past.firstFind = nil
    if host.isServer, host.expect == 1, host.past.election == nil { referee.elect(host) }
    owners.append(host)
    if !hosts.contains(host) { hosts.append(host) }
    applyZones()
    if joiner != .agents, host.hasEntry, !host.hasPackageFile {
      after(seconds(upTo: 0.5)) { [unowned self] in makeOwnJoin(of: host, machine: machine) }
    } else {
      finishStart(of: host)
    }
    if host.agent == nil { startAgent(on: host) }
  }

  func startAgent(on host: Host) {
    if joiner == .agents, host.hasEntry { host.agent = SimulatedAgent(on: host, in: self) }
  }

  /// Lets the program add its last tags a moment later.
  func finishStart(of host: Host) {
    after(seconds(upTo: 2)) { [unowned self, machine = host.machine] in
      gossip.step(machine, .setTags(host.tags))
      referee.membersChanged(at: host)
    }
  }

  func stop(_ host: Host, withAgent: Bool) {
    gossip.kill(host.machine)
    if withAgent || host.role == .member { host.agent = nil }
    referee.noteChange()
  }

  func applyZones() {
    // Nothing answers at the address of a host that is destroyed or has moved.
    let zones: [Int] = zip(owners, gossip.machines).map { $0.isDestroyed || $0.address != $1.address ? -1 : $0.zone }
    gossip.partition { zones[$0] }
    referee.noteChange()
  }
}
