import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Logging
import Testing

@testable import RetryJoin

/// `LogCapture` also shows the metadata key `details`, which the agent's log omits.
@Suite("The log of attempts")
struct AttemptLogTests {
  @Test("A seed that does not accept this node causes one warning")
  func rejection() {
    let capture = LogCapture()
    var log = AttemptLog(logger: capture.logger)
    var seeds = SeedCounts()
    seeds.count(.failed(reason: "the name is in use"), of: Seed.host(5, port: 8946).endpoint)
    for number in 1...2 {
      log.write(AttemptReport(number: number, conclusion: .failed, seeds: seeds, nextAttempt: .seconds(2)))
    }
    #expect(capture.texts(.warning) == ["seeds failed cause=the name is in use count=1 first=10.0.0.5:8946"])
    #expect(
      capture.texts(.info) == [
        "join failed details=attempt=1 next_attempt=2s", "join failed details=attempt=2 repeats=1 next_attempt=2s",
      ])
  }

  @Test(
    "A join names the attempt that it follows or belongs to, and the time since the first attempt began",
    arguments: [(2, "after_attempt=2"), (3, "attempt=3")])
  func join(number: Int, field: String) {
    let capture = LogCapture()
    var log = AttemptLog(logger: capture.logger)
    log.write(AttemptReport(number: 2, conclusion: .failed, nextAttempt: .seconds(5)))
    let join = AttemptReport(number: number, conclusion: .joined(after: .seconds(1)), liveMembers: 1)
    log.write(join, afterTrying: .seconds(2))
    #expect(capture.texts(.info).last == "joined details=\(field) elapsed=3s live_members=1")
  }

  @Test("Repeated failures are counted and logged less and less often, and so are repeated late results")
  func repeats() {
    let capture = LogCapture()
    var log = AttemptLog(logger: capture.logger)
    var late = SeedCounts()
    late.count(.timedOut, of: Seed.host(5, port: 8946).endpoint)
    for number in 1...4 {
      log.write(AttemptReport(number: number, conclusion: .failed, nextAttempt: .seconds(2)))
      log.write(AttemptReport(number: number, conclusion: .finishedLate, seeds: late, nextAttempt: .seconds(1)))
    }
    #expect(
      capture.texts(.info) == [
        "join failed details=attempt=1 next_attempt=2s",
        "join failed details=attempt=1 late=true next_attempt=1s",
        "join failed details=attempt=2 repeats=1 next_attempt=2s",
        "join failed details=attempt=2 late=true repeats=1 next_attempt=1s",
        "join failed details=attempt=4 repeats=3 next_attempt=2s",
        "join failed details=attempt=4 late=true repeats=3 next_attempt=1s",
      ])
  }

  @Test("When the attempts start again at 1, after a reload or a manual join, the first is logged in full")
  func restart() {
    let capture = LogCapture()
    var log = AttemptLog(logger: capture.logger)
    for number in [1, 2, 1, 2] {
      log.write(AttemptReport(number: number, conclusion: .failed, nextAttempt: .seconds(2)))
    }
    let lines = [
      "join failed details=attempt=1 next_attempt=2s", "join failed details=attempt=2 repeats=1 next_attempt=2s",
    ]
    #expect(capture.texts(.info) == lines + lines)
  }
}

@Suite("Repeated reports")
struct RepeatFilterTests {
  /// Returns a failed attempt. Its times depend on the number, because the filter must ignore them.
  private func report(
    _ number: Int, error: DiscoveryError = .unreachable, nextAttempt: Duration? = .seconds(3)
  ) -> AttemptReport {
    AttemptReport(
      number: number, conclusion: .failed, entries: [.init(source: "a", failure: error, age: .seconds(number))],
      nextAttempt: nextAttempt.map { $0 * number }
    )
  }

  @Test("Equal failures are logged once in full, and then counted less and less often")
  func counts() {
    var filter = RepeatFilter()
    let verdicts = (1...300).map { filter.verdict(for: report($0)) }
    #expect(verdicts.first == .full)
    let counts = verdicts.compactMap { if case .repeated(let count) = $0 { count } else { nil } }
    #expect(counts == [1, 3, 7, 15, 31, 63, 127, 191, 255])
  }

  @Test("A failure with another cause is logged in full")
  func otherCause() {
    var filter = RepeatFilter()
    #expect(filter.verdict(for: report(1)) == .full)
    #expect(filter.verdict(for: report(2)) == .repeated(1))
    #expect(filter.verdict(for: report(3, error: .denied)) == .full)
    #expect(filter.verdict(for: report(4)) == .full)
  }

  @Test("An attempt during a hold repeats the failure that has caused the hold, but no other")
  func hold() {
    func held(_ number: Int, because error: DiscoveryError) -> AttemptReport {
      AttemptReport(
        number: number, conclusion: .failed, entries: [.init(source: "a", failure: error, heldFor: .seconds(3))])
    }
    var filter = RepeatFilter()
    #expect(filter.verdict(for: report(1, error: .denied)) == .full)
    #expect(filter.verdict(for: held(2, because: .denied)) == .repeated(1))
    #expect(filter.verdict(for: held(3, because: .unreachable)) == .full)
    #expect(filter.verdict(for: report(4)) == .repeated(1))
  }

  @Test("The last attempt and every join are logged")
  func alwaysLogged() {
    var filter = RepeatFilter()
    for number in 1...5 { _ = filter.verdict(for: report(number)) }
    #expect(filter.verdict(for: report(6, nextAttempt: nil)) == .repeated(5))
    let joined = AttemptReport(number: 7, conclusion: .joined(after: .zero))
    #expect(filter.verdict(for: joined) == .full)
    #expect(filter.verdict(for: joined) == .full)
  }
}
