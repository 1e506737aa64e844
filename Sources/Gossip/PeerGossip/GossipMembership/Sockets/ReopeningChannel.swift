internal import JoinDrivers
internal import JoinPrimitives
internal import Logging
internal import NIOCore
internal import Synchronization

/// An open socket of the gossip port. If the system closes it, it is opened again.
final class ReopeningChannel: Sendable {
  /// The wait before the socket is opened again. It doubles after each failure, up to `longestPause`.
  private static let pause = Duration.milliseconds(10)
  private static let longestPause = Duration.seconds(5)

  private let name: String
  private let logger: Logger
  private let reopen: @Sendable () async throws -> any Channel
  /// Nil after `close`.
  private let current: Mutex<(any Channel)?>

  /// Creates a socket from its open channel. `name` identifies it in the log, and `reopen` opens it again.
  init(
    _ channel: any Channel, name: String, logger: Logger, reopen: @escaping @Sendable () async throws -> any Channel
  ) {
    self.name = name
    self.logger = logger
    self.reopen = reopen
    current = Mutex(channel)
  }

  /// Opens the socket again each time that the system closes it. Returns after `close`. Cancellation closes the socket.
  func keepOpen<C: Clock<Duration>>(clock: C) async {
    let start = clock.now
    var throttle = LogThrottle<String>()
    while true {
      guard let channel = current.withLock({ $0 }) else { return }
      await withTaskCancellationHandler {
        try? await channel.closeFuture.get()
      } onCancel: {
        channel.close(promise: nil)
      }
      if Task.isCancelled || current.withLock({ $0 == nil }) { return }
      if let count = throttle.note("closed", at: start.duration(to: clock.now)) {
        logger.warning("socket closed, reopening", metadata: ["socket": "\(name)", "count": "\(count)"])
      }
      await openAgain(clock: clock, since: start, &throttle)
    }
  }

  /// Closes the socket and waits until it is closed.
  func close() async {
    guard let channel = current.withLock({ $0.take() }) else { return }
    channel.close(promise: nil)
    try? await channel.closeFuture.get()
  }

  private func openAgain<C: Clock<Duration>>(
    clock: C, since start: C.Instant, _ throttle: inout LogThrottle<String>
  ) async {
    var pause = Self.pause
    while (try? await clock.sleep(for: pause)) != nil, current.withLock({ $0 != nil }) {
      do {
        let channel = try await reopen()
        let isOpen = current.withLock { current in
          if current != nil { current = channel }
          return current != nil
        }
        if !isOpen { channel.close(promise: nil) }
        return
      } catch {
        pause = min(pause * 2, Self.longestPause)
        let cause = SocketFailure(error).cause
        if let count = throttle.note(cause, at: start.duration(to: clock.now)) {
          logger.error(
            "cannot reopen socket",
            metadata: [
              "socket": "\(name)", "cause": "\(cause)", "count": "\(count)",
              "next_attempt": "\(GoDuration.format(pause))",
            ])
        }
      }
    }
  }
}
