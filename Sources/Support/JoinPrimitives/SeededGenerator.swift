/// A random number generator that returns the same sequence for the same seed, so that tests are repeatable.
///
/// Algorithm: SplitMix64, https://prng.di.unimi.it/splitmix64.c
package struct SeededGenerator: RandomNumberGenerator, Sendable, Equatable {
  private var state: UInt64

  /// Creates a generator.
  package init(seed: UInt64) {
    state = seed
  }

  /// Returns the next 64 random bits.
  package mutating func next() -> UInt64 {
    state &+= 0x9E37_79B9_7F4A_7C15
    var mixed = state
    mixed = (mixed ^ (mixed >> 30)) &* 0xBF58_476D_1CE4_E5B9
    mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
    return mixed ^ (mixed >> 31)
  }

  /// Returns a number in `0..<1`.
  package mutating func fraction() -> Double {
    // The upper 53 bits, which is the precision of a `Double`.
    Double(next() >> 11) * 0x1.0p-53
  }

  /// Returns a duration in `lower..<upper`, or `lower` if that range is empty.
  package mutating func duration(from lower: Duration, to upper: Duration) -> Duration {
    upper > lower ? lower + (upper - lower) * fraction() : lower
  }
}
