import HashTreeCollections
import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import SimulationKit

@testable import RetryJoin

/// Many retry loops with one virtual clock. The membership layer is simulated: it knows which node has which address,
/// and which nodes are in the same cluster. The same random seed gives the same history.
struct LoopSimulation {
  typealias Instant = ManualClock.Instant

  /// The result of a lookup.
  enum Answer {
    case seeds([Seed])
    case fails(DiscoveryError)
  }

  struct Node {
    var machine: RetryJoinStateMachine<Instant>
    /// The time of the next timer event in the queue.
    var timer: Instant?
    var isRunning = false
    /// The number of the node's cluster. All nodes of a cluster know each other.
    var cluster: Int
    /// Whether an event that updates the node's members is in the queue.
    var isUpdateQueued = false
    var dialed: [HostPort] = []
    var warnings: [LoopWarning] = []
  }

  private enum Event {
    case start(Int)
    case loop(Int, RetryJoinEvent)
    case updateMembers(Int)
  }

  /// The maximum number of members to join through one list of seeds. The other seeds are not needed.
  private static let fanOut = 3

  private(set) var nodes: [Node]
  private(set) var now = Instant()
  /// The time and node of each lookup.
  private(set) var lookups: [(time: Duration, node: Int)] = []
  /// Descriptions of loops that counted as joined in a cluster without another member.
  private(set) var errors: [String] = []
  /// The time until the members notice that a node has failed.
  let detectionTime = Duration.seconds(5)

  /// Returns the answer to a lookup that a node makes at a given time.
  private let discover: (Int, Duration, inout SeededGenerator) -> Answer
  /// The nodes of each cluster.
  private var clusters: [[Int]]
  /// The addresses of the nodes in each cluster, cached because all of its nodes need them.
  private var endpoints: [Int: TreeSet<HostPort>] = [:]
  /// The node at each address.
  private var owners: [HostPort: Int] = [:]
  private var events = EventQueue<Instant, Event>()
  private var random: SeededGenerator

  init(_ count: Int, seed: UInt64, discover: @escaping (Int, Duration, inout SeededGenerator) -> Answer) {
    random = SeededGenerator(seed: seed)
    self.discover = discover
    clusters = (0..<count).map { [$0] }
    nodes = []
    for index in 0..<count {
      let machine = RetryJoinStateMachine(
        entries: ["a"], configuration: RetryJoinConfiguration(), seed: random.next(), now: now)
      nodes.append(Node(machine: machine, cluster: index))
      owners[Seed.node(index).endpoint] = index
    }
  }

  // MARK: - Changes

  mutating func start(_ node: Int, after wait: Duration = .zero) {
    events.add(.start(node), at: now.advanced(by: wait))
  }

  /// Stops a node without a leave.
  mutating func crash(_ node: Int) {
    nodes[node].isRunning = false
    let others = clusters[nodes[node].cluster].filter { $0 != node }
    clusters[nodes[node].cluster] = others
    endpoints[nodes[node].cluster] = nil
    for other in others { events.add(.updateMembers(other), at: now.advanced(by: detectionTime)) }
  }

  /// Gives a node an additional address.
  mutating func addAddress(_ endpoint: HostPort, to node: Int) {
    owners[endpoint] = node
  }

  /// Makes these nodes members of one cluster. None of them has started.
  mutating func formCluster(_ members: [Int]) {
    for node in members {
      clusters[node] = []
      nodes[node].cluster = members[0]
    }
    clusters[members[0]] = members
  }

  mutating func run(for duration: Duration) {
    let end = now.advanced(by: duration)
    while let next = events.nextInstant, next <= end { handleNext() }
    now = end
  }

  /// Runs until all running nodes are one cluster, and returns how long this took; nil if it takes longer than `limit`.
  mutating func runUntilOneCluster(within limit: Duration) -> Duration? {
    let (start, end) = (now, now.advanced(by: limit))
    while let next = events.nextInstant, next <= end {
      handleNext()
      if isOneCluster { return start.duration(to: now) }
    }
    return nil
  }

  // MARK: - Results

  /// Whether all running nodes are in the same cluster, and each loop is joined.
  private var isOneCluster: Bool {
    guard let first = nodes.first(where: \.isRunning) else { return false }
    return nodes.allSatisfy { !$0.isRunning || $0.cluster == first.cluster && $0.machine.isJoined }
  }

  func lookupCount(in range: Range<Duration>) -> Int { lookups.count { range.contains($0.time) } }

  /// Returns the number of lookups in each of these seconds.
  func lookupsPerSecond(in seconds: Range<Int>) -> [Int] {
    var counts = seconds.map { _ in 0 }
    for lookup in lookups {
      let second = Int(lookup.time.components.seconds)
      if seconds.contains(second) { counts[second - seconds.lowerBound] += 1 }
    }
    return counts
  }
}

// MARK: - Events

