import JoinDiscovery

/// Keeps equal reports out of the log. The first report is logged in full. Its repeats are counted, and the count is
/// logged less and less often, and after the last attempt.
package struct RepeatFilter: Sendable {
  /// The part of a report to log.
  package enum Verdict: Sendable, Equatable {
    /// The full report.
    case full
    /// The number of equal reports since the full one.
    case repeated(Int)
    /// Nothing.
    case silent
  }

  /// The most repeats between two log lines.
  private static let longestGap = 64

  private var last: AttemptReport?
  private var count = 0
  private var nextLoggedCount = 1

  /// Creates a filter that has seen no report.
  package init() {}

  /// Returns the part of the next report to log.
  package mutating func verdict(for report: AttemptReport) -> Verdict {
    // The number starts at 1 again after a reload or a manual join.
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
    // Attempts during a hold alternate with those that get the same error again.
    case (.answered(let report), .held(_, let error?)), (.held(_, let error?), .answered(let report)):
      return report.error.map { Self.gist("\($0)") } == Self.gist("\(error)")
    case (.running(let found), .running(let other)): return found == other
    case (.answered, _), (.held, _), (.running, _): return false
    }
  }

  /// Returns the words of a text without long ones that contain digits, because a request ID differs each time.
  private static func gist(_ text: String) -> [Substring] {
    text.split { !$0.isLetter && !$0.isNumber && $0 != "-" }.filter { word in
      word.utf8.count < 12 || !word.contains(where: \.isNumber)
    }
  }
}
