package import AgentAPI
internal import Glibc
internal import LocalSystem
package import Logging
internal import Synchronization

/// Ends the process if the agent does not end in time, with the code that it would have had.
///
/// A call that waits for a hanging disk, mount or reader of the log cannot be cancelled, and would block the exit.
package final class ExitWatchdog: Sendable {
  /// The time that the agent needs to end after it has left the cluster or has failed.
  static let stopTime = Duration.seconds(5)

  private let logger: Logger?
  /// The first failure; nil if the agent ends without one.
  private let failure = Mutex<CommandFailure?>(nil)

  /// Creates a watchdog. Without a logger, it ends the process silently.
  package init(logger: Logger?) {
    self.logger = logger
  }

  /// Ends the process after `limit`, rounded up to seconds, unless it has ended by then.
  package func expectExit(within limit: Duration, after failure: CommandFailure? = nil) {
    self.failure.withLock { $0 = $0 ?? failure }
    _ = DetachedThread.startIfPossible { [self] in
      Self.wait(limit)
      let failure = self.failure.withLock { $0 }
      if let logger {
        logger.warning("file access timed out | the agent exits now; check the disk or network mount of data-dir")
        for problem in failure?.problems ?? [] { logger.critical("\(problem)") }
        // Another thread writes the log.
        Self.wait(.seconds(1))
      }
      _exit((failure?.code ?? .success).rawValue)
    }
  }

  private static func wait(_ time: Duration) {
    var seconds = UInt32(clamping: time.components.seconds + (time.components.attoseconds > 0 ? 1 : 0))
    while seconds > 0 { seconds = sleep(seconds) }
  }
}
