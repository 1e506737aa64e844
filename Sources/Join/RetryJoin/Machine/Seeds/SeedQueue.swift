import JoinMembership
import JoinPrimitives

/// The seeds of a search or a manual join. Each address and port is dialed once, even if several entries find it.
///
/// A dial that outlasts its search stays in the queue, so that no seed is dialed twice at the same time.
struct SeedQueue: Sendable {
  private enum State: Sendable, Equatable {
    case queued
    case dialing
    /// The seed has answered, but was not joined because another seed may be a better choice. It is dialed again after
    /// the other seeds.
    case postponed
    case finished(DialResult)

    var isFinished: Bool { if case .finished = self { true } else { false } }
  }

  private struct Record: Sendable {
    let seed: Seed
    var origins: [SeedOrigin]
    /// Whether the seed had no port, and is dialed at this node's own port instead of the default port.
    let isAtOwnPort: Bool
    var state: State = .queued
    var mayPostpone: Bool = true
  }

  /// The default for the maximum number of concurrent dials.
  static let defaultDialLimit: Int = 4096
  /// The maximum number of seeds in one search. Any further seeds are counted, but not dialed.
  static let seedLimit: Int = 200_000

  private let dialLimit: Int
  private(set) var local: LocalNode?
  private var records: [HostPort: Record] = [:]
  /// The seeds that cannot be queued yet, because `local` or the join port is still unknown.
  private var portless: [Seed: Set<SeedOrigin>] = [:]
  private var order: DialOrder = .init()
  /// The seeds that `addAgain` has queued for a second dial: the origins for which each has already failed, and that
  /// failure, which counts until the dial has ended.
  private var repeated: [HostPort: (origins: [SeedOrigin], earlier: State?)] = [:]
  private var dialCount: Int = 0
  private var leftOut: Int = 0
  /// The members that were joined through the finished seeds.
  private(set) var peers: [AttemptReport.Peer] = []
  private var results: OriginResults = .init()

  init(local: LocalNode? = nil, dialLimit: Int = defaultDialLimit) {
    self.local = local
    self.dialLimit = dialLimit
  }

  var hasPortlessSeeds: Bool { !portless.isEmpty }
  var hasQueuedSeeds: Bool { order.hasQueuedSeeds }
  /// The maximum time that the first postponed seed waits for the other seeds to answer; nil if no seed is postponed.
  var patience: Duration? { order.patience }
  var isDialing: Bool { dialCount > 0 }
  var dialedSeeds: [Seed] { records.values.filter { $0.state == .dialing }.map(\.seed) }
  /// Whether any seed has no result yet.
  var hasUnfinishedSeeds: Bool { hasPortlessSeeds || hasQueuedSeeds || patience != nil || isDialing }
  /// Whether any entry has found this node itself.
  var hasFoundThisNode: Bool { results.hasFoundThisNode }
  /// The results of all seeds.
  var counts: SeedCounts { counts(where: { _ in true }) }
  /// The results of the entries' seeds, first together and then for each entry. Entries on different schedules may
  /// share a seed, and the next lookup of one removes that seed from the first counts.
  var countsOfEntries: [SeedCounts] { [counts { $0 != .savedPeers }] + results.ofEntries }
  /// Some of the seeds that have no result yet.
  var openSample: [HostPort] { records.prefix(SeedSurvey.limit).filter { !$0.value.state.isFinished }.map(\.key) }

  /// Whether a dial has shown that a seed belongs to another cluster, for example because its gossip key differs.
  var hasOtherCluster: Bool {
    records.values.contains { if case .finished(.otherCluster) = $0.state { true } else { false } }
  }

  func contains(_ endpoint: HostPort) -> Bool { records[endpoint] != nil }
  func isWanted(_ origin: SeedOrigin, by wanted: WantedSeeds) -> Bool { results.isWanted(origin, by: wanted) }
  func countPortlessSeeds(of origin: SeedOrigin) -> Int { portless.values.count { $0.contains(origin) } }

  /// Returns whether a seed of one origin has no result yet, or may be waiting for the join port.
  func hasUnfinishedSeeds(of origin: SeedOrigin) -> Bool { results.hasOpen(origin) || local != nil && hasPortlessSeeds }

  /// Returns the results of the seeds from one origin. Until all those seeds have a result in the current search,
  /// returns the results of the previous search.
  func result(of origin: SeedOrigin) -> SeedCounts? { results[origin] }

  /// Returns the results of the seeds that have at least one origin for which `isCounted` returns true.
  func counts(where isCounted: (SeedOrigin) -> Bool) -> SeedCounts {
    var counts = SeedCounts()
    counts.withoutPort = portless.values.count { $0.contains(where: isCounted) }
    counts.leftOut = leftOut
    for (endpoint, record) in records where record.origins.contains(where: isCounted) {
      switch repeated[endpoint]?.earlier ?? record.state {
      case .queued, .dialing, .postponed: counts.open += 1
      case .finished(let result): counts.count(result, of: endpoint)
      }
    }
    return counts
  }

