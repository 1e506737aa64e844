internal import Glibc
internal import Synchronization

/// Something that this process lacks for a piece of work.
package struct Shortage: Error, Equatable {
  /// No descriptor is free. The cause has the words of the system, for which people search.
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

  /// Returns the lack of descriptors or threads that has this cause. Public errors carry only the text.
  package init?(cause: String) {
    guard let shortage = [Self.descriptors, .threads].first(where: { $0.cause == cause }) else { return nil }
    self = shortage
  }

  /// Tells the `ShortageObserver` of the current task that work has failed for this reason.
  package func note() {
    ShortageObserver.current?.first.withLock { $0 = $0 ?? self }
  }
}

/// Learns of the shortages that a task and its children meet.
///
/// Their errors alone do not tell: a file that cannot be opened may surface as missing credentials.
package final class ShortageObserver: Sendable {
  /// The observer of the current task.
  @TaskLocal package static var current: ShortageObserver?

  fileprivate let first = Mutex<Shortage?>(nil)

  package init() {}

  /// The first shortage that was noted. Otherwise, a present lack of descriptors, since some calls of the C library
  /// report it as a name or a folder that does not exist.
  package var shortage: Shortage? {
    first.withLock { $0 } ?? (ProcessLimits.hasFreeDescriptors(1) ? nil : .descriptors)
  }
}
