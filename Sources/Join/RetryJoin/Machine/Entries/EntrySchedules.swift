import JoinPrimitives

/// Retries the entries that would otherwise have to wait for a slower one.
///
/// An entry is *done* when its lookup and the dials of its seeds have ended. Usually, all entries are done at about the
/// same time, and the next attempt looks them up together. An entry that is done more than a second before the end of
/// the attempt goes on by itself: it is looked up again one wait after it is done, with the same backoff as the
/// attempts. Later attempts leave it out, and use its latest result. So the entry is looked up as often as it would be
/// if it were the only one.
struct EntrySchedules<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  private struct Schedule: Sendable {
    var backoff: Backoff
    /// All entries start with the same generator, so that those that are done together are also due together.
    var random: SeededGenerator
    var wait: Duration = .zero
    /// Nil while the entry is being looked up.
    var doneAt: Instant?
    var hasRetried: Bool = false

    var due: Instant? { doneAt?.advanced(by: wait) }

    mutating func drawWait() { wait = backoff.next(using: &random) }
  }

  /// The minimum time between two checks for entries that are due. Each check goes through all entries.
  private static var checkInterval: Duration { .milliseconds(50) }

  /// The schedule that an entry gets when it is done; nil if all entries wait for the next attempt.
  private var first: Schedule?
  /// The time limit of an attempt, which also limits how long an entry waits for its own dials.
  private var attemptLimit: Duration = .zero
  private var schedules: [Int: Schedule] = [:]
  private(set) var nextCheck: Instant?

  /// Whether entries may go on by themselves.
  var isEnabled: Bool { first != nil }
  var isEmpty: Bool { schedules.isEmpty }
  /// The indices of the entries that attempts leave out.
  var indices: Set<Int> { Set(schedules.keys) }

  /// Begins an attempt. If `backoff` is nil, all entries return to the attempts.
  mutating func beginAttempt(backoff: Backoff?, limit: Duration, random: SeededGenerator) {
    guard let backoff else { return reset() }
    first = Schedule(backoff: backoff, random: random)
    first?.drawWait()
    attemptLimit = limit
  }

  /// Records that the lookup of an entry, or the dial of one of its seeds, has ended.
  mutating func advance(_ index: Int, isDone: Bool, duringAttempt: Bool, at now: Instant) {
    guard var schedule = schedules[index] ?? (duringAttempt ? first : nil) else { return }
    schedule.doneAt = isDone ? now : now.advanced(by: attemptLimit)
    schedules[index] = schedule
    nextCheck = [nextCheck, schedule.due].compactMap(\.self).min()
  }

  /// Ends an attempt. The entries that it has not kept waiting stay with the attempts.
  mutating func endAttempt(at now: Instant) {
    let recent = now.advanced(by: .zero - min(.seconds(1), attemptLimit / 2))
    schedules = schedules.filter { $0.value.hasRetried || $0.value.doneAt.map { $0 < recent } == true }
    if schedules.isEmpty { nextCheck = nil }
  }

  /// Returns the indices of the entries to look up now, in ascending order.
  mutating func takeDue(at now: Instant) -> [Int] {
    let due = schedules.filter { $0.value.due.map { $0 <= now } == true }.keys.sorted()
    for index in due {
      schedules[index]?.doneAt = nil
      schedules[index]?.hasRetried = true
      schedules[index]?.drawWait()
    }
    nextCheck = schedules.values.compactMap { $0.due }.min().map { max($0, now.advanced(by: Self.checkInterval)) }
    return due
  }

  /// Ends the wait of all entries that are not being looked up.
  mutating func makeAllDue(at now: Instant) {
    for index in schedules.keys where schedules[index]?.doneAt != nil {
      schedules[index]?.doneAt = now
      schedules[index]?.wait = .zero
      nextCheck = now
    }
  }

  mutating func reset() { self = EntrySchedules() }
}
