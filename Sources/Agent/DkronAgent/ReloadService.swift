internal import AgentAPI
internal import AgentConfiguration
internal import Logging
internal import NodeAddress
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

/// Reloads the configuration at each SIGHUP. If the new one is invalid, empty or missing, nothing changes.
struct ReloadService: Service {
  let signals: ReloadSignals
  let node: NodeService
  let systemd: SystemdNotifier?
  let threshold: LogThreshold
  let load: @Sendable () async throws(CommandFailure) -> AgentConfiguration
  let logger: Logger

  func run() async throws {
    for await _ in signals.sequence.cancelOnGracefulShutdown() {
      await cancelWhenGracefulShutdown {
        if let systemd { await systemd.whileReloading(reload) } else { await reload() }
      }
    }
  }

  private func reload() async {
    do throws(CommandFailure) {
      let new = try await load()
      // A file can be empty or missing for a moment while it is replaced. This must not remove the entries.
      if let file = new.file, new.hasEmptyFile {
        throw CommandFailure(.configuration, "\(file) contains no settings")
      }
      if new.file == nil, let file = node.configuration.file {
        throw CommandFailure(.configuration, "\(file) does not exist")
      }
      try NodeAddresses.checkLoopback(new)
      for warning in new.warnings { logger.warning("\(warning)") }
      threshold.set(new[Settings.logLevel])
      log(await node.reload(new), from: new)
    } catch {
      if Task.isCancelled { return }
      node.state.withLock { $0.hasReloadFailed = true }
      let remedy = "the current settings stay in use; correct the problem and send SIGHUP again"
      logger.warning("cannot reload the configuration: \(error.message) | \(remedy)")
    }
  }

  private func log(_ changes: [SettingChange], from new: AgentConfiguration) {
    let applied = changes.filter { !$0.needsRestart }.map(\.description)
    let pending = changes.filter(\.needsRestart).map(\.description)
    let file = new.file ?? "none"
    let changed = applied.isEmpty ? "none" : applied.joined(separator: ", ")
    logger.info("configuration reloaded", metadata: ["file": "\(file)", "changed": "\(changed)"])
    if !pending.isEmpty {
      logger.warning("restart required", metadata: ["settings": "\(pending.joined(separator: ", "))"])
    }
    if !new.overriddenKeys.isEmpty {
      let keys = new.overriddenKeys.map { "\($0) (by \(new.origin(of: $0)))" }
      logger.warning(
        "settings without effect", metadata: ["file": "\(file)", "overridden": "\(keys.joined(separator: ", "))"])
    }
  }
}
