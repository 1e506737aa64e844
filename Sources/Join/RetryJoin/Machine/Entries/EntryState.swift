import JoinDiscovery
import JoinPrimitives

/// The state of one entry.
struct EntryState<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  /// The result of a request to start a lookup.
  enum Start: Sendable { case started, stillRunning, held }

  /// The lookup of the current search.
  private enum Lookup: Sendable, Equatable {
    case pending
    /// The lookup may have begun in an earlier search.
    case running
    case ended(EntryReport)
    /// The entry is not looked up in this search, because a `Hold` has paused its lookups.
    case held
  }

  let entry: LoopEntry
  private(set) var hold: Hold<Instant>
  var retry: LookupRetry<Instant> = .init()
  private var lookup: Lookup = .pending
  /// Whether the lookup has found seeds that were dropped, because no seeds were wanted at that time.
  private(set) var hasDroppedSeeds: Bool = false
  /// Whether the lookup may have requested another page that has not arrived yet.
  private var expectsPage: Bool = false
  /// Whether the last lookup skipped pages, and no rejoin check has been due since then.
  private(set) var hasUnreadPages: Bool = false
  /// The time at which the last lookup ended.
  private var lookedUpAt: Instant?
  /// The error of the last lookup.
  private var lastFailure: DiscoveryError?
  /// The result of the last successful lookup.
  private var lastAnswer: EntryReport?

  init(_ entry: LoopEntry, hold: Hold<Instant> = Hold()) {
    self.entry = entry
    self.hold = hold
  }

  var label: String { entry.label }
  var isRunning: Bool { if case .running = lookup { true } else { false } }
  /// Whether the running lookup is a retry, which only tests whether an outage has ended.
  var isRetry: Bool { retry.state == .running }
  /// Whether a retry has succeeded, and no rejoin check has followed yet.
  var hasEndedOutage: Bool { retry.state == .succeeded }
  /// Whether the lookup of the current search has succeeded.
  var hasAnswered: Bool { if case .ended(let report) = lookup { report.error == nil } else { false } }
  /// Whether the last lookup has failed, or was skipped because a `Hold` has paused the entry.
  var hasFailed: Bool { lastFailure != nil || lookup == .held }
  /// Whether the last lookup has succeeded, and has found seeds.
  var hasSeeds: Bool { lastFailure == nil && lastAnswer?.found ?? 0 > 0 }

  /// Whether the entry is a query for a cloud's machines, and has found none.
  var findsNoMachine: Bool {
    guard case .ended(let report) = lookup else { return false }
    return report.listsMachines && report.found == 0 && report.error == nil
  }

  /// Whether the entry is a DNS name that does not exist or has no address. False if a name server has failed, because
  /// the name may still exist in that case.
  var isMissingName: Bool {
    guard case .ended(let report) = lookup, report.error?.isMissingName == true else { return false }
    return switch entry.kind {
    case .host, .dnsQuery: true
    // Here, the missing name belongs to a machine that a provider has listed, so another node may exist.
    case .other: false
    }
  }

  // MARK: - A lookup

  /// Starts a lookup, unless the entry is held or is already being looked up. If a retry is still running, it becomes
  /// an ordinary lookup.
  mutating func startLookup(isRetry: Bool, at now: Instant) -> Start {
    retry.state = .idle
    if isRunning { return .stillRunning }
    hasDroppedSeeds = false
    expectsPage = false
    if hold.remaining(at: now) != nil {
      lookup = .held
      retry.state = .failed
      return .held
    }
    lookup = .running
    if isRetry { retry.state = .running }
    return .started
  }

  mutating func expectPage() { expectsPage = true }
  mutating func recordDroppedSeeds() { hasDroppedSeeds = true }
  mutating func forgetUnreadPages() { hasUnreadPages = false }

  /// Records a page of `count` seeds. Returns true if the page is not empty, and the lookup made an extra request to
  /// get it.
  mutating func receivePage(of count: Int) -> Bool {
    guard isRunning, count > 0 else { return false }
    return exchange(&expectsPage, with: false)
  }

  /// Records the end of a lookup. Returns a warning if the service has refused the entry's password for the first time.
  ///
  /// Pass true for `hasOtherSeeds` if another entry has found seeds.
  mutating func finishLookup(
    with report: EntryReport, hasOtherSeeds: Bool, at now: Instant, using random: inout SeededGenerator
  ) -> LoopWarning? {
    lookup = .ended(report)
    lookedUpAt = now
    hasUnreadPages = report.hasSkippedPages
    lastFailure = report.error
    let isFirstRefusal = hold.record(report.error, at: now, using: &random)
    guard let error = report.error else {
      lastAnswer = report
      retry.recordSuccess()
      return nil
    }
    // A DNS name may be missing only because its node is down or has not started. That is not an outage if this entry
    // has never had a successful lookup, or if any entry finds seeds.
    if error.isMissingName, !retry.hasEverAnswered || report.found > 0 || hasOtherSeeds {
      retry.forgetOutage()
    } else {
      retry.recordFailure(error, at: now)
    }
    return isFirstRefusal ? .lookupsPaused(entry, for: hold.remaining(at: now) ?? .zero) : nil
  }

  /// Returns the status of the entry. Pass true for `isMember` if the entry is the address of a live member. The age of
  /// the result is then zero.
  func status(seeds: SeedCounts?, isMember: Bool, at now: Instant) -> RetryJoinStatus.Entry {
    RetryJoinStatus.Entry(
      source: entry, isRunning: isRunning, answer: lastAnswer, failure: lastFailure, heldFor: hold.remaining(at: now),
      seeds: seeds, age: lookedUpAt.map { isMember ? .zero : $0.duration(to: now) },
      hasOutage: retry.explainsMissingJoin(at: now))
  }
}
