import JoinMembership
import JoinPrimitives
import LocalSystem
import Logging

/// Logs the results of attempts, and other events of the retry loop.
struct AttemptLog {
  private let logger: Logger
  private var repeats = RepeatFilter()
  private var lateRepeats = RepeatFilter()
  /// The number of the last attempt, if it has ended without a join.
  private var endedAttempt: Int?

  init(logger: Logger) {
    self.logger = logger
  }

  /// Records that an attempt is running. After a reload, it may have the number of one that has ended.
  mutating func noteRunningAttempt() { endedAttempt = nil }

  /// Logs a report. `earlierTime` is how long the node had tried to join before the reported attempt began.
  mutating func write(_ report: AttemptReport, afterTrying earlierTime: Duration = .zero) {
    var report = report
    var followsAttempt = false
    if case .joined(let elapsed) = report.conclusion {
      report.conclusion = .joined(after: max(earlierTime + elapsed, .zero))
      followsAttempt = endedAttempt.take() == report.number
    } else if report.conclusion != .rejoinChecked {
      endedAttempt = report.number
    }
    if report.conclusion == .rejoinChecked {
      return write(report.peers.isEmpty ? .debug : .info, report)
    }
    // A `finishedLate` report can come between two identical reports. It has its own filter, so that those two reports
    // still count as repeats.
    let verdict = report.conclusion == .finishedLate ? lateRepeats.verdict(for: report) : repeats.verdict(for: report)
    switch verdict {
    case .full:
      // Log a warning if a seed has rejected this node, because that rarely changes unless an operator acts.
      let isUnjoined = [.failed, .finishedLate].contains(report.conclusion)
      write(isUnjoined && !report.seeds.failed.isEmpty ? .warning : .info, report, followsAttempt: followsAttempt)
    case .repeated(let count):
      write(.info, report, repeats: count)
    case .silent: write(.debug, report)
    }
  }

  private func write(_ level: Logger.Level, _ report: AttemptReport, repeats: Int? = nil, followsAttempt: Bool = false)
  {
    let details = AttemptDetails(report: report, repeats: repeats, followsAttempt: followsAttempt)
    logger.log(level: level, "\(AttemptLine.event(report))", metadata: ["details": .stringConvertible(details)])
  }

  func write(awaited peer: AttemptReport.Peer) {
    logger.info("awaited seed joined", metadata: ["peers": "\(peer.name.map { "\($0)@" } ?? "")\(peer.endpoint)"])
  }

  func warn(_ text: String) {
    logger.warning("\(text)")
  }

  func write(_ error: RetryJoinExhausted, policy: RetryJoinConfiguration.ExhaustedPolicy) {
    switch policy {
    case .exit: break  // The agent logs the error.
    case .continue: logger.warning("\(error) | continuing at ten times the interval")
    case .standalone:
      let command = error.isOneShot ? "" : " or '\(ProgramName.current) join'"
      logger.warning("\(error) | running standalone until a reload\(command)")
    }
  }

  /// Logs an event at debug level. `entry` returns the text of the entry at a given index.
  func debug(_ event: RetryJoinEvent, entry: (Int) -> String) {
    guard logger.logLevel <= .debug else { return }
    switch event {
    case .page(let index, let seeds):
      let shown = seeds.prefix(AttemptLine.longestList).map { "\($0.endpoint)" }.joined(separator: ",")
      logger.debug(
        "seeds found", metadata: ["entry": "\(entry(index))", "count": "\(seeds.count)", "seeds": "\(shown)"])
    case .seedOutcome(let outcome, let verdict):
      var fields: Logger.Metadata = [
        "seed": "\(outcome.seed.endpoint)", "result": "\(AttemptLine.describe(outcome.result))",
      ]
      fields["rule"] = verdict?.rule.map { "\($0.rawValue)" }
      logger.debug("seed dialed", metadata: fields)
    case .members(let live, _): logger.debug("members counted", metadata: ["other_live_members": "\(live)"])
    case .savedPeers(let seeds) where !seeds.isEmpty:
      logger.debug("saved peers loaded", metadata: ["count": "\(seeds.count)"])
    case .savedPeers, .started, .local, .lookupFinished, .membersUnknown, .driverRecovered, .timerFired, .reloaded,
      .manualJoin, .stopRequested, .probeOutcome, .pageRequested, .remembered, .census, .manualOutcome, .saveFailed:
      break
    }
  }
}