extension LoopSimulation {
  private mutating func handleNext() {
    guard let instant = events.nextInstant, let event = events.removeFirst() else { return }
    now = instant
    switch event {
    case .start(let node):
      nodes[node].isRunning = true
      handle(.started, at: node)
      if clusters[nodes[node].cluster].count > 1 { updateMembers(of: node) }
    case .loop(let node, let event):
      if nodes[node].timer == instant { nodes[node].timer = nil }
      handle(event, at: node)
    case .updateMembers(let node): updateMembers(of: node)
    }
  }

  private mutating func updateMembers(of node: Int) {
    nodes[node].isUpdateQueued = false
    let cluster = nodes[node].cluster
    // The set also contains the node's own address, which has no effect.
    let members = endpoints[cluster] ?? TreeSet(clusters[cluster].map { Seed.node($0).endpoint })
    endpoints[cluster] = members
    handle(.members(live: clusters[cluster].count - 1, at: members), at: node)
  }

  private mutating func handle(_ event: RetryJoinEvent, at node: Int) {
    guard nodes[node].isRunning else { return }
    let wasJoined = nodes[node].machine.isJoined
    let actions = nodes[node].machine.handle(event, now: now)
    for action in actions { perform(action, of: node) }
    if let next = nodes[node].machine.nextTimer, nodes[node].timer.map({ next.at < $0 }) ?? true {
      nodes[node].timer = next.at
      events.add(.loop(node, .timerFired(next.timer)), at: next.at)
    }
    if !wasJoined, nodes[node].machine.isJoined, clusters[nodes[node].cluster].count < 2 {
      errors.append("node \(node) is joined at \(now.offset), but its cluster has no other member")
    }
  }

  private mutating func perform(_ action: RetryJoinAction, of node: Int) {
    switch action {
    case .askLocal:
      let addresses = LocalAddresses(bound: Seed.node(node).endpoint)
      send(.local(LocalNode(joinPort: 8946, addresses: addresses)), to: node)
    case .startLookup(let entry): lookUp(entry, for: node)
    case .dial(let seeds): dial(seeds, from: node)
    case .warn(let warning): nodes[node].warnings.append(warning)
    case .readSavedPeers: send(.savedPeers([]), to: node)
    case .report, .reportSeeds, .reportSlowLookups, .reportAwaited, .save, .giveUp, .probe: break
    }
  }

  private mutating func send(_ event: RetryJoinEvent, to node: Int, after wait: Duration = .zero) {
    events.add(.loop(node, event), at: now.advanced(by: wait))
  }

  private mutating func lookUp(_ entry: Int, for node: Int) {
    lookups.append((now.offset, node))
    let wait = random.duration(from: .milliseconds(20), to: .milliseconds(400))
    switch discover(node, now.offset, &random) {
    case .seeds(let seeds):
      send(.page(entry, seeds), to: node, after: wait)
      send(.lookupFinished(entry, EntryReport(entry: "a", found: seeds.count)), to: node, after: wait)
    case .fails(let error):
      send(.lookupFinished(entry, EntryReport(entry: "a", found: 0, error: error)), to: node, after: wait)
    }
  }

  private mutating func dial(_ seeds: [Seed], from node: Int) {
    var joined = 0
    for seed in seeds {
      nodes[node].dialed.append(seed.endpoint)
      let owner = owners[seed.endpoint]
      var wait = random.duration(from: .milliseconds(1), to: .milliseconds(40))
      let result: DialResult
      if let owner, nodes[owner].isRunning {
        if joined < Self.fanOut {
          joined += 1
          mergeClusters(of: node, and: owner)
          result = .joined(name: "n\(owner)")
        } else {
          result = .notNeeded
        }
      } else if owner == nil || random.fraction() < 0.5 {
        wait = .milliseconds(1500)
        result = .timedOut
      } else {
        result = .refused
      }
      send(.seedOutcome(SeedOutcome(seed, result)), to: node, after: wait)
    }
  }

  /// Merges the clusters of two nodes. All members know each other within half a second.
  private mutating func mergeClusters(of one: Int, and other: Int) {
    let (large, small) =
      clusters[nodes[one].cluster].count < clusters[nodes[other].cluster].count
      ? (nodes[other].cluster, nodes[one].cluster) : (nodes[one].cluster, nodes[other].cluster)
    guard large != small else { return }
    for member in clusters[small] { nodes[member].cluster = large }
    clusters[large] += clusters[small]
    clusters[small] = []
    endpoints[large] = nil
    for member in clusters[large] where nodes[member].isRunning && !nodes[member].isUpdateQueued {
      nodes[member].isUpdateQueued = true
      events.add(
        .updateMembers(member),
        at: now.advanced(by: random.duration(from: .milliseconds(50), to: .milliseconds(500))))
    }
  }
}

extension Seed {
  /// The address 10.x.y.z of a simulated node, with the port 8946.
  static func node(_ index: Int) -> Seed {
    let bytes = [10, UInt8(index >> 16 & 0xFF), UInt8(index >> 8 & 0xFF), UInt8(index & 0xFF)]
    return Seed(IPAddress(bytes: bytes) ?? .loopbackV4, port: 8946)
  }
}
