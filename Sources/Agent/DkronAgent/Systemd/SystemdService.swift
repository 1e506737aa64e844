internal import AgentConfiguration
internal import JoinDiscovery
internal import JoinMembership
internal import LocalSystem
internal import ServiceLifecycle
internal import Synchronization

/// Tells systemd when the agent is ready and when it stops, the result of each attempt to join, and that it responds.
struct SystemdService: Service {
  /// The maximum length of the status in characters.
  static let statusLimit = 1000

  let notifier: SystemdNotifier
  let node: NodeService

  func run() async throws {
    await withDiscardingTaskGroup { group in
      group.addTask { await sendSignsOfLife() }
      var lastStatus = ""
      var isStopping = false
      for await _ in node.changes.stream.cancelOnGracefulShutdown() where !isStopping {
        let join = await node.joinStatus()
        isStopping = node.state.withLock { $0.isStopping }
        if isStopping {
          // The status still shows the last result, which may be the reason for the stop.
          await notifier.send("STOPPING=1")
          continue
        }
        let status = Self.describe(join)
        if status != lastStatus { await notifier.send("STATUS=\(status)") }
        lastStatus = status
        let waitsForJoin = node.configuration[Settings.notifyReady] == .joined
        if node.hasStarted, join.isReady || !waitsForJoin { await notifier.reportReady() }
      }
      group.cancelAll()
    }
  }

  /// Returns one line: why the members cannot be listed, the last attempt of a node that has not joined, or its state.
  static func describe(_ join: JoinStatus) -> String {
    var text: String = join.headline
    if join.membershipError != nil {
      let remedy = join.diagnosis.findings.first { [.program, .programStarting].contains($0.kind) }?.remedy
      text += remedy.map { " | \($0)" } ?? ""
    } else if join.phase != .joined, let attempt = join.attempts.first, attempt.number != nil {
      let failure = join.entries.first { $0.hasFailed == true }.map { " | \($0.entry): \($0.result)" }
      text = "\(attempt.event) \(attempt.details)\(failure ?? "")"
    }
    return UntrustedText.excerpt(text, limit: statusLimit)
  }

  /// Shows systemd twice per `WatchdogSec` that the driver still handles requests. Otherwise, systemd restarts the
  /// agent. Also updates the status, because some changes, such as a new address, cause no event.
  private func sendSignsOfLife() async {
    let limit = node.environment.variables["WATCHDOG_USEC"].flatMap(Int.init) ?? 0
    while (try? await ContinuousClock().sleep(for: limit > 0 ? .microseconds(limit / 2) : .seconds(15))) != nil {
      node.changes.continuation.yield()
      _ = await node.runningNode?.agentDriver?.latencies()
      if limit > 0 { await notifier.send("WATCHDOG=1") }
    }
  }
}
