internal import Dispatch
internal import JoinPrimitives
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

  /// Ends the process after `limit`, unless it has ended by then.
  package func expectExit(within limit: Duration, after failure: CommandFailure? = nil) {
    self.failure.withLock { $0 = $0 ?? failure }
    DispatchQueue.global().asyncAfter(deadline: .now() + limit / .seconds(1)) { [self] in
      let failure = self.failure.withLock { $0 }
      logger?.warning("exiting", Explanation("file access timed out", remedy: "check the disk or mount of data-dir"))
      for problem in failure?.problems ?? [] { logger?.critical("\(problem)") }
      // Another thread writes the log.
      DispatchQueue.global().asyncAfter(deadline: .now() + .seconds(logger == nil ? 0 : 1)) {
        ProcessEnd.end(with: failure?.code ?? .success)
      }
    }
  }
}
