import JoinMembership

/// Holds what the node remembers about its own and other clusters, and decides when to save that to the peers file.
///
/// The times in the memory are seconds since the loop was created.
struct LoopMemory<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  /// The minimum time between two saves when the known servers or the known nodes of other clusters have changed.
  private static var shortPause: Duration { .seconds(1) }
  /// The minimum time between two saves when the members have changed, or when the last save has failed.
  private static var longPause: Duration { .seconds(10) }
  /// The memory is saved again after this time even if nothing has changed. The age of the file is measured from its
  /// last write, so the file would otherwise expire.
  private static var saveInterval: Duration { .seconds(600) }

  private let createdAt: Instant
  private(set) var clusters: ClusterMemory = .init()
  private(set) var run: ProgramRun = .init()
  private(set) var census: Census = .init()
  /// The nodes of another cluster that has merged with this one. They are kept until `takeMergedNodes` is called.
  private var mergedNodes: [KnownNode]?
  private var hasFile: Bool = false
  private var lastSave: Instant?
  /// The time at which the unsaved changes will be saved; nil if there are none.
  private var pendingSave: Instant?

  init(at now: Instant) {
    createdAt = now
  }

  /// Whether this run has saved anything, or is about to.
  var isInUse: Bool { nextSave != nil }
  var nextSave: Instant? { pendingSave ?? lastSave?.advanced(by: Self.saveInterval) }

  mutating func restore(_ saved: ClusterMemory) {
    clusters = saved
    hasFile = true
  }

  mutating func observe(_ new: Census, at now: Instant) {
    // The members in the previous snapshot were alive until now. Update their timestamps before the snapshot is
    // replaced.
    if seconds(at: now) - clusters.peersTime > 60 { refresh(at: now) }
    if new.programStarts != run.number { run = ProgramRun(number: new.programStarts) }
    census = new
    refresh(at: now)
  }

  /// Records that the driver cannot list the members at the moment.
  mutating func loseTrackOfMembers(at now: Instant) {
    observe(Census(local: census.local, programStarts: run.number), at: now)
  }

  /// Updates the memory from the latest snapshot of the members, and from the result of a dial if `exchange` is given.
  /// Schedules a save if the servers, the members or the nodes of other clusters have changed.
  mutating func refresh(after exchange: ExchangeResult? = nil, at now: Instant) {
    let old = clusters
    let second = seconds(at: now)
    if let exchange { clusters.learn(from: exchange, during: &run, at: second) }
    mergedNodes = clusters.observe(census, during: &run, at: second) ?? mergedNodes

    let hasNewServers =
      old.servers.times.keys != clusters.servers.times.keys || old.strangers.times.keys != clusters.strangers.times.keys
      || old.strangeWorkers.times.keys != clusters.strangeWorkers.times.keys
    let hasNewMembers = old.peers != clusters.peers || old.names.times.keys != clusters.names.times.keys
    if hasNewServers || (lastSave == nil || old.peers.isEmpty) && census.others.count > 0 {
      planSave(after: Self.shortPause, now)
    } else if hasNewMembers, !clusters.peers.isEmpty {
      planSave(after: Self.longPause, now)
    }
  }

  mutating func forgetPeers() { clusters.forgetPeers() }
  mutating func endFirstAttempt() { run.isFirstAttempt = false }
  mutating func takeMergedNodes() -> [KnownNode]? { mergedNodes.take() }

  mutating func save(at now: Instant) -> RetryJoinAction {
    refresh(at: now)
    lastSave = now
    pendingSave = nil
    return .save(clusters, at: seconds(at: now))
  }

  mutating func retrySave(at now: Instant) { planSave(after: Self.longPause, now) }

  private mutating func planSave(after pause: Duration, _ now: Instant) {
    guard hasFile else { return }
    let due = max(lastSave?.advanced(by: pause) ?? now, now)
    pendingSave = min(pendingSave ?? due, due)
  }

  private func seconds(at now: Instant) -> Int64 { createdAt.duration(to: now).components.seconds }
}
