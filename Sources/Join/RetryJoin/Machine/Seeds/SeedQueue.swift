import JoinMembership
import JoinPrimitives

/// The source of a seed.
enum SeedOrigin: Sendable, Hashable {
  /// The entry with this index.
  case entry(Int)
  /// The members that the node remembers.
  case savedPeers
  /// A manual join, whose seed waits.
  case command
}

/// The seeds of an attempt or a manual join. Each address and port is dialed once, even if several entries name it.
///
/// Dials that outlast their attempt stay, so that no seed is dialed twice at the same time.
struct SeedQueue: Sendable {
  private enum State: Sendable {
    case queued
    case dialing
    /// It was only read, and is dialed again after the others.
    case postponed
    case finished(SeedOutcome.Result)
  }

  private struct Record: Sendable {
    let seed: Seed
    var origins: [SeedOrigin]
    /// Whether the seed names no port, and is dialed at this node's own.
    let isAtOwnPort: Bool
    var state = State.queued
    var mayPostpone: Bool = true
  }

  /// The default for the most seeds that are dialed at the same time.
  static let defaultDialLimit = 4096
  /// The most seeds of one attempt. Further ones are counted, but not dialed.
  static let seedLimit = 200_000

  private var records: [HostPort: Record] = [:]
  /// Seeds that wait for `local` or its join port.
  private var waiting: [Seed: Set<SeedOrigin>] = [:]
  /// The queued seeds. The last one is dialed first.
  private var queue: [HostPort] = []
  /// The best one comes first.
  private var postponed: [(seed: Seed, side: SeedSide?, patience: Duration)] = []
  var survey: SeedSurvey = .init()
  /// The postponed seed that was dialed last.
  private var released: Seed?
  /// The seeds of `addAgain`.
  private var repeated: Set<HostPort> = []
  /// The number of seeds at the end of the queue that have no random order yet.
  private var newCount = 0
  private let dialLimit: Int
  private var dialCount = 0
  private var leftOut = 0
  private(set) var local: LocalNode?
  /// The members that were joined through the finished seeds.
  private(set) var peers: [AttemptReport.Peer] = []
  /// The origins through whose seeds a member was joined.
  private var originsWithPeer: Set<SeedOrigin> = []
  /// The results of each entry's seeds in this attempt and in the last one.
  private var results: [SeedOrigin: SeedCounts] = [:]
  private var lastResults: [SeedOrigin: SeedCounts] = [:]

  init(local: LocalNode? = nil, dialLimit: Int = defaultDialLimit) {
    self.local = local
    self.dialLimit = dialLimit
  }

  var hasWaitingSeeds: Bool { !waiting.isEmpty }
  var hasQueuedSeeds: Bool { !queue.isEmpty }
  /// How long the best postponed seed may wait for others; nil if none is postponed.
  var patience: Duration? { postponed.first?.patience }
  var isDialing: Bool { dialCount > 0 }
  /// The seeds that are being dialed.
  var dialedSeeds: [Seed] {
    records.values.filter { if case .dialing = $0.state { true } else { false } }.map(\.seed)
  }
  /// Whether any seed has no result yet.
  var hasUnfinishedSeeds: Bool { hasWaitingSeeds || hasQueuedSeeds || !postponed.isEmpty || isDialing }

  /// The results of all seeds.
  var counts: SeedCounts { counts(where: { _ in true }) }

  /// Some of the seeds that have no result yet.
  var openSample: [HostPort] {
    records.prefix(SeedSurvey.limit).filter { if case .finished = $0.value.state { false } else { true } }.map(\.key)
  }

  /// Whether a seed has rejected this node, for example because of another key.
  var hasOtherCluster: Bool {
    records.values.contains { if case .finished(.otherCluster) = $0.state { true } else { false } }
  }

  /// Returns the results of the seeds that have an origin for which the condition is true.
  func counts(where isCounted: (SeedOrigin) -> Bool) -> SeedCounts {
    var counts = SeedCounts()
    counts.withoutPort = waiting.values.count { $0.contains(where: isCounted) }
    counts.leftOut = leftOut
    for (endpoint, record) in records where record.origins.contains(where: isCounted) {
      switch record.state {
      case .queued, .dialing, .postponed: counts.open += 1
      case .finished(let result): counts.count(result, of: endpoint)
      }
    }
    return counts
  }

  /// Returns the results of an entry's seeds: those of the last attempt until all seeds of this one are finished.
  func result(of origin: SeedOrigin) -> SeedCounts? {
    guard let result = results[origin], result.open == 0 else { return lastResults[origin] ?? results[origin] }
    return result
  }

  /// Returns the number of an entry's seeds that wait for the join port.
  func countWaitingSeeds(of origin: SeedOrigin) -> Int {
    waiting.values.count { $0.contains(origin) }
  }

  // MARK: - Adding

