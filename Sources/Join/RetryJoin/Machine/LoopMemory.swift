import JoinMembership

/// What the loop knows about its node's past, and when that is saved. Its seconds count from the creation of the loop.
struct LoopMemory<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  /// The least time between two saves after a change of the servers or strangers.
  private static var shortPause: Duration { .seconds(1) }
  /// The same after a change of the members, and after a failure.
  private static var longPause: Duration { .seconds(10) }
  /// Unchanged members are saved again after this time, because the age of the file counts from its last write.
  private static var saveInterval: Duration { .seconds(600) }

  private let createdAt: Instant
  private(set) var clusters: ClusterMemory = .init()
  private(set) var run: ProgramRun = .init()
  private(set) var census: Census = .init()
  /// The warning of a merge, until the loop has taken it.
  private var mergeWarning: String?
  private var hasFile: Bool = false
  private var lastSave: Instant?
  /// When the latest changes are saved; nil if there are none.
  private var pendingSave: Instant?

  init(at now: Instant) {
    createdAt = now
  }

  var hasUnsavedChanges: Bool { pendingSave != nil }
  var nextSave: Instant? { pendingSave ?? lastSave?.advanced(by: Self.saveInterval) }

  mutating func restore(_ saved: ClusterMemory) {
    clusters = saved
    hasFile = true
  }

  mutating func observe(_ new: Census, at now: Instant) {
    // The members of the last census have lived until now.
    if seconds(at: now) - clusters.peersTime > 60 { refresh(at: now) }
    if new.programStarts != run.number { run = ProgramRun(number: new.programStarts) }
    census = new
    refresh(at: now)
  }

  /// Records that the driver lists no members at the moment.
  mutating func loseTrackOfMembers(at now: Instant) {
    observe(Census(local: census.local, programStarts: run.number), at: now)
  }

  /// Records that the last census still holds, and what an exchange has shown.
  mutating func refresh(after exchange: ExchangeResult? = nil, at now: Instant) {
    let old = clusters
    let second = seconds(at: now)
    if let exchange { clusters.learn(from: exchange, during: &run, at: second) }
    mergeWarning = clusters.observe(census, during: &run, at: second) ?? mergeWarning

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
  mutating func takeMergeWarning() -> String? { mergeWarning.take() }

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