  /// Returns the first entry that may be missing a port: its seeds were dialed at this node's own port without success.
  func assumedPort(among entries: [LoopEntry]) -> AssumedPort? {
    entries.indices.lazy.compactMap { AssumedPort(entries[$0], results[.entry($0)], local) }.first
  }

  // MARK: - Adding

  /// Stores the addresses and the join port of this node, and adds the seeds that were waiting for that information.
  mutating func update(_ local: LocalNode, knownResult: (HostPort) -> DialResult? = { _ in nil }) {
    self.local = local
    for (seed, origins) in exchange(&portless, with: [:]).sorted(by: { $0.key.isOrdered(before: $1.key) }) {
      for origin in origins { add(seed, from: origin, knownResult: knownResult) }
    }
  }

  /// Adds a seed. If `knownResult` returns a result for the seed, that result is counted, and the seed is not dialed.
  mutating func add(
    _ seed: Seed, from origin: SeedOrigin, knownResult: (HostPort) -> DialResult? = { _ in nil }
  ) {
    guard let local, let port = seed.port ?? local.joinPort else {
      if portless[seed] != nil || hasRoom {
        portless[seed, default: []].insert(origin)
      } else {
        leftOut += 1
      }
      return
    }
    let isAtOwnPort = seed.port == nil && local.usualPort != nil
    let seed = seed.withPort(ifMissing: port)
    let endpoint = seed.endpoint
    if contains(endpoint) { return add(origin, to: endpoint) }
    if let result = knownResult(endpoint) {
      results.open(for: origin)
      return results.close(actualResult(result, of: seed), of: endpoint, isAtOwnPort: false, for: origin)
    }
    guard hasRoom else {
      leftOut += 1
      return
    }
    records[endpoint] = Record(seed: seed, origins: [origin], isAtOwnPort: isAtOwnPort)
    results.open(for: origin)
    if local.addresses.contains(seed.address, port: port) { return finish(endpoint, .thisNode) }
    order.enqueue(endpoint)
  }

  /// Queues a seed that has already failed in this search. A second failure does not change the results of its entries.
  mutating func addAgain(_ seed: Seed, from origins: [SeedOrigin]) {
    let earlier = records[seed.endpoint]?.state
    // Another entry may have found the seed since.
    if earlier?.isFinished == false { return }
    records[seed.endpoint] = Record(seed: seed, origins: origins, isAtOwnPort: false)
    repeated[seed.endpoint] = (origins, earlier)
    order.enqueue(seed.endpoint)
  }

  /// Records a member for the report. Use this when a seed that had been blocked is joined outside this queue.
  mutating func add(_ peer: AttemptReport.Peer) { peers.append(peer) }

  /// Records that a seed that is already known was also found through `origin`.
  private mutating func add(_ origin: SeedOrigin, to endpoint: HostPort) {
    guard let record = records[endpoint], !record.origins.contains(origin) else { return }
    records[endpoint]?.origins.append(origin)
    results.open(for: origin)
    guard case .finished(let result) = record.state else { return }
    guard record.origins == [.savedPeers], case .failed = result else { return count(result, of: record, for: origin) }
    // The seed has failed as a saved peer. This node may have declined to join it only because no entry had found the
    // address. An entry has found it now, so dial it again.
    records[endpoint]?.state = .queued
    results.open(for: .savedPeers)
    order.enqueue(endpoint)
  }

  private var hasRoom: Bool { records.count + portless.count < Self.seedLimit }

  // MARK: - Dialing

  /// Returns the seeds to dial now.
  mutating func next(using random: inout SeededGenerator) -> [Seed] {
    let next = order.takeQueued(limit: dialLimit - dialCount, using: &random) { records[$0]?.seed.isReady == true }
    beginDials(to: next)
    return next.compactMap { records[$0]?.seed }
  }

  /// Returns the postponed seeds to dial now.
  ///
  /// The seeds are released one at a time until a member is joined. All nodes use the same order, so nodes that start
  /// together form a single cluster.
  mutating func releasePostponedSeeds() -> [Seed] {
    if let last = order.lastReleased, records[last]?.state == .dialing { return [] }
    let hasJoined = peers.contains { $0.endpoint == order.lastReleased }
    let next = order.takePostponed(limit: min(hasJoined ? .max : 1, dialLimit - dialCount))
    beginDials(to: next.map(\.endpoint))
    return next
  }

  private mutating func beginDials(to endpoints: [HostPort]) {
    dialCount += endpoints.count
    for endpoint in endpoints { records[endpoint]?.state = .dialing }
  }

  /// Returns the origins of a seed that is being dialed, or an empty array for any other seed.
  func origins(ofDialed seed: Seed) -> [SeedOrigin] {
    if let record = records[seed.endpoint], record.state == .dialing { record.origins } else { [] }
  }

