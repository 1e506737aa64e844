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
    return conclusion == other.conclusion && seeds == other.seeds && entries.count == other.entries.count
      && zip(entries, other.entries).allSatisfy { $0.hasSameResults(as: $1) }
  }
}

extension AttemptReport.Entry {
  /// Whether two results are equal, apart from their times.
  fileprivate func hasSameResults(as other: AttemptReport.Entry) -> Bool {
    guard entry == other.entry else { return false }
    switch (result, other.result) {
    case (.answered(let report), .answered(let other)): return Self.gist(report.summary) == Self.gist(other.summary)
    case (.held(_, let error), .held(_, let other)):
      return error.map { Self.gist("\($0)") } == other.map { Self.gist("\($0)") }
    // An entry that keeps failing alternates between being held and getting the same error again. Treat both as the
    // same result.
    case (.answered(let report), .held(_, let error?)), (.held(_, let error?), .answered(let report)):
      return report.error.map { Self.gist("\($0)") } == Self.gist("\(error)")
    case (.running(let found), .running(let other)): return found == other
    case (.answered, _), (.held, _), (.running, _): return false
    }
  }

  /// Splits a text into words for comparison. Drops long words that contain digits, because they are probably request
  /// IDs, which differ each time.
  private static func gist(_ text: String) -> [Substring] {
    text.split { !$0.isLetter && !$0.isNumber && $0 != "-" }.filter { word in
      word.utf8.count < 12 || !word.contains(where: \.isNumber)
    }
  }
}
