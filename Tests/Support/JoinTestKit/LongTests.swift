internal import FoundationEssentials
package import Testing

/// Decides how much of the slow work a run does.
///
/// `scripts/test` takes samples of slow tables, `--integration` runs all their cases, and the stage `long` also has the
/// large sizes and the many seeds.
package enum LongTests {
  /// Whether the long tests run. The stage `long` sets `DKRON_ALL_TESTS=1` for this.
  package static var areEnabled: Bool { ProcessInfo.processInfo.environment["DKRON_ALL_TESTS"] == "1" }

  /// Whether all cases of slow tables run. `scripts/test --integration` sets `DKRON_ALL_CASES=1` for this.
  static var hasAllCases: Bool { areEnabled || ProcessInfo.processInfo.environment["DKRON_ALL_CASES"] == "1" }

  /// Returns a size, a count or a list of seeds: a small one by default, and `long` in the long tests.
  package static func size<Value>(_ usual: Value, long: Value) -> Value { areEnabled ? long : usual }

  /// Returns the first case of a table and each one that is `step` places further, unless all cases run.
  package static func sample<Case>(_ cases: some Sequence<Case>, step: Int) -> [Case] {
    let step: Int = hasAllCases ? 1 : step
    return cases.enumerated().filter { $0.offset.isMultiple(of: step) }.map(\.element)
  }
}

extension Trait where Self == ConditionTrait {
  /// For tests that take minutes. Write it before the traits that name what they need.
  package static var long: Self { .enabled(if: LongTests.areEnabled, "a long test; run scripts/test --only long") }

  /// For tests that compute for several seconds, and have no smaller form.
  package static var slow: Self { .enabled(if: LongTests.hasAllCases, "a slow test; run scripts/test --integration") }
}