  /// Returns the origins that wait for the first result of a seed that is being dialed.
  func waitingOrigins(of seed: Seed) -> [SeedOrigin] {
    origins(ofDialed: seed).filter { repeated[seed.endpoint]?.origins.contains($0) != true }
  }

  /// Returns whether a seed is being dialed and has not been postponed before. A seed can be postponed only once.
  func mayPostpone(_ seed: Seed) -> Bool {
    records[seed.endpoint].map { $0.state == .dialing && $0.mayPostpone } ?? false
  }

  /// Ends the dial of a seed without a result, so that the seed is dialed again later. Returns false, and changes
  /// nothing, if the seed may not be postponed.
  mutating func postpone(_ seed: Seed, _ verdict: JoinVerdict) -> Bool {
    guard mayPostpone(seed) else { return false }
    records[seed.endpoint]?.state = .postponed
    records[seed.endpoint]?.mayPostpone = false
    dialCount -= 1
    order.postpone(seed, verdict)
    return true
  }

  /// Queues a seed again if the driver skipped it as not needed, but one of its entries has not led to a member yet.
  /// Returns true if the seed was queued.
  mutating func requeueIfNeeded(_ outcome: SeedOutcome) -> Bool {
    let lacksPeer = origins(ofDialed: outcome.seed).contains { isWanted($0, by: .ofEntriesWithoutPeer) }
    guard outcome.dialResult == .notNeeded, lacksPeer else { return false }
    records[outcome.seed.endpoint]?.state = .queued
    dialCount -= 1
    order.enqueue(outcome.seed.endpoint)
    return true
  }

  /// Records the outcome of a seed, and returns its origins. Returns an empty array if the seed was not being dialed.
  mutating func finish(_ outcome: SeedOutcome) -> [SeedOrigin] {
    let endpoint = outcome.seed.endpoint
    guard let record = records[endpoint], record.state == .dialing else { return [] }
    dialCount -= 1
    finish(endpoint, actualResult(outcome.dialResult, of: record.seed))
    if case .joined(let name) = outcome.dialResult {
      peers.append(AttemptReport.Peer(name: name, endpoint: endpoint))
      results.recordPeer(of: record.origins)
    }
    return record.origins
  }

  /// Forgets that an origin has led to a member, so that its seeds are dialed again. Called when an entry is looked up
  /// again or delivers another page.
  mutating func forgetPeer(of origin: SeedOrigin) { results.forgetPeer(of: origin) }

  /// Returns `thisNode` if a seed that stands for this node refused the connection, and `result` otherwise.
  private func actualResult(_ result: DialResult, of seed: Seed) -> DialResult {
    guard result == .refused, let local else { return result }
    return local.addresses.isMeant(by: seed, hostName: local.hostName) ? .thisNode : result
  }

  private mutating func finish(_ endpoint: HostPort, _ result: DialResult) {
    guard let record = records[endpoint] else { return }
    records[endpoint]?.state = .finished(result)
    for origin in record.origins { count(result, of: record, for: origin) }
    repeated[endpoint] = nil
  }

  private mutating func count(_ result: DialResult, of record: Record, for origin: SeedOrigin) {
    if repeated[record.seed.endpoint]?.origins.contains(origin) != true {
      results.close(result, of: record.seed.endpoint, isAtOwnPort: record.isAtOwnPort, for: origin)
    } else if result.isJoined {
      results.replaceFailuresWithJoin(for: origin)
    }
  }

  // MARK: - Removing

  /// Removes the unwanted seeds that are queued or waiting for a port. Each removed queued seed gets the result
  /// `notNeeded`.
  mutating func removeUndialedSeeds(except wanted: WantedSeeds) {
    let removed = order.removeQueued { endpoint in
      records[endpoint]?.origins.contains { results.isWanted($0, by: wanted) } != true
    }
    for endpoint in removed { finish(endpoint, .notNeeded) }
    portless = portless.filter { $0.value.contains { results.isWanted($0, by: wanted) } }
  }

  mutating func removePostponedSeeds() {
    for endpoint in order.removePostponed() { finish(endpoint, .notNeeded) }
  }

  /// Begins a new search for some origins. Of their seeds, it keeps only those that have no result yet.
  mutating func restart(where isRestarted: (SeedOrigin) -> Bool) {
    peers = []
    leftOut = 0
    records = records.filter { !$0.value.state.isFinished || !$0.value.origins.contains(where: isRestarted) }
    for (endpoint, redial) in repeated where redial.origins.contains(where: isRestarted) {
      repeated[endpoint] = (redial.origins.filter { !isRestarted($0) }, nil)
    }
    results.restart(where: isRestarted, withOpen: records.values.filter { !$0.state.isFinished }.flatMap(\.origins))
  }

  /// Removes the finished seeds, and resets the count of seeds that exceeded `seedLimit`. Keeps the results of each
  /// entry.
  mutating func removeFinishedSeeds() {
    peers = []
    leftOut = 0
    records = records.filter { !$0.value.state.isFinished }
  }
}
