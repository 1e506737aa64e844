import LocalSystem

/// The error of a node that has reached its limit of attempts or time before its first join.
public struct RetryJoinExhausted: Error, Sendable, Equatable, CustomStringConvertible {
  /// The last result of an entry.
  public struct Reason: Sendable, Equatable {
    /// The entry without secrets.
    public let entry: String
    /// The result of its last lookup, in words.
    public let reason: String
    /// What the entry names.
    package let kind: LoopEntry.Kind
  }

  /// The number of failed attempts.
  public let attempts: Int
  /// The time from the start of the first attempt until the node gave up.
  public let elapsed: Duration
  /// The last results of all entries.
  public let reasons: [Reason]
  /// The results of the seeds in the last report, in words; empty if there were none.
  public let seeds: String

  /// Whether there was only one attempt, as for `join`.
  @_documentation(visibility: internal)
  public let isOneShot: Bool
  /// The remedies for the results of seeds that contain none. The other results have their own.
  var seedRemedies: [String] = []

  /// The remedy.
  public var remedy: String {
    let next =
      isOneShot
      ? "correct the cause; then run '\(ProgramName.current) join', or use retry-join instead of join"
      : "correct the cause, or raise or remove retry-max and retry-deadline"
    return (seedRemedies + [next]).joined(separator: "; ")
  }

  /// The error in one line.
  public var description: String {
    let tries = attempts == 1 ? "1 failed attempt" : "\(attempts) failed attempts"
    var parts = ["gave up after \(tries) in \(AttemptLine.format(elapsed))"]
    // Entries that are addresses appear only among the seeds.
    let shown = reasons.filter { seeds.isEmpty || $0.kind.address == nil }
    parts += shown.prefix(AttemptLine.longestList).map { "\($0.entry): \($0.reason)" }
    if shown.count > AttemptLine.longestList {
      parts.append("\(shown.count - AttemptLine.longestList) more entries")
    }
    if !seeds.isEmpty { parts.append("seeds: \(seeds)") }
    return parts.joined(separator: " | ") + " | \(remedy)"
  }
}

extension RetryJoinExhausted.Reason {
  init(_ entry: AttemptReport.Entry) {
    self.init(entry: entry.entry.label, reason: AttemptLine.describe(entry.result), kind: entry.entry.kind)
  }
}
