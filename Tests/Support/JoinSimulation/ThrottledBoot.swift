import GossipCore
import JoinDiscovery
import JoinMembership
import JoinPrimitives
import RetryJoin
import SimulationKit

/// Nodes that boot at once, and share the quota of a cloud's API.
///
/// Each has a real retry loop with the default settings, and joins the first seed that it gets.
package struct ThrottledBoot {
  /// A token bucket that is full at the start. Each call that is not throttled takes a token.
  package struct Quota: Sendable {
    /// The bucket of EC2. Other callers of the account use three quarters of its 20 calls a second.
    package static let busyEC2: Quota = .init(capacity: 100, refillsPerSecond: 5)

    let capacity: Double
    let refillsPerSecond: Double

    package init(capacity: Double, refillsPerSecond: Double) {
      self.capacity = capacity
      self.refillsPerSecond = refillsPerSecond
    }

    /// Returns the time in which the API can grant a call to each node.
    package func leastTime(for nodes: Int) -> Duration { .seconds((Double(nodes) - capacity) / refillsPerSecond) }
  }

  private enum Event {
    case loop(RetryJoinEvent)
    /// A call of a lookup reaches the API. The first one has the number 0.
    case call(number: Int)
  }

  /// The longest pauses before the two calls with which the HTTP client repeats a throttled one.
  private static let repeatDelays: [Duration] = [.seconds(1), .seconds(2)]
  private static let server: Seed = .init(.loopbackV4, port: 1)
  /// The time at which the simulation ends.
  package static let limit: Duration = .seconds(3600)

  /// The time at which each node has joined, the earliest first. Those that need more than the `limit` are missing.
  package private(set) var joinTimes: [Duration] = []

  private let quota: Quota
  private var tokens: Double
  private var now: GossipInstant = .init()
  private var loops: [RetryJoinStateMachine<GossipInstant>] = []
  private var events: EventQueue<GossipInstant, (node: Int, event: Event)> = .init()
  private var random: SeededGenerator

  package init(nodes: Int, quota: Quota, seed: UInt64) {
    self.quota = quota
    tokens = quota.capacity
    random = SeededGenerator(seed: seed)
    let entry = LoopEntry(identity: "cloud", kind: .other, label: "cloud")
    for node in 0..<nodes {
      loops.append(.init(entries: [entry], configuration: RetryJoinConfiguration(), seed: random.next(), now: now))
      add(.loop(.started), of: node)
    }
    while let time = events.nextInstant, time.offset < Self.limit, let next = events.removeFirst() {
      tokens = min(tokens + now.duration(to: time) / .seconds(1) * quota.refillsPerSecond, quota.capacity)
      now = time
      switch next.event {
      case .loop(let event): handle(event, of: next.node)
      case .call(let number): answerCall(number, of: next.node)
      }
    }
  }

  private mutating func add(_ event: Event, of node: Int, after wait: Duration = .zero) {
    events.add((node, event), at: now.advanced(by: wait))
  }

  private mutating func handle(_ event: RetryJoinEvent, of node: Int) {
    if loops[node].isJoined { return }
    let formerTimer = loops[node].nextTimer
    for action in loops[node].handle(event, now: now) { perform(action, of: node) }
    if loops[node].isJoined { joinTimes.append(now.offset) }
    if let next = loops[node].nextTimer, next.at != formerTimer?.at || next.timer != formerTimer?.timer {
      events.add((node, .loop(.timerFired(next.timer))), at: next.at)
    }
  }

  private mutating func perform(_ action: RetryJoinAction, of node: Int) {
    switch action {
    case .startLookup:
      add(.call(number: 0), of: node, after: random.duration(from: .milliseconds(50), to: .milliseconds(300)))
    case .askLocal:
      let addresses = LocalAddresses(bound: HostPort(.loopbackV4, port: 8946))
      add(.loop(.local(LocalNode(joinPort: 8946, addresses: addresses))), of: node)
    case .readSavedPeers: add(.loop(.savedPeers([])), of: node)
    case .dial: add(.loop(.seedOutcome(SeedOutcome(Self.server, .joined(name: "server")))), of: node)
    case .probe, .save, .warn, .report, .reportSeeds, .reportSlowLookups, .reportAwaited, .giveUp: break
    }
  }

  private mutating func answerCall(_ number: Int, of node: Int) {
    if tokens >= 1 {
      tokens -= 1
      handle(.page(0, [Self.server]), of: node)
      handle(.lookupFinished(0, EntryReport(entry: "cloud", found: 1)), of: node)
    } else if number < Self.repeatDelays.count {
      add(.call(number: number + 1), of: node, after: random.duration(from: .zero, to: Self.repeatDelays[number]))
    } else {
      let error = DiscoveryError(.throttled, in: "aws", "too many calls", remedy: "wait")
      handle(.lookupFinished(0, EntryReport(entry: "cloud", found: 0, error: error)), of: node)
    }
  }
}
