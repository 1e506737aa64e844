internal import AgentConfiguration
internal import JoinDrivers
internal import JoinPrimitives
internal import LocalSystem
internal import Logging
internal import ServiceLifecycle

/// Runs a status server. On graceful shutdown, it has one second to finish its responses.
struct StatusService: Service {
  /// Serves until it is stopped. If it cannot listen, it returns early or throws.
  let serve: @Sendable () async throws -> Void

  func run() async throws {
    try await withThrowingTaskGroup(of: Void.self) { group in
      group.addTask {
        try await serve()
        try await gracefulShutdown()
      }
      group.addTask {
        try await gracefulShutdown()
        try await ContinuousClock().sleep(for: .seconds(1))
      }
      try await group.next()
      group.cancelAll()
    }
  }
}

/// The status servers of the agent: one for the socket in its data folder, and one for `http-addr`.
struct StatusListeners: Sendable {
  let configuration: AgentConfiguration
  let source: any StatusSource
  let reload: @Sendable () async throws -> ReloadResponse
  let logger: Logger
  /// Receives each server as soon as it listens, or the agent runs without it.
  let recordStart: @Sendable (AgentPart) -> Void
  /// Receives the reason why the agent runs without the HTTP server.
  let recordHTTPError: @Sendable (Explanation) -> Void

  /// Runs a server until it is stopped. Returns the error if it cannot listen.
  func serve(
    at address: StatusServer.Address, onListening: @escaping @Sendable (Int?) async -> Void = { _ in }
  ) async -> (any Error)? {
    do {
      try await StatusServer(
        address: resolve(address), source: source, allowedNetworks: configuration[Settings.httpAllow],
        ownNames: ownNames, servesMetrics: configuration[Settings.enablePrometheus], logger: logger,
        reload: reload, onListening: onListening
      ).run()
      return nil
    } catch {
      // A server that is stopped while it starts may also throw.
      return Task.isCancelled || Task.isShuttingDownGracefully ? nil : error
    }
  }

  /// Returns the names of this machine, including those in the settings for addresses.
  @Sendable private func ownNames() async -> Set<String> {
    let settings = [
      configuration[Settings.httpAddress], configuration[Settings.bindAddress],
      configuration[Settings.advertiseAddress],
    ]
    let configured = settings.compactMap { text -> String? in
      guard let text, case .name(let name)? = (try? ListenAddress(parsing: text))?.host else { return nil }
      return name.withoutFinalDot
    }
    return await BlockingExecutor.run { MachineNames.read() }.union(configured)
  }

  /// Resolves the host name in an address. The server itself would block a thread of Swift's pool for this.
  private func resolve(_ address: StatusServer.Address) async throws(NameResolutionError) -> StatusServer.Address {
    guard case .tcp(let host, let port) = address, IPAddress(host) == nil else { return address }
    let addresses = try await SystemResolver().addresses(of: host, family: nil, timeout: .seconds(10))
    let preferred = addresses.first { $0.family == .v4 } ?? addresses.first
    return preferred.map { .tcp(host: "\($0)", port: port) } ?? address
  }
}

// MARK: - HTTP

extension StatusListeners {
  private var defaultPort: Int { configuration[Settings.membership].httpPort }

  /// Serves HTTP at `http-addr`.
  @Sendable func serveHTTP() async throws {
    try await serveAtConfiguredAddress()
    recordStart(.httpServer)
  }

  /// Serves HTTP. The server moves when the result of a template in `http-addr` changes. Without a host there, it
  /// moves to `::` once the machine has an IPv6 address.
  private func serveAtConfiguredAddress() async throws {
    guard let setting = configuration[Settings.httpAddress] else { return }
    let (address, isFallback) = try self.address(from: setting, on: NetworkInterface.all())
    if isFallback {
      logger.warning(
        "the template in http-addr matches no address of this machine; until it does, only this machine has access")
    }
    if case .tcp("0.0.0.0", _) = address, let parsed = try? ListenAddress(parsing: setting), parsed.host == nil {
      guard let anyV6 = try await serveHTTP(at: address, untilChangeOf: setting) else { return }
      return try await serveHTTP(at: anyV6, orElseAt: address)
    }
    guard setting.contains("{{") else { return try await serveHTTP(at: address) }
    // An error at the first address ends the agent. After a move, the agent logs the error and tries again.
    var next = try await serveHTTP(at: address, untilChangeOf: setting)
    var loggedAddress: StatusServer.Address?
    while let address = next {
      do {
        next = try await serveHTTP(at: address, untilChangeOf: setting)
        loggedAddress = nil
      } catch let error as CommandFailure {
        if exchange(&loggedAddress, with: address) != address {
          logger.warning("HTTP server not moved", error.reasons[0].explanation, ["next_attempt": "5s"])
        }
        next = try await evaluateLater(setting) ?? address
      }
    }
  }

