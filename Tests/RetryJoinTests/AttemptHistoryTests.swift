import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("The attempts of the last hour")
struct AttemptHistoryTests {
  private let start = ManualClock.Instant()

  @Test("An attempt has the words of its log line and a sentence, with the number as a separate property")
  func words() {
    var seeds = SeedCounts()
    seeds.count(.failed(reason: "no route"), of: Seed.host(5, port: 8946).endpoint)
    var history = AttemptHistory<ManualClock.Instant>()
    history.append(
      AttemptReport(number: 3, conclusion: .failed, seeds: seeds, nextAttempt: .milliseconds(2100)), at: start)
    history.append(AttemptReport(number: 3, conclusion: .rejoinChecked), at: start.advanced(by: .seconds(10)))
    #expect(
      history.attempts(at: start.advanced(by: .seconds(12))) == [
        .init(
          age: .seconds(2), number: nil, event: "rejoin check", details: "joined=none",
          summary: "Checked the entries, and joined no new member."),
        .init(
          age: .seconds(12), number: 3, event: "join failed",
          details:
            "next_attempt=2.1s",
          summary: "Could not join: of the seeds, 1 failed (10.0.0.5:8946)."),
      ])
  }

  @Test("The latest 120 attempts are kept, for one hour")
  func limits() {
    var history = AttemptHistory<ManualClock.Instant>()
    for number in 1...200 {
      history.append(AttemptReport(number: number, conclusion: .failed), at: start.advanced(by: .seconds(number)))
    }
    func numbers(after seconds: Int) -> [Int?] {
      history.attempts(at: start.advanced(by: .seconds(seconds))).map(\.number)
    }
    #expect(numbers(after: 200) == (81...200).reversed())
    #expect(numbers(after: 3700) == (100...200).reversed())
    #expect(numbers(after: 3801).isEmpty)
  }

  @Test("The status still contains the earlier attempts after a reload")
  func reload() {
    var loop = TestLoop.started(["a"])
    loop.fail(0)
    loop.send(.reloaded(["b"], nil))
    loop.fail(0)
    #expect(loop.status.attempts.map(\.event) == ["join failed", "join failed"])
  }
}
