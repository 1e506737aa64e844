import GossipCore
import JoinMembership
import JoinPrimitives
import SidecarMembership
import SimulationKit

/// A machine with its disk. It outlasts its program and its agent.
final class Host {
  enum Role {
    case server
    /// A worker or client, a server without a vote or of another region, or any program without servers.
    case worker
    /// An agent that is a member itself.
    case member
    /// A node of another product.
    case foreign
  }

  let name: String
  let role: Role
  /// The last byte of its address.
  var number: Int
  var tags: [String: String]
  /// The cluster that the operator wants it in: 0 for blue, and 1 for green.
  var home: Int
  var hasAgent: Bool = true
  var agent: SimulatedAgent?
  /// The index of the program's latest run in the gossip simulation.
  var machine: Int = 0
  var lastState: RemoteState?
  /// The content of its peers file.
  var saved: (memory: ClusterMemory, entry: String)?
  /// Only hosts of the same zone reach each other.
  var zone: Int = 0
  /// How much longer a connect to it takes.
  var lag: Duration = .zero
  var isDestroyed: Bool = false
  var past: Referee.Past = .init()

  init(_ name: String, _ role: Role, number: Int, tags: [String: String], home: Int) {
    (self.name, self.role, self.number, self.tags, self.home) = (name, role, number, tags, home)
  }

  var address: PeerAddress { PeerAddress(IPAddress(bytes: [10, 0, 0, UInt8(number)]) ?? .loopbackV4, port: 8946) }
  var label: String { "\(name)@\(number)" }
}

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
    var findsForeign: Bool = false
    var fails: Bool = false
  }

  var gossip: GossipSimulation
  /// Chooses the story. It is apart from `jitter`, so that a change of the code leaves the faults of a seed alone.
  var random: SeededGenerator
  var jitter: SeededGenerator
  var hosts: [Host] = []
  var entries: [Entry] = []
  private(set) lazy var referee: Referee = .init(of: self)
  private(set) var lines: [String] = []
  private var events: EventQueue<GossipInstant, () -> Void> = .init()
  /// The host of each machine.
  private var owners: [Host] = []

  init(seed: UInt64) {
    random = SeededGenerator(seed: seed)
    jitter = SeededGenerator(seed: random.next())
    gossip = GossipSimulation(seed: random.next())
    gossip.network.delay = .microseconds(200)...(.milliseconds(2))
    gossip.notices = []
  }

  var now: GossipInstant { gossip.now }
  var running: [Host] { hosts.filter(isRunning) }

  func isRunning(_ host: Host) -> Bool { gossip.machines[host.machine].isRunning }
  func node(of host: Host) -> GossipNode { gossip.machines[host.machine].node }
  func host(at endpoint: HostPort) -> Host? { hosts.last { !$0.isDestroyed && $0.address.endpoint == endpoint } }
  func chance(_ share: Double) -> Bool { random.fraction() < share }
  func seconds(upTo limit: Double) -> Duration { jitter.duration(from: .zero, to: .seconds(limit)) }

  /// Adds a line to the story.
  func tell(_ line: String) { lines.append("\((now.offset / .milliseconds(100)).rounded() / 10) s: \(line)") }

  func after(_ wait: Duration, _ action: @escaping () -> Void) { events.add(action, at: now.advanced(by: wait)) }

  /// Advances the clock, unless the referee has ended the run.
  func run(for duration: Duration) {
    let end: GossipInstant = now.advanced(by: duration)
    while referee.ending == nil, now < end {
      gossip.run(for: now.duration(to: min(events.nextInstant ?? end, end)))
      for (machine, effect) in exchange(&gossip.notices, with: []) ?? [] where owners[machine].machine == machine {
        if case .membersChanged = effect { referee.membersChanged(at: owners[machine]) }
        owners[machine].agent?.driver.handle(effect)
      }
      if let next = events.nextInstant, next <= now { events.removeFirst()?() }
    }
  }

  /// Returns the running host at an address, or the result of a connect and the time that it takes.
  func connect(from host: Host, to endpoint: HostPort) -> (host: Host?, failure: SeedOutcome.Result, time: Duration) {
    guard let other = self.host(at: endpoint), other.zone == host.zone else { return (nil, .timedOut, .seconds(1.5)) }
    return (isRunning(other) ? other : nil, .refused, other.lag + seconds(upTo: 0.002))
  }

  /// Returns what the entry of a host finds now.
  func seeds(for host: Host) -> [Seed] {
    let entry: Entry = entries[host.home]
    return hosts.filter { other in
      guard !other.isDestroyed, entry.findsStopped || isRunning(other) else { return false }
      if other.role == .foreign { return entry.findsForeign }
      return entry.homes.contains(other.home) && (other.role == .server || entry.findsWorkers)
    }.map { Seed($0.address.address, port: 8946) }
  }

  // MARK: - Changes

  /// Starts the program of a host, and its agent unless that runs.
  func start(_ host: Host) {
    let first: [String: String] = host.tags.filter { !["port", "rpc_addr"].contains($0.key) }
    let machine: Int = gossip.start(host.name, at: host.number, tags: first) { $0.imitatesSerf = host.role != .member }
    (host.machine, host.past.lastChange) = (machine, now)
    owners.append(host)
    if !hosts.contains(where: { $0 === host }) { hosts.append(host) }
    applyZones()
    after(seconds(upTo: 2)) { [unowned self] in
      gossip.step(machine, .setTags(host.tags))
      referee.membersChanged(at: host)
    }
    if host.agent == nil, host.hasAgent { host.agent = SimulatedAgent(on: host, in: self) }
  }

  func stop(_ host: Host, withAgent: Bool) {
    gossip.kill(host.machine)
    if withAgent || host.role == .member { host.agent = nil }
    referee.noteChange()
  }

  func applyZones() {
    gossip.partition { [owners] in owners[$0].zone }
    referee.noteChange()
  }
}
