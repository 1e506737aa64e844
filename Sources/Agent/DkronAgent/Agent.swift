package import AgentConfiguration
internal import JoinDiscovery
internal import JoinPrimitives
internal import LocalSystem
package import Logging
internal import ServiceLifecycle
internal import Synchronization
internal import UnixSignals

/// The agent: this node of the cluster, its status servers, and the signals that stop or reload them.
package enum Agent {
  /// Runs until SIGTERM, SIGINT or `dkron leave`. Throws `CommandFailure` if the agent cannot start, if it gives up
  /// joining and `retry-exhausted` is `exit`, or if it is a sidecar that has lost its network.
  ///
  /// - Parameters:
  ///   - threshold: the minimum level of `logger`. A reload can change it.
  ///   - feed: the log for `dkron monitor`.
  ///   - load: loads the configuration again.
  package static func run(
    _ configuration: AgentConfiguration, environment: CommandEnvironment, logger: Logger, threshold: LogThreshold,
    feed: LogFeed, reloadSignals: ReloadSignals,
    load: @escaping @Sendable () async throws(CommandFailure) -> AgentConfiguration
  ) async throws(CommandFailure) {
    try configuration.requireMeantSettings()
    try NodeAddresses.checkLoopback(configuration)
    logStart(configuration, logger)
    let lock = try await BlockingExecutor.run { () throws(CommandFailure) in
      try DataFolderLock.acquire(in: configuration[Settings.dataDirectory], logger: logger)
    }
    defer { withExtendedLifetime(lock) {} }
    let watchdog = ExitWatchdog(logger: logger)
    let node = NodeService(configuration, environment: environment, feed: feed, watchdog: watchdog, logger: logger)
    let stopTime = configuration[Settings.leaveTimeout] + ExitWatchdog.stopTime
    let systemd = SystemdNotifier(environment.variables)
    let reload = ReloadService(
      signals: reloadSignals, node: node, systemd: systemd, threshold: threshold, load: load, logger: logger)
    let status = StatusListeners(
      configuration: configuration, source: node, reload: reload.reload, logger: logger, recordStart: node.recordStart,
      recordHTTPError: { error in node.state.withLock { $0.seen.httpError = error } })
    let serveHTTP = { @Sendable () async throws in
      do {
        try await status.serveHTTP()
      } catch let failure as CommandFailure {
        watchdog.expectExit(within: stopTime, after: failure)
        throw failure
      }
    }
    let expectExit: @Sendable () -> Void = { watchdog.expectExit(within: stopTime) }
    // The services stop one after the other, from last to first. Without a name, each would be described by reflection,
    // which takes milliseconds.
    var services: [ServiceGroupConfiguration.ServiceConfiguration] = [
      .init(service: ForcedExitService(onFirstSignal: expectExit), serviceName: "exit"),
      .init(service: StatusService { await status.serveSocket(holding: lock) }, serviceName: "socket"),
      // If the HTTP server cannot start, the node leaves the cluster before the agent ends.
      .init(
        service: StatusService(serve: serveHTTP), failureTerminationBehavior: .gracefullyShutdownGroup,
        serviceName: "http"),
      .init(service: node, serviceName: "node"),
      .init(service: reload, serviceName: "reload"),
      .init(
        service: LeaveRequestService(requests: node.leaveRequests.stream, onRequest: expectExit),
        successTerminationBehavior: .gracefullyShutdownGroup, serviceName: "leave"),
    ]
    if configuration.isSidecar {
      let network = NetworkLossService(node: node, firstEvent: await .current(for: configuration)) {
        watchdog.expectExit(within: stopTime, after: $0)
      }
      services.append(
        .init(service: network, failureTerminationBehavior: .gracefullyShutdownGroup, serviceName: "network"))
    }
    if let systemd {
      services.insert(.init(service: SystemdService(notifier: systemd, node: node), serviceName: "systemd"), at: 0)
    }
    let quiet = Logger(label: "lifecycle") { _ in SwiftLogNoOpLogHandler() }
    do {
      try await ServiceGroup(
        configuration: ServiceGroupConfiguration(
          services: services, gracefulShutdownSignals: [.sigterm, .sigint], logger: quiet)
      ).run()
    } catch let failure as CommandFailure {
      // `systemctl status` shows it while systemd waits for the next start.
      await systemd?.send("STATUS=\(UntrustedText.excerpt(failure.message, limit: SystemdService.statusLimit))")
      throw failure
    } catch {
      throw CommandFailure(unexpected: error)
    }
    logger.info("agent stopped")
  }

  private static func logStart(_ configuration: AgentConfiguration, _ logger: Logger) {
    let file = configuration.file ?? "none"
    logger.info("agent started", metadata: ["version": "\(Version.current)", "config": "\(file)"])
    for warning in configuration.warnings { logger.warning("\(warning)") }
    if configuration.entries.isEmpty, configuration.isSidecar {
      logger.warning("the sidecar only shows the members", Explanation("retry-join is empty"))
    } else if configuration.entries.isEmpty {
      logger.info(
        "retry-join is empty", metadata: ["hint": "other nodes can join this one, or add --retry-join ADDRESS"])
    }
    if configuration[Settings.membership] == .stub {
      logger.warning(
        "membership stub is only for tests, since it counts each open TCP port as a member; remove --membership stub")
    }
  }
}

/// Ends at the first `dkron leave`. The group then stops the other services, as after SIGTERM.
private struct LeaveRequestService: Service {
  let requests: AsyncStream<Void>
  let onRequest: @Sendable () -> Void

  func run() async {
    if await requests.cancelOnGracefulShutdown().contains(where: { true }) { onRequest() }
  }
}