  /// Stores the facts about this node, and adds the seeds that waited for them.
  mutating func update(_ local: LocalNode, knownResult: (HostPort) -> SeedOutcome.Result? = { _ in nil }) {
    self.local = local
    let seeds = waiting.sorted { $0.key.isOrdered(before: $1.key) }
    waiting = [:]
    for (seed, origins) in seeds {
      for origin in origins { add(seed, from: origin, knownResult: knownResult) }
    }
  }

  /// Adds a seed. It is not dialed if `knownResult` has its result.
  mutating func add(
    _ seed: Seed, from origin: SeedOrigin, knownResult: (HostPort) -> SeedOutcome.Result? = { _ in nil }
  ) {
    guard let local, let port = seed.port ?? local.joinPort else {
      if waiting[seed] != nil || hasRoom {
        waiting[seed, default: []].insert(origin)
      } else {
        leftOut += 1
      }
      return
    }
    let isAtOwnPort = seed.port == nil && local.usualPort != nil
    let seed = seed.withPort(ifMissing: port)
    let endpoint = seed.endpoint
    if records[endpoint] != nil { return add(origin, to: endpoint) }
    if let result = knownResult(endpoint) {
      return results[origin, default: SeedCounts()].count(actualResult(result, of: seed), of: endpoint)
    }
    guard hasRoom else {
      leftOut += 1
      return
    }
    records[endpoint] = Record(seed: seed, origins: [origin], isAtOwnPort: isAtOwnPort)
    results[origin, default: SeedCounts()].open += 1
    if local.addresses.contains(seed.address, port: port) { return finish(endpoint, .thisNode) }
    enqueue(endpoint)
  }

  /// Queues a seed that has failed in this attempt. If it fails again, the results of its entries stay as reported.
  mutating func addAgain(_ seed: Seed, from origins: [SeedOrigin]) {
    records[seed.endpoint] = Record(seed: seed, origins: origins, isAtOwnPort: false)
    repeated.insert(seed.endpoint)
    enqueue(seed.endpoint)
  }

  private mutating func enqueue(_ endpoint: HostPort) {
    queue.append(endpoint)
    newCount += 1
  }

  /// Records that one more entry names a seed.
  private mutating func add(_ origin: SeedOrigin, to endpoint: HostPort) {
    guard let record = records[endpoint], !record.origins.contains(origin) else { return }
    records[endpoint]?.origins.append(origin)
    results[origin, default: SeedCounts()].open += 1
    guard case .finished(let result) = record.state else { return }
    guard record.origins == [.savedPeers], case .failed = result else { return count(result, of: record, for: origin) }
    // The node there may have been left alone only because no entry had named it.
    records[endpoint]?.state = .queued
    results[.savedPeers]?.open += 1
    enqueue(endpoint)
  }

  private var hasRoom: Bool { records.count + waiting.count < Self.seedLimit }

  // MARK: - Dialing

  /// Returns the seeds to dial now.
  ///
  /// The newest seeds come first, so that a live one does not wait for a hundred thousand silent ones that were found
  /// before it. The new seeds are shuffled, and those that the provider reports as ready come first.
  mutating func next(using random: inout SeededGenerator) -> [Seed] {
    if newCount > 0 {
      var seeds = Array(queue.suffix(newCount))
      queue.removeLast(newCount)
      newCount = 0
      seeds.shuffle(using: &random)
      queue += seeds.filter { records[$0]?.seed.isReady != true }
      queue += seeds.filter { records[$0]?.seed.isReady == true }
    }
    let next = Array(queue.suffix(dialLimit - dialCount).reversed())
    queue.removeLast(next.count)
    dialCount += next.count
    for endpoint in next { records[endpoint]?.state = .dialing }
    return next.compactMap { records[$0]?.seed }
  }

  /// Returns the origins of a seed; none if it is not being dialed.
  func origins(ofDialed seed: Seed) -> [SeedOrigin] {
    if let record = records[seed.endpoint], case .dialing = record.state { record.origins } else { [] }
  }

  /// Returns whether a seed is being dialed for the first time.
  func mayPostpone(_ seed: Seed) -> Bool {
    !origins(ofDialed: seed).isEmpty && records[seed.endpoint]?.mayPostpone == true
  }

  /// Ends the dial of a seed without a result. Returns false if it must not be postponed.
  mutating func postpone(_ seed: Seed, _ verdict: JoinVerdict) -> Bool {
    guard mayPostpone(seed) else { return false }
    records[seed.endpoint]?.state = .postponed
    records[seed.endpoint]?.mayPostpone = false
    dialCount -= 1
    let index: Int? = postponed.firstIndex { other in
      guard let side = verdict.side, let rival = other.side else { return false }
      return side.isBetter(than: rival) || !rival.isBetter(than: side) && seed.isOrdered(before: other.seed)
    }
    postponed.insert((seed, verdict.side, verdict.pause), at: index ?? postponed.endIndex)
    return true
  }