  /// Returns the new address when the result of the template changes, or nil when the server has stopped.
  private func serveHTTP(
    at address: StatusServer.Address, untilChangeOf template: String
  ) async throws -> StatusServer.Address? {
    try await withThrowingTaskGroup(of: StatusServer.Address?.self) { group in
      group.addTask {
        try await serveHTTP(at: address)
        return nil
      }
      group.addTask {
        while true {
          if let current = try await evaluateLater(template), current != address { return current }
        }
      }
      defer { group.cancelAll() }
      return try await group.next() ?? nil
    }
  }

  /// Throws if the server cannot listen, but only logs a warning if `http-addr` has its default value.
  private func serveHTTP(at address: StatusServer.Address, orElseAt other: StatusServer.Address? = nil)
    async throws(CommandFailure)
  {
    let error = await serve(at: address) { port in
      logger.info("HTTP server started", metadata: ["address": "\(address.with(port: port))"])
      recordStart(.httpServer)
    }
    guard let error else { return }
    if let other { return try await serveHTTP(at: other) }
    let listening = error as? SocketFailure
    let port: Int = if case .tcp(_, let port) = address { port } else { 0 }
    let message = Explanation(
      "cannot start the HTTP server at \(address) (http-addr): \(listening?.cause ?? "\(error)")",
      remedy: listening?.bindRemedy(for: Settings.httpAddress.key, port: port) ?? (error as? NameResolutionError)?
        .remedy ?? "")
    guard configuration.origin(of: Settings.httpAddress.key) == .default else {
      throw CommandFailure(.unavailable, message.cause, remedy: message.remedy)
    }
    logger.warning("running without the HTTP server", message)
    recordHTTPError(message)
  }

  /// Evaluates a template after five seconds. Returns nil if this fails.
  private func evaluateLater(_ template: String) async throws -> StatusServer.Address? {
    try await ContinuousClock().sleep(for: .seconds(5))
    return await BlockingExecutor.run { try? self.address(from: template, on: NetworkInterface.list()).address }
  }

  /// Parses `http-addr`. The fallback for a template without a match is loopback, because the server must not become
  /// reachable from other machines by accident.
  private func address(
    from setting: String, on interfaces: [NetworkInterface]
  ) throws(CommandFailure) -> (address: StatusServer.Address, isFallback: Bool) {
    do {
      guard let endpoint = try AddressTemplate.evaluateEndpointIfPossible(setting, interfaces: interfaces) else {
        let port = AddressTemplate.port(in: setting).map(Int.init)
        return (.tcp(host: "127.0.0.1", port: port ?? defaultPort), true)
      }
      let listenAddress = try ListenAddress(parsing: endpoint)
      let port = listenAddress.port.map(Int.init) ?? defaultPort
      switch listenAddress.host {
      case .address(let address): return (.tcp(host: address.description, port: port), false)
      case .name(let name): return (.tcp(host: name, port: port), false)
      case nil:
        // `::` also receives IPv4. The C library cannot parse it on a machine whose only IPv6 address is `::1`.
        let hasV6 = interfaces.contains { $0.assignedAddresses.contains { $0.ip.family == .v6 && !$0.ip.isLoopback } }
        return (.tcp(host: hasV6 ? "::" : "0.0.0.0", port: port), false)
      }
    } catch {
      throw CommandFailure(.configuration, "http-addr '\(setting)': \(error)")
    }
  }
}
