import JoinDiscovery
import JoinMembership
import JoinPrimitives

/// The error that is thrown when a node reaches its limit on attempts or time before its first join.
public struct RetryJoinExhausted: Error, Sendable, Equatable, CustomStringConvertible {
  /// The last result of an entry.
  public struct Reason: Sendable, Equatable {
    /// The text of the entry, without secrets.
    public let entry: String
    /// A description of the result of the entry's last lookup.
    public let reason: String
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
  /// The first failure of a lookup, or else of a seed.
  private let firstCause: String?

  init(attempts: Int, elapsed: Duration, entries: [RetryJoinStatus.Entry], seeds: SeedCounts, isOneShot: Bool) {
    self.attempts = attempts
    self.elapsed = elapsed
    self.seeds = seeds.text()
    self.isOneShot = isOneShot
    reasons = entries.map { Reason(entry: $0.entry, reason: $0.lookupResult) }
    let lookups = entries.compactMap { entry in
      (entry.failure?.cause ?? entry.answer?.emptiness?.cause).map { "\(entry.entry.excerpt(limit: 70)): \($0)" }
    }
    firstCause = lookups.first ?? seeds.failures.first.map { "\($1.named[0]): \($0.explanation.cause)" }
  }

  /// What an operator can do about the error.
  public var remedy: String {
    "correct the cause, or " + (isOneShot ? "use retry-join instead of join" : "raise retry-max or retry-deadline")
  }

  /// How long the node has tried.
  var limit: String { "\(attempts) failed \(attempts == 1 ? "attempt" : "attempts") in \(elapsed.text)" }

  /// The error in one line, with the first of its causes.
  public var description: String {
    "gave up after \(limit)\(firstCause.map { ": \($0.excerpt(limit: 240))" } ?? "")".withRemedy(remedy)
  }
}
