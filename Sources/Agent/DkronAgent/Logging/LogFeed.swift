internal import Logging
internal import ServiceLifecycle
internal import Synchronization

/// The log of a running agent for `dkron monitor`: the latest lines, and new ones as soon as they are logged.
package final class LogFeed: Sendable {
  /// The lines for one reader, for as long as this object exists.
  package final class Subscription: Sendable {
    let lines: AsyncStream<String>
    private let continuation: AsyncStream<String>.Continuation
    private let feed: LogFeed

    fileprivate init(to feed: LogFeed, from level: Logger.Level) {
      self.feed = feed
      (lines, continuation) = AsyncStream.makeStream(bufferingPolicy: .bufferingOldest(LogFeed.bufferSize))
      feed.state.withLock { state in
        for line in state.latest where line.level >= level { continuation.yield(line.text) }
        state.readers[ObjectIdentifier(self)] = Reader(level: level, lines: continuation)
      }
    }

    // In `onTermination`, this could deadlock: a cancellation runs that under the lock of the reader's task, which
    // `add` needs to wake the reader.
    deinit { feed.state.withLock { $0.readers[ObjectIdentifier(self)] = nil } }

    /// Passes each line to `write`. A graceful shutdown ends this, but only after the lines that are already waiting.
    func forEach(_ write: (String) async throws -> Void) async rethrows {
      try await withGracefulShutdownHandler {
        for await line in lines { try await write(line) }
      } onGracefulShutdown: { [continuation] in
        continuation.finish()
      }
    }
  }

  private struct Line {
    let level: Logger.Level
    let text: String
  }

  private struct Reader {
    let level: Logger.Level
    let lines: AsyncStream<String>.Continuation
    /// The number of lines that did not fit into the buffer, and that a warning must still report.
    var missing = 0
  }

  private struct State {
    var latest: [Line] = []
    var readers: [ObjectIdentifier: Reader] = [:]
  }

  /// The number of lines that a new reader receives at once.
  private static let latestCount = 100
  /// The number of lines that can wait for a slow reader.
  private static let bufferSize = 4096

  private let state = Mutex(State())

  /// Creates a feed without lines.
  package init() {}

  /// The lowest level that a reader has requested; nil without readers.
  var level: Logger.Level? { state.withLock { $0.readers.values.map(\.level).min() } }

  /// Passes a line to the readers. `isLogged` is whether the agent also writes it to its own log, so that later readers
  /// receive it, too.
  func add(_ line: LogLine, isLogged: Bool) {
    state.withLock { state in
      if !isLogged, state.readers.isEmpty { return }
      let line = Line(level: line.level, text: line.formatted(as: .text))
      if isLogged { state.latest.append(line) }
      if state.latest.count > Self.latestCount { state.latest.removeFirst() }
      for (id, reader) in state.readers where reader.level <= line.level {
        state.readers[id] = Self.send(line.text, to: reader)
      }
    }
  }

  /// Returns the latest lines and all new ones with at least this level.
  func subscribe(from level: Logger.Level) -> Subscription { Subscription(to: self, from: level) }

  /// Sends a line, and before it a warning if earlier ones are missing.
  private static func send(_ text: String, to reader: Reader) -> Reader {
    var reader = reader
    if reader.missing > 0 {
      let warning = LogLine(
        level: .warning, message: "log lines dropped because the reader was too slow",
        fields: ["count": .stringConvertible(reader.missing)])
      if case .enqueued = reader.lines.yield(warning.formatted(as: .text)) { reader.missing = 0 }
    }
    if case .dropped = reader.lines.yield(text) { reader.missing += 1 }
    return reader
  }
}
