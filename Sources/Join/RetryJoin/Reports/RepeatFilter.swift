import JoinDiscovery

/// Keeps repeated reports out of the log.
///
/// The first report is logged in full. Identical reports after it are only counted. The count is logged at growing
/// intervals, and also after the final attempt.
struct RepeatFilter: Sendable {
  /// How much of a report to log.
  enum Verdict: Sendable, Equatable {
    /// The full report.
    case full
    /// Only the number of identical reports since the last report that was logged in full.
    case repeated(Int)
    /// Nothing.
    case silent
  }

  /// The maximum number of repeats between two log lines.
  private static let longestGap = 64

  private var last: AttemptReport?
  private var count = 0
  private var nextLoggedCount = 1

  /// Records a report, and returns how much of it to log.
  mutating func verdict(for report: AttemptReport) -> Verdict {
    // The attempt number restarts at 1 after a reload or a manual join. The report is then logged in full again.
    guard let last, report.number > last.number, report.hasSameResults(as: last) else {
      last = report
      count = 0
      nextLoggedCount = 1
      return .full
    }
    count += 1
    guard count >= nextLoggedCount || report.nextAttempt == nil else { return .silent }
    nextLoggedCount += min(count + 1, Self.longestGap)
    return .repeated(count)
  }
}

extension AttemptReport {
  /// Whether two attempts have the same results, apart from their numbers and times. False for joins, which are always
  /// logged in full.
  fileprivate func hasSameResults(as other: AttemptReport) -> Bool {
    if case .joined = conclusion { return false }
    // An entry with its own schedule may be between its lookup and its dials. It then still shows its last result.
    let hasSameSeeds = entries.isEmpty ? seeds == other.seeds : entries.map(\.seeds) == other.entries.map(\.seeds)
    return conclusion == other.conclusion && hasSameSeeds
      && zip(entries, other.entries).allSatisfy { entry, earlier in
        guard let failure = entry.failure else { return earlier.failure == nil && entry.found == earlier.found }
        return earlier.failure.map(failure.repeats) ?? false
      }
  }
}
