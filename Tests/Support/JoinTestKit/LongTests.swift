internal import FoundationEssentials
package import Testing

/// The tests that are too slow for every run.
package enum LongTests {
  /// Whether they run. The stage `long` of `scripts/test` sets `DKRON_ALL_TESTS=1` for this.
  package static var areEnabled: Bool { ProcessInfo.processInfo.environment["DKRON_ALL_TESTS"] == "1" }
}

extension Trait where Self == ConditionTrait {
  /// For tests that run only with `scripts/test --all`. Write it before the traits that name what they need.
  package static var long: Self { .enabled(if: LongTests.areEnabled, "a long test; run scripts/test --only long") }
}
