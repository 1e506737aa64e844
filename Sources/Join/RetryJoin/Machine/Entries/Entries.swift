import HeapModule
import JoinDiscovery
import JoinMembership
import JoinPrimitives

/// The state of all entries: their lookups, holds, retries and last results. An entry is identified by its index.
///
/// There may be thousands of entries. So only a few operations iterate over all of them: the start and the end of a
/// search, a reload, and reading the status.
struct Entries<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  /// What a reload has changed.
  struct Change: Sendable {
    /// The new index of each former entry; nil if it was removed.
    let newIndices: [Int?]
    /// Whether the new entries look for different machines than the old entries.
    let hasNewEntries: Bool
  }

  private struct PlannedRetry: Sendable, Comparable {
    let time: Instant
    let index: Int

    static func < (left: Self, right: Self) -> Bool { (left.time, left.index) < (right.time, right.index) }
  }

  private var table: EntryTable<Instant>
  private var retries: Heap<PlannedRetry> = []
  /// The holds for throttling that were active at the last reload, keyed by the identity of the entry. They keep an
  /// entry paused even if one reload removes it and another reload adds it back.
  private var throttled: [String: Hold<Instant>] = [:]

  init(_ entries: [LoopEntry]) {
    table = EntryTable(entries.map { EntryState($0) })
  }

  var all: [EntryState<Instant>] { table.states }
  /// The indices of the entries that are being looked up.
  var running: Set<Int> { table.indices(where: .isRunning) }
  /// The number of running lookups that are retries. A retry only tests whether an outage has ended.
  var retryCount: Int { table.indices(where: .isRetry).count }
  var haveAllAnswered: Bool { table.indices(where: .hasAnswered).count == all.count }
  var hasAnyAnswered: Bool { !table.indices(where: .hasAnswered).isEmpty }
  var hasAnyFailed: Bool { !table.indices(where: .hasFailed).isEmpty }
  var nextRetry: Instant? { retries.min?.time }

  /// Returns the time until the first entry may be looked up again; nil unless every entry is paused by a `Hold`.
  func remainingHold(at now: Instant) -> Duration? {
    guard running.isEmpty, all.allSatisfy({ $0.hold.remaining(at: now) != nil }) else { return nil }
    return all.compactMap { $0.hold.remaining(at: now) }.min()
  }

  /// A finding that lists the failing lookups; nil if none fails. Its severity is `pending` until a lookup has been
  /// failing for a minute, and `problem` after that.
  var fault: Finding? {
    let failing = all.filter { $0.retry.error != nil }
    if failing.isEmpty { return nil }
    return .failedLookups(
      failing.compactMap { state in
        state.retry.error.map { Finding.Detail(state.label, $0.briefExplanation, about: [.entry(state.label)]) }
      },
      severity: failing.contains { $0.retry.isLasting } ? .problem : .pending)
  }

  // MARK: - Lookups

  mutating func startLookup(of index: Int, isRetry: Bool, at now: Instant) -> EntryState<Instant>.Start {
    table[index].startLookup(isRetry: isRetry, at: now)
  }

  mutating func expectPage(from index: Int) {
    if all.indices.contains(index) { table[index].expectPage() }
  }

  /// Records a page of `count` seeds. Returns true if the page is not empty, and the lookup made an extra request to
  /// get it.
  mutating func receivePage(of count: Int, from index: Int) -> Bool { table[index].receivePage(of: count) }

  /// Records that the lookups of these entries have found seeds that were not dialed.
  mutating func recordDroppedSeeds(of indices: Set<Int>) {
    for index in indices { table[index].recordDroppedSeeds() }
  }

  /// Records the end of a lookup. Returns a warning if the service has refused the entry's password for the first time.
  mutating func finishLookup(
    of index: Int, with report: EntryReport, at now: Instant, using random: inout SeededGenerator
  ) -> [RetryJoinAction] {
    let hasOtherSeeds = table.indices(where: .hasSeeds).contains { $0 != index }
    let warning = table[index].finishLookup(with: report, hasOtherSeeds: hasOtherSeeds, at: now, using: &random)
    return warning.map { [.warn($0)] } ?? []
  }

  /// Returns the entries whose lookups have skipped pages since the last call.
  mutating func takeUnreadLists() -> Set<Int> {
    let unread = table.indices(where: .hasUnreadPages)
    for index in unread { table[index].forgetUnreadPages() }
    return unread
  }

  // MARK: - Retries

  /// Plans a retry for each entry whose lookups are failing.
  ///
  /// A sentinel is one of the few nodes that retry failed lookups on behalf of the cluster (see `LookupBudget`). Any
  /// other node retries only new entries, and only a few times.
  mutating func planRetries(isSentinel: Bool, at now: Instant, using random: inout SeededGenerator) {
    if !isSentinel {
      for index in table.indices(where: .hasOutageForSentinels) { table[index].retry.leaveToOthers() }
    }
    for index in table.indices(where: .needsRetry).sorted() {
      let hold = all[index].hold.remaining(at: now) ?? .zero
      let pause = table[index].retry.plan(using: &random)
      retries.insert(PlannedRetry(time: now.advanced(by: hold + pause), index: index))
    }
  }

  /// Removes the retries that are due, and returns the indices of their entries in ascending order.
  mutating func takeDueRetries(at now: Instant) -> [Int] {
    var due: [Int] = []
    while let time = nextRetry, time <= now { due.append(retries.removeMin().index) }
    return due.sorted()
  }

  /// Cancels the planned retries. Call this before looking up all entries, which makes the retries unnecessary.
  mutating func cancelRetries() { retries = [] }

  /// Forgets all failed lookups, and cancels their retries. Call this if no more lookups will be made, because the
  /// outages would otherwise be reported forever.
  mutating func forgetOutages() {
    for index in table.indices(where: .remembersFailure) { table[index].retry.forgetOutage() }
    retries = []
  }

  // MARK: - Reloads

  /// Replaces the entries. An entry that is still in the list keeps its hold for throttling and its record of failed
  /// lookups.
  mutating func reload(
    _ entries: [LoopEntry], among liveMembers: Int, at now: Instant, using random: inout SeededGenerator
  ) -> Change {
    // Entries that differ only in a secret have the same identity. The longest of their holds applies to all of them.
    let holds = Dictionary(all.map { ($0.entry.identity, $0.hold.afterReload()) }) { $0.later(of: $1) }
    throttled.merge(holds) { $1 }
    var states = entries.map { EntryState($0, hold: throttled[$0.identity] ?? Hold()) }
    throttled = throttled.filter { $0.value.remaining(at: now) != nil }

    let indexOfIdentity = Dictionary(entries.enumerated().map { ($1.identity, $0) }) { first, _ in first }
    let newIndices = all.map { indexOfIdentity[$0.entry.identity] }
    var times: [Int: Instant] = [:]
    for case (let former, let index?) in zip(all, newIndices) {
      let retry = former.retry.afterReload()
      states[index].retry = retry
      times[index] = retry.isPlanned ? now.advanced(by: Backoff.stagger(among: liveMembers, using: &random)) : nil
    }
    retries = Heap(times.map { PlannedRetry(time: $1, index: $0) })
    table = EntryTable(states)
    return Change(newIndices: newIndices, hasNewEntries: Set(indexOfIdentity.keys) != Set(holds.keys))
  }
}
