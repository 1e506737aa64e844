package import Logging

/// Writes each log event as one line.
package struct AgentLogHandler: LogHandler {
  /// The minimum level. Unless it is set for this logger, it is the level of the whole program. It is lower while a
  /// reader of the feed requests more.
  package var logLevel: Logger.Level {
    get { min(minimumLevel, feed?.level ?? .critical) }
    set { ownLevel = newValue }
  }
  package var metadata: Logger.Metadata = [:]

  private let style: LogStyle
  private let threshold: LogThreshold
  private let feed: LogFeed?
  private var ownLevel: Logger.Level?
  private let write: @Sendable (String) -> Void

  /// Creates a handler. `write` receives each line with its line feed.
  package init(
    style: LogStyle, threshold: LogThreshold, feed: LogFeed? = nil,
    write: @escaping @Sendable (String) -> Void = StandardError.write
  ) {
    self.style = style
    self.feed = feed
    self.write = write
    self.threshold = threshold
  }

  /// The minimum level of the lines in the agent's own log.
  private var minimumLevel: Logger.Level { ownLevel ?? threshold.level }

  package subscript(metadataKey key: String) -> Logger.Metadata.Value? {
    get { metadata[key] }
    set { metadata[key] = newValue }
  }

  package func log(event: LogEvent) {
    var fields = metadata
    if let metadata = event.metadata { fields.merge(metadata) { _, new in new } }
    if let error = event.error { fields["error"] = "\(error)" }
    let line = LogLine(level: event.level, message: event.message.description, fields: fields)
    let isLogged = event.level >= minimumLevel
    if isLogged { write(line.formatted(as: style)) }
    feed?.add(line, isLogged: isLogged)
  }
}
