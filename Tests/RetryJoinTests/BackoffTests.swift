import JoinPrimitives
import Testing

@testable import RetryJoin

@Suite("Backoff")
struct BackoffTests {
  @Test(
    "At first, each wait is between a second and three times the last one, and never longer than the interval",
    arguments: UInt64(0)..<50)
  func ramp(seed: UInt64) {
    var random = SeededGenerator(seed: seed)
    var backoff = Backoff(interval: .seconds(30), isRamping: true)
    var last = Duration.seconds(1)
    var total = Duration.zero
    while total < .seconds(45) {
      let wait = backoff.next(using: &random)
      total += wait
      #expect(wait >= .seconds(1))
      #expect(wait <= min(.seconds(30), last * 3))
      last = wait
    }
  }

  @Test("The waits settle at the interval, and are short again after a reset")
  func reset() {
    var random = SeededGenerator(seed: 7)
    var backoff = Backoff(interval: .seconds(30), isRamping: true)
    let waits = (0..<30).map { _ in backoff.next(using: &random) }
    #expect(waits.suffix(15).allSatisfy { $0 > .seconds(28) && $0 <= .seconds(30) })
    backoff.reset()
    #expect(backoff.next(using: &random) <= .seconds(3))
  }

  @Test("Without a ramp, each wait is the interval, plus or minus a tenth", arguments: UInt64(0)..<50)
  func flat(seed: UInt64) {
    var random = SeededGenerator(seed: seed)
    var backoff = Backoff(interval: .seconds(30), isRamping: false)
    let waits = (0..<10).map { _ in backoff.next(using: &random) }
    #expect(waits.allSatisfy { $0 >= .seconds(27) && $0 <= .seconds(33) })
    #expect(Set(waits).count == 10)
  }

  @Test("If the interval is less than a second, the waits are short, too", arguments: [true, false])
  func shortInterval(isRamping: Bool) {
    var random = SeededGenerator(seed: 3)
    var backoff = Backoff(interval: .milliseconds(200), isRamping: isRamping)
    for _ in 0..<10 { #expect(backoff.next(using: &random) <= .milliseconds(220)) }
  }

  @Test("The same random seed gives the same waits")
  func reproducible() {
    func waits(_ seed: UInt64) -> [Duration] {
      var random = SeededGenerator(seed: seed)
      var backoff = Backoff(interval: .seconds(30), isRamping: true)
      return (0..<20).map { _ in backoff.next(using: &random) }
    }
    #expect(waits(11) == waits(11))
    #expect(waits(11) != waits(12))
  }
}
