internal import Glibc
internal import Logging
internal import NIOPosix
internal import Synchronization

/// Writes log lines to standard error on a separate thread, so that a slow reader does not block the code that logs.
///
/// Up to 1 MiB of lines can wait behind those that are being written. Further lines are dropped, and a warning in their
/// place reports their number.
package final class LogWriter: Sendable {
  private struct Queue {
    var lines: [String] = []
    var size = 0
    /// The number of dropped lines after those in `lines`.
    var dropped = 0
    /// The number of dropped lines before those in `lines` that a warning must still report.
    var unreported = 0
    var isWriting = false
  }

  private static let capacity = 1 << 20

  private let style: LogStyle
  private let descriptor: Int32
  private let thread = NIOThreadPool(numberOfThreads: 1)
  private let queue = Mutex(Queue())

  /// Creates a writer. `style` is that of the warning about dropped lines.
  package init(style: LogStyle, descriptor: Int32 = STDERR_FILENO) {
    self.style = style
    self.descriptor = descriptor
    thread.start()
  }

  deinit { thread.shutdownGracefully { _ in } }

  /// Queues a line, which ends with a line feed, and returns at once.
  @Sendable package func write(_ line: String) {
    let needsThread = queue.withLock { queue in
      // After a dropped line, drop all others too, so that the warning comes where lines are missing.
      if queue.dropped == 0, queue.size + line.utf8.count <= Self.capacity {
        queue.lines.append(line)
        queue.size += line.utf8.count
      } else {
        queue.dropped += 1
      }
      return !exchange(&queue.isWriting, with: true)
    }
    if needsThread { thread.submit { _ in self.writeQueue() } }
  }

  /// Waits until all lines are written, but at most for `limit`.
  package func flush(within limit: Duration) async {
    let clock = ContinuousClock()
    let end = clock.now + limit
    while queue.withLock({ $0.isWriting }), clock.now < end { try? await clock.sleep(for: .milliseconds(2)) }
  }

  /// Writes until the queue is empty.
  private func writeQueue() {
    while let batch = nextBatch() {
      var missing = batch.unreported
      for line in batch.lines {
        let isWritten = report(&missing) && writeNow(line)
        if !isWritten { missing += 1 }
      }
      missing += batch.dropped
      _ = report(&missing)
      queue.withLock { $0.unreported = missing }
    }
  }

  private func nextBatch() -> Queue? {
    queue.withLock { queue in
      queue.isWriting = !queue.lines.isEmpty || queue.dropped > 0
      guard queue.isWriting else { return nil }
      defer { queue = Queue(isWriting: true) }
      return queue
    }
  }

  /// Logs the number of missing lines unless it is 0, and resets it. Returns false if this failed.
  private func report(_ missing: inout Int) -> Bool {
    if missing == 0 { return true }
    let warning = LogLine(
      level: .warning, message: "log lines dropped because standard error was blocked or full",
      fields: ["count": .stringConvertible(missing)])
    guard writeNow(warning.formatted(as: style)) else { return false }
    missing = 0
    return true
  }

  /// Returns false if the line cannot be written.
  private func writeNow(_ line: String) -> Bool { writeAll(line, to: descriptor) == nil }
}
