/// The results of the latest attempts and rejoin checks, in words.
///
/// It does not store the reports, because a report can contain thousands of entries.
struct AttemptHistory<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  private static var limit: Int { 120 }
  private static var maximumAge: Duration { .seconds(3600) }

  /// The oldest first.
  private var items: [(endedAt: Instant, number: Int?, event: String, details: String, summary: String)] = []

  mutating func append(_ report: AttemptReport, at now: Instant) {
    // The details omit the number, because it has its own property.
    var unnumbered = report
    unnumbered.number = 0
    let hasNumber = report.conclusion != .rejoinChecked && report.number > 0
    // Programs may compare the event, so it does not follow the wording of the log.
    let event: String = report.conclusion == .rejoinChecked ? "rejoin check" : AttemptLine.event(report)
    let details: String = AttemptDetails(unnumbered).description
    if items.count == Self.limit { items.removeFirst() }
    items.append((now, hasNumber ? report.number : nil, event, details, AttemptSentence.text(report)))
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
