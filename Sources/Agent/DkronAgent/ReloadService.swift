internal import AgentConfiguration
internal import LocalSystem
internal import Logging
internal import ServiceLifecycle
internal import Synchronization
internal import UnixSignals

/// Receives the SIGHUP signals of this process.
package struct ReloadSignals: Sendable {
  fileprivate let sequence: UnixSignalsSequence

  /// Starts to receive signals. They wait until `ReloadService` runs.
  package init() async {
    sequence = await UnixSignalsSequence(trapping: .sighup)
  }
}

/// Reloads the configuration at each SIGHUP and each `dkron reload`. If the new one is invalid, empty or missing,
/// nothing changes.
struct ReloadService: Service {
  let signals: ReloadSignals
  let node: NodeService
  let systemd: SystemdNotifier?
  let threshold: LogThreshold
  let load: @Sendable () async throws(CommandFailure) -> AgentConfiguration
  let logger: Logger
  /// Reloads must not overlap, or the one that has read the older file could end last.
  private let turns: Turns = .init()

  func run() async throws {
    for await _ in signals.sequence.cancelOnGracefulShutdown() {
      await cancelWhenGracefulShutdown { _ = try? await reload() }
    }
  }

  /// Waits for earlier reloads, reloads, and logs the result. Throws `RequestRejection` if the agent is stopping.
  @Sendable func reload() async throws -> ReloadResponse {
    let turn: Turns.Turn? = await turns.take()
    defer { withExtendedLifetime(turn) {} }
    guard turn != nil, !node.state.withLock(\.isStopping) else {
      throw RequestRejection.busy("cannot reload: the agent is stopping; it reads its configuration at the next start")
    }
    let response: ReloadResponse =
      if let systemd { await systemd.whileReloading(loadAndApply) } else { await loadAndApply() }
    try Task.checkCancellation()
    if response.isAccepted { log(response) }
    return response
  }

  private func loadAndApply() async -> ReloadResponse {
    do throws(CommandFailure) {
      let new = try await load()
      // A file can be empty or missing for a moment while it is replaced. This must not remove the entries.
      if new.file == nil, let file = node.configuration.file {
        throw CommandFailure(.configuration, "\(file) does not exist, or contains no settings")
      }
      try new.requireMeantSettings()
      try NodeAddresses.checkLoopback(new)
      return await apply(new)
    } catch {
      if !Task.isCancelled {
        node.state.withLock { $0.seen.hasReloadFailed = true }
        for reason in error.reasons { logger.warning("cannot reload the configuration", reason.explanation) }
      }
      var response = ReloadResponse(isAccepted: false, file: node.configuration.file)
      response.errors = error.problems
      return response
    }
  }

  private func apply(_ new: AgentConfiguration) async -> ReloadResponse {
    for warning in new.warnings { logger.warning("\(warning)") }
    threshold.set(new[Settings.logLevel])
    let (changes, warnings) = await node.reload(new)
    var response = ReloadResponse(isAccepted: true, file: new.file)
    response.warnings = new.warnings + warnings
    response.changed = changes.filter { !$0.needsRestart }.map(\.description)
    response.restartRequired = changes.filter(\.needsRestart).map(\.description)
    response.overridden = new.overriddenKeys.map { "\($0) (by \(new.origin(of: $0)))" }
    return response
  }

  private func log(_ response: ReloadResponse) {
    let file = response.file ?? "none"
    let changed = response.changed.isEmpty ? "none" : response.changed.joined(separator: ", ")
    logger.info("configuration reloaded", metadata: ["file": "\(file)", "changed": "\(changed)"])
    if !response.restartRequired.isEmpty {
      logger.warning("restart required", metadata: ["settings": "\(response.restartRequired.joined(separator: ", "))"])
    }
    if !response.overridden.isEmpty {
      let keys: String = response.overridden.joined(separator: ", ")
      logger.warning("settings without effect", metadata: ["file": "\(file)", "overridden": "\(keys)"])
    }
  }
}