  /// Returns the postponed seeds to dial now: one at a time until a member is joined, in an order on which all nodes
  /// agree. So nodes that start together form one group.
  mutating func releasePostponedSeeds() -> [Seed] {
    if let released, !origins(ofDialed: released).isEmpty { return [] }
    let hasJoined: Bool = peers.contains { $0.endpoint == released?.endpoint }
    let next: [Seed] = postponed.prefix(min(hasJoined ? .max : 1, dialLimit - dialCount)).map(\.seed)
    postponed.removeFirst(next.count)
    for seed in next { records[seed.endpoint]?.state = .dialing }
    (dialCount, released) = (dialCount + next.count, next.first)
    return next
  }

  /// Records the outcome of a seed, and returns its origins; none if the seed was not being dialed.
  mutating func finish(_ outcome: SeedOutcome) -> [SeedOrigin] {
    let endpoint = outcome.seed.endpoint
    guard let record = records[endpoint], case .dialing = record.state else { return [] }
    dialCount -= 1
    finish(endpoint, actualResult(outcome.result, of: record.seed))
    if case .joined(let name) = outcome.result {
      peers.append(AttemptReport.Peer(name: name, endpoint: endpoint))
      originsWithPeer.formUnion(record.origins)
    }
    return record.origins
  }

  /// Adds a member that was joined through a waiting seed.
  mutating func add(_ peer: AttemptReport.Peer) { peers.append(peer) }

  /// Returns `thisNode` if a seed at this node's own port refused the connection, and `result` otherwise.
  private func actualResult(_ result: SeedOutcome.Result, of seed: Seed) -> SeedOutcome.Result {
    let isThisNode = result == .refused && local?.addresses.isOwnPort(seed.address, port: seed.port ?? 0) == true
    return isThisNode ? .thisNode : result
  }

  /// Whether an origin is an entry that has not brought a peer. Such an entry may know another part of the cluster, so
  /// its seeds are dialed even if this node has joined.
  var lacksPeer: (SeedOrigin) -> Bool {
    { [originsWithPeer] in $0 != .savedPeers && !originsWithPeer.contains($0) }
  }

  /// Makes an origin lack a peer again, when it is looked up anew or has a further page.
  mutating func forgetPeer(of origin: SeedOrigin) { originsWithPeer.remove(origin) }

  /// Queues a seed again that the driver did not need, if one of its entries lacks a peer. Returns whether it did.
  mutating func requeueIfNeeded(_ outcome: SeedOutcome) -> Bool {
    let endpoint: HostPort = outcome.seed.endpoint
    guard outcome.result == .notNeeded, let record = records[endpoint], case .dialing = record.state,
      record.origins.contains(where: lacksPeer)
    else { return false }
    records[endpoint]?.state = .queued
    dialCount -= 1
    enqueue(endpoint)
    return true
  }

  private mutating func finish(_ endpoint: HostPort, _ result: SeedOutcome.Result) {
    guard let record = records[endpoint] else { return }
    records[endpoint]?.state = .finished(result)
    for origin in record.origins { count(result, of: record, for: origin) }
  }

  private mutating func count(_ result: SeedOutcome.Result, of record: Record, for origin: SeedOrigin) {
    if repeated.contains(record.seed.endpoint) {
      guard case .joined = result else { return }
      // The earlier results count this seed as failed, so only those that are open or joined stay.
      var counts = SeedCounts()
      (counts.open, counts.joined) = ((results[origin]?.open ?? 0) + 1, results[origin]?.joined ?? 0)
      results[origin] = counts
    }
    results[origin, default: SeedCounts()].close(result, of: record.seed.endpoint, isAtOwnPort: record.isAtOwnPort)
  }

  // MARK: - Removing

  /// Removes queued and waiting seeds, except those of wanted origins. The queued ones count as not needed.
  mutating func removeUndialedSeeds(except isWanted: (SeedOrigin) -> Bool) {
    let removed = Set(queue.filter { records[$0]?.origins.contains(where: isWanted) != true })
    for endpoint in removed { finish(endpoint, .notNeeded) }
    queue.removeAll { removed.contains($0) }
    newCount = min(newCount, queue.count)
    waiting = waiting.filter { $0.value.contains(where: isWanted) }
  }

  /// Lets the survey forget the seeds that the lookups of this attempt have not found.
  mutating func pruneSurvey(afterFailure: Bool) {
    survey.keep(afterFailure: afterFailure) { [records] in records[$0] != nil }
  }

  mutating func removePostponedSeeds() {
    for (seed, _, _) in exchange(&postponed, with: []) { finish(seed.endpoint, .notNeeded) }
  }

  /// Begins an attempt. Only seeds without a result stay.
  mutating func beginAttempt() {
    removeFinishedSeeds()
    repeated = []
    lastResults = results
    results = [:]
    for origin in records.values.flatMap(\.origins) { results[origin, default: SeedCounts()].open += 1 }
  }

  /// Removes the finished seeds, and the count of those that were left out. The results of the entries stay.
  mutating func removeFinishedSeeds() {
    peers = []
    leftOut = 0
    records = records.filter { if case .finished = $0.value.state { false } else { true } }
  }
}
