internal import Glibc
internal import Synchronization

/// An error that says that this process has run out of a system resource: file descriptors or threads.
package struct Shortage: Error, Equatable {
  /// No file descriptor is free. The cause uses the operating system's wording, because users search for that text.
  package static let descriptors = Shortage(
    "Too many open files", remedy: "raise the limit of open files (ulimit -n, LimitNOFILE=)")
  /// The system starts no further thread or process.
  package static let threads = Shortage(
    "the limit of threads and processes is reached",
    remedy: "raise the limit of threads and processes (ulimit -u, TasksMax=, pids.max)")

  /// The cause, for an error message.
  package let cause: String
  /// What ends the shortage.
  package let remedy: String

  init(_ cause: String, remedy: String) {
    self.cause = cause
    self.remedy = remedy
  }

  /// Returns the shortage for the error of a call that opens something or starts a process; nil for other errors.
  package init?(errno code: Int32) {
    switch code {
    case EMFILE, ENFILE: self = .descriptors
    case EAGAIN: self = .threads
    default: return nil
    }
  }

  /// Tells the `ShortageObserver` of the current task that work has failed for this reason.
  package func note() {
    ShortageObserver.current?.first.withLock { $0 = $0 ?? self }
  }
}

/// Records whether a task or one of its child tasks has run out of file descriptors or threads.
///
/// The errors that the tasks throw do not always reveal a shortage. For example, a file that cannot be opened may be
/// reported as missing credentials.
package final class ShortageObserver: Sendable {
  /// The observer of the current task.
  @TaskLocal package static var current: ShortageObserver?

  fileprivate let first = Mutex<Shortage?>(nil)

  package init() {}

  /// The first shortage that was recorded.
  package var shortage: Shortage? { first.withLock { $0 } }
}
