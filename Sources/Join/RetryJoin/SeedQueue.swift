import JoinMembership
import JoinPrimitives

/// The source of a seed.
enum SeedOrigin: Sendable, Hashable {
  /// The entry with this index.
  case entry(Int)
  /// The peers file.
  case savedPeers
}

/// The seeds of an attempt or a manual join. Each address and port is dialed once, even if several entries name it.
///
/// Dials that outlast their attempt stay, so that no seed is dialed twice at the same time.
struct SeedQueue: Sendable {
  private enum State: Sendable {
    case queued
    case dialing
    case finished(SeedOutcome.Result)
  }

  private struct Record: Sendable {
    let seed: Seed
    var origins: [SeedOrigin]
    /// Whether the seed names no port, and is dialed at this node's own.
    let isAtOwnPort: Bool
    var state = State.queued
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
  var isDialing: Bool { dialCount > 0 }
  /// The seeds that are being dialed.
  var dialedSeeds: [Seed] {
    records.values.filter { if case .dialing = $0.state { true } else { false } }.map(\.seed)
  }
  /// Whether any seed has no result yet.
  var hasUnfinishedSeeds: Bool { hasWaitingSeeds || hasQueuedSeeds || isDialing }

  /// The results of all seeds.
  var counts: SeedCounts { counts(where: { _ in true }) }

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
      case .queued, .dialing: counts.open += 1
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
    let seeds = waiting.sorted { ($0.key.address, $0.key.port ?? 0) < ($1.key.address, $1.key.port ?? 0) }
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

  /// Returns whether only the peers file knows a seed.
  func isOnlySaved(_ seed: Seed) -> Bool { records[seed.endpoint]?.origins == [.savedPeers] }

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
      var counts: SeedCounts = SeedCounts()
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
