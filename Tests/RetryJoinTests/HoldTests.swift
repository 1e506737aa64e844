import JoinDiscovery
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("Hold")
struct HoldTests {
  private let now = ManualClock.Instant()

  /// An error, and the length of the hold each time it occurs; nil for none.
  struct Example: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let error: DiscoveryError
    let seconds: [Int?]
  }

  static let examples = [
    Example(testDescription: "throttled", error: .throttled, seconds: [5, 10, 20, 40, 80, 160, 300, 300]),
    Example(testDescription: "a refused password", error: .denied, seconds: [300, 600, 1200, 1800, 1800]),
    Example(testDescription: "a refused token", error: .refusedToken, seconds: [5, 10, 15, 20, 300, 600]),
    Example(testDescription: "a missing file", error: .missingFile, seconds: [nil, nil]),
    Example(testDescription: "Retry-After", error: .throttled(for: .seconds(42)), seconds: [42, 42]),
    Example(testDescription: "Retry-After of a day", error: .throttled(for: .seconds(86400)), seconds: [3600]),
    Example(testDescription: "unreachable", error: .unreachable, seconds: [nil, nil]),
    Example(
      testDescription: "503 with Retry-After",
      error: DiscoveryError(.serverFault, in: "aws", "503", remedy: "wait", retryAfter: .seconds(9)), seconds: [9]
    ),
  ]

  @Test("The length of a hold depends on the error and on the holds before it", arguments: examples)
  func lengths(example: Example) {
    var hold = Hold<ManualClock.Instant>()
    for seconds in example.seconds {
      _ = hold.record(example.error, at: now)
      #expect(hold.remaining(at: now) == seconds.map { .seconds($0) })
    }
  }

  @Test("Only the first refusal after a success causes a warning")
  func warnOnce() {
    var hold = Hold<ManualClock.Instant>()
    let results: [DiscoveryError?] = [.denied, .denied, nil, .denied]
    let warnings = results.map { hold.record($0, at: now) }
    #expect(warnings == [true, false, false, true])
  }

  @Test("A token that is still refused after a minute gets the long hold, and only that causes a warning")
  func slowRefusals() {
    var hold = Hold<ManualClock.Instant>()
    let warnings = [0, 30, 60].map { hold.record(.refusedToken, at: now.advanced(by: .seconds($0))) }
    #expect(warnings == [false, false, true])
    #expect(hold.remaining(at: now.advanced(by: .seconds(60))) == .seconds(300))
  }

  @Test("A success ends the hold, and the next one is short again")
  func success() {
    var hold = Hold<ManualClock.Instant>()
    _ = hold.record(.throttled, at: now)
    _ = hold.record(.throttled, at: now)
    _ = hold.record(nil, at: now)
    #expect(hold.remaining(at: now) == nil)
    _ = hold.record(.throttled, at: now)
    #expect(hold.remaining(at: now) == .seconds(5))
  }

  @Test("A hold ends on time")
  func end() {
    var hold = Hold<ManualClock.Instant>()
    _ = hold.record(.throttled, at: now)
    #expect(hold.remaining(at: now.advanced(by: .seconds(4))) == .seconds(1))
    #expect(hold.remaining(at: now.advanced(by: .seconds(5))) == nil)
  }

  @Test("A reload ends a hold for refused credentials, but not one for throttling")
  func reload() {
    var refused = Hold<ManualClock.Instant>()
    _ = refused.record(.denied, at: now)
    #expect(refused.afterReload().remaining(at: now) == nil)
    var throttled = Hold<ManualClock.Instant>()
    _ = throttled.record(.throttled, at: now)
    #expect(throttled.afterReload().remaining(at: now) == .seconds(5))
  }
}
