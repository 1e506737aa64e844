internal import FoundationEssentials
internal import Glibc
package import Testing

/// Lets a test that waits in real time, for a socket, a program or a timer, start when the machine has time for it.
///
/// Swift Testing starts all tests at once, on one thread for each core. Tests that only compute keep these threads busy
/// for a minute, and a timeout would pass in the meantime. So tests with this trait start after those, a few at a time.
package struct RealTimeTrait: SuiteTrait, TestTrait, TestScoping {
  private struct Machine {
    enum Phase { case unknown, computing, quiet }

    var phase: Phase = .unknown
    var freePlaces: Int = RealTimeTrait.places
  }

  /// How many tests wait at the same time.
  private static let places: Int = min(6 * ProcessInfo.processInfo.activeProcessorCount, 16)
  private static let machine: AwaitableValue<Machine> = AwaitableValue(Machine())
  /// A test that also inherits the trait from its suite must not wait for a second place.
  @TaskLocal private static var hasPlace: Bool = false

  fileprivate let runsAlone: Bool

  package var isRecursive: Bool { true }

  package func provideScope(
    for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void
  ) async throws {
    if Self.hasPlace { return try await function() }
    let count: Int = test.traits.contains { ($0 as? Self)?.runsAlone == true } ? Self.places : 1
    await Self.watchComputingOnce()
    try await Self.machine.first { machine -> Void? in
      guard machine.phase == .quiet, machine.freePlaces >= count else { return nil }
      machine.freePlaces -= count
      return ()
    }
    defer { Self.machine.change { $0.freePlaces += count } }
    try await Self.$hasPlace.withValue(true) { try await function() }
  }

  /// The first call returns when this process has used less than a tenth of a core for a moment. Others return at once.
  private static func watchComputingOnce() async {
    let isFirst: Bool = machine.change { machine in
      guard machine.phase == .unknown else { return false }
      machine.phase = .computing
      return true
    }
    guard isFirst else { return }
    var start: Duration
    repeat {
      start = processorTime
      try? await ContinuousClock().sleep(for: .milliseconds(500))
    } while processorTime - start > .milliseconds(50) && !Task.isCancelled
    machine.change { $0.phase = .quiet }
  }

  private static var processorTime: Duration {
    var time = timespec()
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time)
    return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
  }
}

extension Trait where Self == RealTimeTrait {
  /// For tests that wait for sockets, programs or real timers.
  package static var realTime: Self { Self(runsAlone: false) }

  /// For a test that measures a real deadline, or the resources of a program. No other test runs at the same time.
  package static var alone: Self { Self(runsAlone: true) }
}
