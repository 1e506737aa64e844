import JoinDiscovery
import JoinMembership
import JoinPrimitives
import LocalSystem
import Logging

/// Logs why lookups and seeds fail. Each cause has its own line, and is not logged again while it stays the same.
struct FailureLog {
  /// What was last logged about an entry.
  private enum LookupState {
    case slow
    case empty
    case failed(DiscoveryError)
  }

  /// The maximum number of lines about lookups, and of lines about seeds, in one attempt.
  private static let lineLimit: Int = 8
  /// The maximum number of warnings that are logged for one entry, and of causes that are remembered.
  private static let memoryLimit: Int = 16

  private let logger: Logger
  private var lookups: [LoopEntry: LookupState] = [:]
  private var warnings: [LoopEntry: Set<String>] = [:]
  /// The number of new failures of lookups since the last attempt has ended.
  private var newLookupFailures: Int = 0
  private var omittedLookups: Int = 0
  /// The first causes for which lookups have failed. Each has a line even beyond `lineLimit`.
  private var lookupCauses: Set<Explanation> = []
  /// The seeds that were named with each fault since the last join.
  private var seeds: [SeedFault: Set<HostPort>] = [:]

  init(logger: Logger) {
    self.logger = logger
  }

  /// Forgets what was logged, so that each failure after a reload is logged once more.
  mutating func forget() { self = FailureLog(logger: logger) }

  /// Logs the result of a lookup, if it has failed or found nothing.
  mutating func write(_ report: EntryReport, of entry: LoopEntry) {
    for warning in report.warnings where warnings[entry]?.count ?? 0 < Self.memoryLimit {
      guard warnings[entry, default: []].insert(warning).inserted else { continue }
      logger.warning("lookup warning", Explanation(warning), ["entry": "\(entry.label)"])
    }
    if let error = report.error {
      if case .failed(let earlier) = lookups.updateValue(.failed(error), forKey: entry), error.repeats(earlier) {
        return
      }
      write("lookup failed", error.briefExplanation, of: entry)
    } else if let emptiness = report.whyEmpty {
      if case .empty = lookups.updateValue(.empty, forKey: entry) { return }
      write("lookup found nothing", emptiness, of: entry)
    } else {
      lookups[entry] = nil
    }
  }

  /// Logs the failures of an attempt that are not in the log yet.
  mutating func write(_ report: AttemptReport) {
    switch report.conclusion {
    case .failed, .finishedLate:
      write(slowAmong: report.entries)
      write(report.seeds.failures, assumedPort: report.assumedPort)
    case .joined:
      // A seed that answers and cannot be joined may belong to another cluster. One that is down does no harm.
      write(report.seeds.failures.filter { !$0.fault.isDown }, assumedPort: nil)
      seeds = [:]
    case .alone: seeds = [:]
    case .rejoinChecked: break
    }
    newLookupFailures = 0
    let omitted = exchange(&omittedLookups, with: 0)
    if omitted > 0 { logger.warning("more lookups failed", metadata: ["count": "\(omitted)"]) }
  }

  /// Logs the entries that are being looked up, and have never answered.
  mutating func write(slowAmong entries: [RetryJoinStatus.Entry]) {
    for entry in entries where entry.isRunning && entry.age == nil && lookups[entry.source] == nil {
      lookups[entry.source] = .slow
      write("lookup is slow", Explanation("no answer yet"), of: entry.source)
    }
  }

  /// Logs one line for each cause for which seeds have failed.
  mutating func write(_ failures: [(fault: SeedFault, seeds: SeedGroup)], assumedPort: AssumedPort?) {
    for (fault, group) in failures.prefix(Self.lineLimit) where remember(fault, of: group.named[0]) {
      let explanation = Explanation(fault.explanation.cause, remedy: fault.hint(with: assumedPort))
      logger.warning("seeds failed", explanation, ["count": "\(group.count)", "first": "\(group.named[0])"])
    }
  }

  /// Logs an event about one seed, in place of a later `seeds failed`.
  mutating func write(_ event: Logger.Message, _ fault: SeedFault, of seed: HostPort) {
    _ = remember(fault, of: seed)
    logger.warning(event, fault.explanation, ["seed": "\(seed)"])
  }

  /// Returns whether the fault of a seed is news. Each fault is news for at most three seeds.
  private mutating func remember(_ fault: SeedFault, of seed: HostPort) -> Bool {
    // A missing machine in the local network times out and has no route in turn, as the ARP cache expires.
    let fault = fault.code == .noRoute ? .timedOut : fault
    guard seeds[fault]?.contains(seed) != true, seeds[fault]?.count ?? 0 < 3 else { return false }
    seeds = seeds.count < Self.memoryLimit ? seeds.mapValues { $0.subtracting([seed]) } : [:]
    return seeds[fault, default: []].insert(seed).inserted
  }

  private mutating func write(_ event: Logger.Message, _ explanation: Explanation, of entry: LoopEntry) {
    newLookupFailures += 1
    let isNewCause = lookupCauses.count < Self.memoryLimit && lookupCauses.insert(explanation).inserted
    guard newLookupFailures <= Self.lineLimit || isNewCause else { return omittedLookups += 1 }
    logger.warning(event, explanation, ["entry": "\(entry.label)"])
  }
}
