package import Logging

/// Records log lines of all levels.
package final class LogCapture: Sendable {
  /// A log line.
  package struct Entry: Sendable, Equatable {
    package let level: Logger.Level
    /// The message, then the metadata as `key=value` in the order of the keys, and then the error.
    package let text: String
  }

  private let record = AwaitableValue<[Entry]>([])

  package init() {}

  /// A logger whose lines are recorded here.
  package var logger: Logger {
    Logger(label: "test") { _ in CapturingHandler(record: self.record) }
  }

  /// All lines so far.
  package var entries: [Entry] { record.current }

  /// Returns the lines of one level.
  package func texts(_ level: Logger.Level) -> [String] {
    entries.filter { $0.level == level }.map(\.text)
  }

  /// All lines as one string, for example to search it for secrets.
  package var text: String {
    entries.map { "\($0.level) \($0.text)" }.joined(separator: "\n")
  }

  /// Waits for a line that contains `fragment`, and returns the line.
  @discardableResult
  package func waitForEntry(containing fragment: String) async throws -> Entry {
    try await record.first { entries in entries.first { $0.text.contains(fragment) } }
  }
}

private struct CapturingHandler: LogHandler {
  let record: AwaitableValue<[LogCapture.Entry]>
  var metadata: Logger.Metadata = [:]
  var metadataProvider: Logger.MetadataProvider?
  var logLevel: Logger.Level = .trace

  subscript(metadataKey key: String) -> Logger.Metadata.Value? {
    get { metadata[key] }
    set { metadata[key] = newValue }
  }

  func log(event: LogEvent) {
    let all =
      metadata
      .merging(metadataProvider?.get() ?? [:]) { _, last in last }
      .merging(event.metadata ?? [:]) { _, last in last }
    let pairs = all.sorted { $0.key < $1.key }.map { " \($0.key)=\($0.value)" }.joined()
    let error = event.error.map { " error: \($0)" } ?? ""
    record.change { $0.append(LogCapture.Entry(level: event.level, text: "\(event.message)\(pairs)\(error)")) }
  }
}
