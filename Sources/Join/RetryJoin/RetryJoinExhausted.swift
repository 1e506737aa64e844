import LocalSystem

/// The error that is thrown when a node reaches its limit on attempts or time before its first join.
public struct RetryJoinExhausted: Error, Sendable, Equatable, CustomStringConvertible {
  /// The last result of an entry.
  public struct Reason: Sendable, Equatable {
    /// The text of the entry, without secrets.
    public let entry: String
    /// A description of the result of the entry's last lookup.
    public let reason: String
    /// Whether the entry is a host, a DNS query, or something else.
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

  /// Whether only one attempt was allowed, as for the option `join`.
  let isOneShot: Bool
  /// The remedies for seed results that do not include their own remedy, such as `refused`.
  var seedRemedies: [String] = []

  /// What an operator can do about the error.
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
    // Leave out the entries that are IP addresses, because the results of the seeds already cover them.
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
