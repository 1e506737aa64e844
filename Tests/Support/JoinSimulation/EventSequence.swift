import GossipCore
import HashTreeCollections
import JoinDiscovery
import JoinMembership
import JoinPrimitives
import RetryJoin

/// One loop among random events: several entries, pages, each error code, limits and reloads.
///
/// The loops of a `Story` have one entry and no limits, and meet only what real drivers do. Here, the answers to the
/// loop's actions are random and come in any order. Nothing judges the result; it is only digested.
package struct EventSequence {
  private static let length: Int = 400

  private var random: RandomEvents
  private var loop: RetryJoinStateMachine<GossipInstant>
  private var now: GossipInstant = .init()
  /// By how much each timer fires late.
  private let timerError: Duration
  /// The actions that have no answer yet. Each dial and probe has one seed.
  private var open: [RetryJoinAction] = []
  private var digest: Digest = .init()

  /// Returns the digest of all actions with their times, and of all that the loop can be asked.
  package static func digest(seed: UInt64, timerError: Duration = .zero) -> Digest {
    var sequence = EventSequence(seed: seed, timerError: timerError)
    return sequence.play()
  }

  private init(seed: UInt64, timerError: Duration) {
    self.timerError = timerError
    random = RandomEvents(seed: seed)
    loop = RetryJoinStateMachine(
      entries: random.entries(), configuration: random.configuration(), canProbe: random.chance(0.8),
      checksSeeds: random.chance(0.7), seed: seed, now: now)
  }

  private mutating func play() -> Digest {
    if random.chance(0.6) { send(.remembered(random.memory())) }
    if random.chance(0.1) { random.members().forEach { send($0) } }
    send(.started)
    for _ in 0..<Self.length { step() }
    send(.stopRequested)
    send(.started)
    digest.add(loop.status(at: now))
    return digest
  }

  private mutating func step() {
    // Not all at the same moment, which would leave the choice of the oldest record to the order of a dictionary.
    pass(.microseconds(1))
    if random.chance(random.unrest) {
      random.surprise().forEach { send($0) }
    } else if !open.isEmpty, random.chance(random.promptness) {
      answer(open.remove(at: random.number(below: open.count)))
    } else if let next = loop.nextTimer, random.chance(0.6) {
      pass(now.duration(to: next.at))
    } else {
      pass(random.pause())
    }
    if random.chance(0.02) { digest.add(loop.status(at: now)) }
  }

  /// Advances the clock, and fires the timers on the way.
  private mutating func pass(_ duration: Duration) {
    let end = now.advanced(by: duration)
    while let next = loop.nextTimer, next.at <= end {
      now = max(now, next.at.advanced(by: timerError))
      send(.timerFired(next.timer))
    }
    now = max(now, end)
  }

  private mutating func answer(_ action: RetryJoinAction) {
    switch action {
    case .askLocal: send(.local(random.localNode()))
    case .readSavedPeers: send(.savedPeers(random.seeds()))
    case .startLookup(let index) where random.chance(0.5):
      open.append(action)
      if random.chance(0.3) { send(.pageRequested(index)) }
      send(.page(index, random.seeds()))
    case .startLookup(let index): send(.lookupFinished(index, random.report()))
    case .probe(let seeds): send(.probeOutcome(seeds[0], isUp: random.chance(0.3)))
    case .dial(let seeds):
      var terms = loop.terms(for: seeds[0], at: now)
      terms.openSeeds.sort { "\($0)" < "\($1)" }
      digest.add(terms)
      let (outcome, verdict) = random.outcome(of: seeds[0])
      send(.seedOutcome(outcome, verdict))
    case .report, .reportSeeds, .reportSlowLookups, .reportAwaited, .save, .warn, .giveUp: break
    }
  }

  private mutating func send(_ event: RetryJoinEvent) {
    // A reload cancels all tasks, and the join ends with its last dial.
    if case .reloaded = event { open = [] }
    let actions = loop.handle(event, now: now)
    if !loop.isDialing { open.removeAll { if case .dial = $0 { true } else { false } } }
    for action in actions {
      switch action {
      case .askLocal, .readSavedPeers, .startLookup: open.append(action)
      case .dial(let seeds): open += seeds.map { .dial([$0]) }
      case .probe(let seeds): open += seeds.map { .probe([$0]) }
      case .report, .reportSeeds, .reportSlowLookups, .reportAwaited, .save, .warn, .giveUp: break
      }
    }
    if !actions.isEmpty { digest.add((now, actions)) }
    digest.add(loop.nextTimer?.at.offset ?? .zero)
    let facts = [loop.isJoined, loop.isDialing, loop.expectsSeeds, loop.terms.run.isFirstAttempt]
    for fact in facts + [loop.pageDemand == .read, loop.pageDemand == .skip] { digest.add(fact) }
  }
}
