import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("Hold")
struct HoldTests {
  private let now = ManualClock.Instant()
  private var hold = Hold<ManualClock.Instant>()
  private var random = SeededGenerator(seed: 1)

  /// An error, and the seconds of the hold each time it occurs.
  struct Example: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let error: DiscoveryError
    let seconds: [ClosedRange<Double>]

    init(_ description: String, _ error: DiscoveryError, _ seconds: ClosedRange<Double>...) {
      testDescription = description
      self.error = error
      self.seconds = seconds
    }
  }

  static let examples = [
    Example("throttled", .throttled, 0...5, 0...10, 0...20, 0...40, 0...60, 0...60),
    Example("a refused password", .denied, 300...300, 600...600, 1200...1200, 1800...1800, 1800...1800),
    Example("that of a proxy", .refusedProxyPassword, 300...300, 600...600),
    Example("a refused token", .refusedToken, 0...0, 0...0, 0...0, 0...0, 0...0, 0...0),
    Example("a missing file", .missingFile, 0...0, 0...0),
    Example("unreachable", .unreachable, 0...0, 0...0),
    Example("a long Retry-After", .throttled(for: .seconds(120)), 120...132, 120...132),
    Example("a short Retry-After", .throttled(for: .seconds(8)), 8...9, 8...10, 8...20),
    Example("Retry-After of a day", .throttled(for: .seconds(86400)), 3600...3600),
    Example("503 with Retry-After", .init(.serverFault, in: "a", "503", remedy: "", retryAfter: .seconds(9)), 9...10),
    Example("403 with Retry-After", .init(.denied, in: "a", "403", remedy: "", retryAfter: .seconds(90)), 90...99),
  ]

  @discardableResult
  private mutating func record(_ error: DiscoveryError?) -> Bool { hold.record(error, at: now, using: &random) }

  @Test("The holds of many nodes fill a range that depends on the error and on earlier holds", arguments: examples)
  mutating func lengths(example: Example) throws {
    var holds = Array(repeating: hold, count: 1000)
    for range in example.seconds {
      for index in holds.indices { _ = holds[index].record(example.error, at: now, using: &random) }
      let seconds = holds.map { [now] in ($0.remaining(at: now) ?? .zero) / .seconds(1) }
      let margin = (range.upperBound - range.lowerBound) / 20
      #expect((range.lowerBound...(range.lowerBound + margin)).contains(try #require(seconds.min())))
      #expect(((range.upperBound - margin)...range.upperBound).contains(try #require(seconds.max())))
    }
  }

  @Test("Only the first refusal of a password after a success causes a warning")
  mutating func warnOnce() {
    let results: [DiscoveryError?] = [.refusedToken, .denied, .denied, nil, .denied]
    let warnings = results.map { record($0) }
    #expect(warnings == [false, true, false, false, true])
  }

  @Test("A success ends the hold, and the next one is short again")
  mutating func success() {
    record(.denied)
    record(.denied)
    record(nil)
    #expect(hold.remaining(at: now) == nil)
    record(.denied)
    #expect(hold.remaining(at: now) == .seconds(300))
  }

  @Test("A hold ends on time")
  mutating func end() {
    record(.denied)
    #expect(hold.remaining(at: now.advanced(by: .seconds(299))) == .seconds(1))
    #expect(hold.remaining(at: now.advanced(by: .seconds(300))) == nil)
  }

  @Test(
    "A reload ends a hold for a password, but not one for throttling",
    arguments: [(DiscoveryError.denied, false), (.throttled, true), (.throttled(for: .seconds(9)), true)])
  mutating func reload(error: DiscoveryError, stays: Bool) {
    record(error)
    #expect((hold.afterReload().remaining(at: now) != nil) == stays)
  }
}
