/// The results of the latest attempts and rejoin checks, as text.
///
/// The history does not store the reports themselves, because a report can contain thousands of entries.
struct AttemptHistory<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  private static var limit: Int { 120 }
  private static var maximumAge: Duration { .seconds(3600) }

  /// The stored results, oldest first.
  private var items: [(endedAt: Instant, number: Int?, event: String, details: String, summary: String)] = []

  mutating func append(_ report: AttemptReport, at now: Instant) {
    // Leave the attempt number out of the details, because it is stored separately.
    var unnumbered = report
    unnumbered.number = 0
    let hasNumber = report.conclusion != .rejoinChecked && report.number > 0
    // Other programs may match on the event name, so it stays `rejoin check` even though the log uses different words.
    let event: String = report.conclusion == .rejoinChecked ? "rejoin check" : report.event
    let details: String = AttemptDetails(report: unnumbered).description
    if items.count == Self.limit { items.removeFirst() }
    items.append((now, hasNumber ? report.number : nil, event, details, report.sentence))
  }

  /// Returns the attempts of the last hour, the newest first.
  func attempts(at now: Instant) -> [RetryJoinStatus.Attempt] {
    items.map { item in
      RetryJoinStatus.Attempt(
        age: max(item.endedAt.duration(to: now), .zero), number: item.number, event: item.event, details: item.details,
        summary: item.summary)
    }.filter { $0.age <= Self.maximumAge }.reversed()
  }
}
