internal import Glibc
internal import ServiceLifecycle
internal import UnixSignals

/// Ends the process at the second SIGTERM or SIGINT, while the other services still stop after the first one.
///
/// The same signal within 250 ms does not count, because `timeout` sends each signal twice: to the process and to its
/// group.
struct ForcedExitService: Service {
  let onFirstSignal: @Sendable () -> Void

  func run() async throws {
    let signals = await UnixSignalsSequence(trapping: .sigterm, .sigint)
    var first: (signal: UnixSignal, at: ContinuousClock.Instant)?
    for await signal in signals.cancelOnGracefulShutdown() {
      guard let previous = first else {
        first = (signal, .now)
        onFirstSignal()
        continue
      }
      if signal == previous.signal, previous.at.duration(to: .now) < .milliseconds(250) { continue }
      ProcessEnd.end(by: signal == .sigint ? SIGINT : SIGTERM)
    }
  }
}
