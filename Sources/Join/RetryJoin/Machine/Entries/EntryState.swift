import JoinDiscovery
import JoinPrimitives

/// The state of one entry.
struct EntryState<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  /// The lookup of the current attempt.
  enum Lookup: Sendable, Equatable {
    case pending
    /// The lookup runs, and has found this many seeds. It may have begun in an earlier attempt.
    case running(found: Int)
    case ended(EntryReport)
    /// The entry is not looked up in this attempt.
    case held
  }

  /// The most warnings that are logged for one entry.
  private static var warningLimit: Int { 16 }

  let entry: LoopEntry
  var lookup = Lookup.pending
  var hold = Hold<Instant>()
  /// The end of the last lookup.
  var lookedUpAt: Instant?
  /// The error of the last lookup.
  var lastError: DiscoveryError?
  /// `lastError` in words, created once because the status is read often.
  var lastErrorText: String?
  /// The result of the last successful lookup.
  var lastAnswer: (found: Int, summary: String, hasSkippedPages: Bool)?
  /// Whether the lookup found seeds while they were not wanted.
  var hasDroppedSeeds = false
  /// Whether the lookup may have asked for a further page, whose seeds have not come yet.
  var expectsPage: Bool = false
  /// Whether a lookup has skipped pages, and no rejoin check was due since.
  var hasUnreadPages: Bool = false
  var retry: LookupRetry<Instant> = .init()
  /// Whether the log has said that this query finds no machine.
  var hasWarnedOfNoMachine: Bool = false
  private var warnings: Set<String> = []

  init(_ entry: LoopEntry) {
    self.entry = entry
  }

  var label: String { entry.label }

  /// Whether the running lookup only tests if an outage has ended.
  var isRetry: Bool { retry.state == .running }
  /// Whether a retry has succeeded, and no rejoin check has followed yet.
  var needsCheck: Bool { retry.state == .succeeded }

  var isRunning: Bool {
    if case .running = lookup { true } else { false }
  }

  /// Whether the last lookup has succeeded, and has found seeds.
  var hasSeeds: Bool { lastError == nil && lastAnswer?.found ?? 0 > 0 }

  var hasSuccessfulLookup: Bool {
    if case .ended(let report) = lookup { report.error == nil } else { false }
  }

  /// Whether the entry is a query for a cloud's machines, and has found none.
  var findsNoMachine: Bool {
    guard case .ended(let report) = lookup else { return false }
    return report.listsMachines && report.found == 0 && report.error == nil
  }

  /// Whether the entry is a DNS name that does not exist or has no address. False if a name server has failed, because
  /// the name may exist then.
  var isMissingName: Bool {
    guard case .ended(let report) = lookup, report.error?.isMissingName == true else { return false }
    return switch entry.kind {
    case .host, .dnsQuery: true
    // The name belongs to a machine that a cloud lists, so another node may exist.
    case .other: false
    }
  }

  /// Records a warning. Returns true if it must be logged: it is new, and the limit is not reached.
  mutating func record(_ warning: String) -> Bool {
    warnings.count < Self.warningLimit && warnings.insert(warning).inserted
  }

  /// Returns the entry with the result that a report shows.
  func reported(at now: Instant) -> AttemptReport.Entry {
    switch lookup {
    case .pending: .init(entry, .running(found: 0))
    case .running(let found): .init(entry, .running(found: found))
    case .ended(let report): .init(entry, .answered(report))
    case .held: .init(entry, .held(for: hold.remaining(at: now) ?? .zero, because: lastError))
    }
  }
}
