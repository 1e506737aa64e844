import JoinMembership
import JoinPrimitives
import LocalSystem
import Logging

/// Logs the results of attempts, and other events of the retry loop.
struct AttemptLog {
  private let logger: Logger
  /// Logs the causes, which the lines of the attempts leave out.
  var failures: FailureLog
  private var repeats = RepeatFilter()
  private var lateRepeats = RepeatFilter()
  /// The number of the last attempt, if it has ended without a join.
  private var endedAttempt: Int?

  init(logger: Logger) {
    self.logger = logger
    failures = FailureLog(logger: logger)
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
    failures.write(report)
    var details = AttemptDetails(report: report, followsAttempt: followsAttempt)
    switch verdict(for: report) {
    case .full: break
    case .repeated(let count): details.repeats = count
    case .silent: return logger.debug("nothing new", metadata: ["details": .stringConvertible(details)])
    }
    var fields: Logger.Metadata = ["details": .stringConvertible(details)]
    if report.conclusion == .alone, details.repeats == nil {
      fields["cause"] = report.findsNothing ? "the entries find no node" : "the entries find only this node"
      fields["hint"] = report.hint.map { "\($0)" }
    }
    logger.info("\(report.event)", metadata: fields)
  }

  private mutating func verdict(for report: AttemptReport) -> RepeatFilter.Verdict {
    switch report.conclusion {
    case .rejoinChecked: report.peers.isEmpty ? .silent : .full
    // Such a report can come between two identical ones. It has its own filter, so that those still count as repeats.
    case .finishedLate: lateRepeats.verdict(for: report)
    case .joined, .alone, .failed: repeats.verdict(for: report)
    }
  }

  func write(awaited peer: AttemptReport.Peer) {
    logger.info("awaited seed joined", metadata: ["peers": "\([peer].field)"])
  }

  mutating func write(_ warning: LoopWarning) {
    switch warning {
    case .allMembersLost: logger.warning("all other members lost")
    case .allLookupsPaused(let wait): logger.warning("all lookups paused", metadata: ["next_attempt": "\(wait.text)"])
    case .lookupsPaused(let entry, let wait):
      let explanation = Explanation("more refused passwords could lock the account")
      logger.warning("lookups paused", explanation, ["entry": "\(entry.label)", "next_lookup": "\(wait.text)"])
    case .blockedSeed(let seed, let fault): failures.write("waiting for a seed", fault, of: seed)
    case .awaitedSeedFailed(let seed, let fault): failures.write("awaited seed failed", fault, of: seed)
    case .otherCluster(let seed, let fault): failures.write("other cluster found", fault, of: seed)
    case .followedNewServers(let names):
      logger.warning("new servers followed", metadata: ["marked_as_left": "\(names.abridged)"])
    case .clustersMerged(let nodes):
      let cause = "the cluster of \(ClusterView.describe(nodes)) is now part of this one"
      logger.warning("clusters merged", Explanation(cause, remedy: "to keep them apart, correct the entries of both"))
    }
  }

  func write(_ error: RetryJoinExhausted, policy: RetryJoinConfiguration.ExhaustedPolicy) {
    // With the policy `exit`, the agent logs the error.
    if policy == .exit { return }
    let command = SuggestedCommand.text(error.isOneShot ? "join ADDRESS" : "reload")
    let next = policy == .continue ? "attempts go on at ten times the interval" : "to try again, run \(command)"
    logger.warning("gave up", Explanation(error.limit, remedy: next))
  }

  /// Logs an event at debug level. `entry` returns the text of the entry at a given index.
  func debug(_ event: RetryJoinEvent, entry: (Int) -> String) {
    guard logger.logLevel <= .debug else { return }
    switch event {
    case .page(let index, let seeds):
      let shown = seeds.prefix(AttemptDetails.listLimit).map { "\($0.endpoint)" }.joined(separator: ",")
      logger.debug(
        "seeds found", metadata: ["entry": "\(entry(index))", "count": "\(seeds.count)", "seeds": "\(shown)"])
    case .seedOutcome(let outcome, let verdict):
      var fields: Logger.Metadata = [
        "seed": "\(outcome.seed.endpoint)", "result": "\(outcome.dialResult.text)",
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
