package import AgentConfiguration
internal import Logging
internal import Synchronization

/// The minimum level of log lines. All loggers share it, so that a reload can change it.
package final class LogThreshold: Sendable {
  private let current: Mutex<Logger.Level>

  /// Creates a threshold.
  package init(_ level: LogLevel) {
    current = Mutex(level.threshold)
  }

  /// The current level.
  var level: Logger.Level { current.withLock { $0 } }

  /// Changes the level.
  package func set(_ level: LogLevel) {
    current.withLock { $0 = level.threshold }
  }
}

extension LogLevel {
  fileprivate var threshold: Logger.Level {
    switch self {
    case .trace: .trace
    case .debug: .debug
    case .info: .info
    case .warn: .warning
    case .error: .error
    case .fatal, .panic: .critical
    }
  }
}
