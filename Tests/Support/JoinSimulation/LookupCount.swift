import GossipCore
import JoinDiscovery
import JoinMembership
import JoinPrimitives
import PeerGossip
import RetryJoin

/// The lookups that the sidecars of three Dkron servers and their workers make in an hour, with the recommended file.
///
/// Each has a real retry loop and a real removal of dead servers. Gossip is left out: all learn of a change at once.
package struct LookupCount {
  /// What happens at the beginning of the hour.
  package enum Situation: CaseIterable, Sendable {
    case quiet
    /// A server dies, and a new one joins. The cloud lists only the new one.
    case replacement
    /// The same, but the cloud keeps listing the dead one.
    case listed
    /// The cloud's API fails until the end of the hour.
    case failing
  }

  package struct Lookup {
    package let node: String
    /// The time since the beginning of the hour.
    package let time: Duration
    package let isForRemoval: Bool
  }

  /// The time from the joins to the hour.
  private static let warmUp: Duration = .seconds(300)
  private static let hour: Duration = .seconds(3600)
  /// The time until the other sidecars have read that a server was removed.
  private static let newsTime: Duration = .seconds(5)

  package private(set) var lookups: [Lookup] = []
  /// When the dead server was first removed.
  package private(set) var removalTime: Duration?
  /// The number of nodes that have the problem `lookup_failed` at some minutes.
  package private(set) var problemCounts: [Int: Int] = [5: 0, 60: 0, 63: 0]

  private let situation: Situation
  private let dead: Member
  private let servers: [Member]
  private let before: LiveMembers
  private let after: LiveMembers
  private let view: ClusterView
  /// What all nodes know before the server is replaced.
  private let evidenceBefore: DeadServers.Evidence?

  package init(_ situation: Situation, nodes count: Int, seed: UInt64) {
    let members: [Member] = (0..<count).map { Self.member($0, isServer: $0 < 3) }
    let losesServer: Bool = situation == .replacement || situation == .listed
    self.situation = situation
    dead = Self.member(count, isServer: true, status: .failed)
    servers = Array(members.prefix(3))
    after = LiveMembers(among: members)
    let formerMembers = Array(members.dropFirst()) + [Self.member(count, isServer: true)]
    before = losesServer ? LiveMembers(among: formerMembers) : after
    evidenceBefore = Self.evidence(in: ClusterView(formerMembers))
    view = ClusterView(members + [dead])
    var random = SeededGenerator(seed: seed)
    for member in members {
      runLoop(of: member, seed: random.next())
      if losesServer { runRemoval(of: member) }
    }
    lookups.removeAll { !(.zero..<Self.hour).contains($0.time) }
  }

  private static func member(_ number: Int, isServer: Bool, status: Member.Status = .alive) -> Member {
    Member(
      name: (isServer ? "server-" : "worker-") + "\(100_000 + number)",
      address: IPAddress(bytes: [10, 1, UInt8(number / 250), UInt8(number % 250 + 1)]) ?? .loopbackV4, port: 8946,
      tags: ["role": "dkron", "port": "6868", "server": "\(isServer)", "expect": "3"], status: status)
  }

  private var listed: [Member] { situation == .listed ? servers + [dead] : servers }

  // MARK: - The retry loop

  private mutating func runLoop(of member: Member, seed: UInt64) {
    var loop = RetryJoinStateMachine(
      entries: [LoopEntry(identity: "cloud", kind: .other, label: "cloud")],
      configuration: RetryJoinConfiguration(rejoinInterval: .seconds(60)), seed: seed, now: GossipInstant())
    send([.started] + Self.events(for: before, of: member), to: &loop, of: member, at: GossipInstant())
    for minute in [0] + problemCounts.keys.sorted() {
      let end = GossipInstant().advanced(by: Self.warmUp + .seconds(60 * minute))
      while let next = loop.nextTimer, next.at < end {
        send([.timerFired(next.timer)], to: &loop, of: member, at: next.at)
      }
      if minute == 0 { send(Self.events(for: after, of: member), to: &loop, of: member, at: end) }
      problemCounts[minute]? += loop.status(at: end).faults.count {
        $0.kind == .lookupFailed && $0.severity == .problem
      }
    }
  }

  private static func events(for members: LiveMembers, of member: Member) -> [RetryJoinEvent] {
    var others: LiveMembers = members
    others.remove(member)
    return [.census(Census(local: member, others: others)), .members(live: others.count, at: others.endpoints)]
  }

  /// Handles events, and at once the answers to all actions.
  private mutating func send(
    _ events: [RetryJoinEvent], to loop: inout RetryJoinStateMachine<GossipInstant>, of member: Member,
    at now: GossipInstant
  ) {
    var queue: ArraySlice<RetryJoinEvent> = events[...]
    while let event = queue.popFirst() {
      for action in loop.handle(event, now: now) { queue += answer(action, of: member, at: now.offset - Self.warmUp) }
    }
  }

  private mutating func answer(_ action: RetryJoinAction, of member: Member, at time: Duration) -> [RetryJoinEvent] {
    switch action {
    case .startLookup:
      lookups.append(Lookup(node: member.name, time: time, isForRemoval: false))
      if situation == .failing, (.zero..<Self.hour).contains(time) {
        let error = DiscoveryError(.unreachable, in: "aws", "no answer", remedy: "wait")
        return [.lookupFinished(0, EntryReport(entry: "cloud", found: 0, error: error))]
      }
      let seeds: [Seed] = listed.map { Seed($0.address, port: $0.port) }
      return [.page(0, seeds), .lookupFinished(0, EntryReport(entry: "cloud", found: seeds.count))]
    case .askLocal: return [.local(LocalNode(joinPort: 8946, addresses: LocalAddresses(bound: member.endpoint)))]
    case .readSavedPeers: return [.savedPeers([])]
    case .dial(let seeds): return seeds.map { .seedOutcome(SeedOutcome($0, .refused)) }
    case .probe, .save, .warn, .report, .reportSeeds, .reportSlowLookups, .reportAwaited, .giveUp: return []
    }
  }

  // MARK: - The removal

  private static func evidence(in view: ClusterView) -> DeadServers.Evidence? {
    ServerGroup.all(in: view).first.map { .init(Leadership($0), view: view, memory: ClusterMemory()) }
  }

  private mutating func runRemoval(of member: Member) {
    var view: ClusterView = view
    view.node = member
    // The other nodes do nothing, which would take most of the time.
    guard LookupBudget.removalSlot(in: view) != nil else { return }
    let evidence = Self.evidence(in: view)
    let found = Set(listed.map(\.endpoint))
    var removal = DeadServerRemoval(delay: .seconds(30))
    _ = removal.step(.tick(evidenceBefore), now: .seconds(-1))
    // A tick in each second would take most of the time, and matters only when the server has become overdue.
    let ticks: [Int] = [0] + Array(29..<60) + Array(stride(from: 60, to: 3600, by: 10))
    for now in ticks.map(Duration.seconds) where now < (removalTime ?? Self.hour) + Self.newsTime {
      var event: DeadServerRemoval.Event? = .tick(evidence)
      while let action = event.take().flatMap({ removal.step($0, now: now) }) {
        switch action {
        case .lookUp:
          lookups.append(Lookup(node: member.name, time: now, isForRemoval: true))
          event = .found(found)
        case .ask: event = .asked(evidence)
        case .remove(let server):
          removalTime = min(removalTime ?? now, now)
          event = .removed(server)
        case .reportRemoval, .reportKept: break
        }
      }
    }
  }
}
