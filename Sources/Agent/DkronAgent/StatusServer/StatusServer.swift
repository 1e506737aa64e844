internal import CloudHTTP
internal import FoundationEssentials
internal import Hummingbird
internal import HummingbirdCore
internal import JoinDiscovery
internal import JoinDrivers
internal import JoinPrimitives
internal import LocalSystem
internal import Logging
internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix
internal import ServiceLifecycle

/// The agent's HTTP server for the status page, health checks, metrics and commands, on a TCP address or a Unix socket.
///
/// All callers may read `/health`, `/ready` and `/metrics`. Only this machine and the allowed networks may see the page
/// and the members. Commands need the Unix socket.
struct StatusServer: Sendable {
  /// The address to listen on.
  enum Address: Sendable, Hashable, CustomStringConvertible {
    /// An IP address and a port; port 0 is any free port.
    case tcp(host: String, port: Int)
    /// The path of a new socket file.
    case socket(path: String)
    /// A socket in Linux's abstract namespace. It has no file, and every user of this machine can connect.
    /// `showsMembers` is whether these users can read the members over HTTP anyway.
    case abstractSocket(name: String, showsMembers: Bool)

    /// Returns the address with the port that was bound.
    func with(port: Int?) -> Address {
      if case .tcp(let host, _) = self, let port { .tcp(host: host, port: port) } else { self }
    }

    /// The address for log lines.
    var description: String {
      switch self {
      case .tcp(let host, let port): host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
      case .socket(let path): path
      case .abstractSocket(let name, _): "@\(name)"
      }
    }
  }

  let source: any StatusSource
  let connections: ConnectionTable
  let reload: (@Sendable () async throws -> ReloadResponse)?
  private let address: Address
  private let allowedNetworks: [Subnet]
  private let ownNames: @Sendable () async -> Set<String>
  private let servesMetrics: Bool
  private let logger: Logger?
  private let onListening: @Sendable (Int?) async -> Void

  /// Creates a server.
  ///
  /// - Parameters:
  ///   - allowedNetworks: other machines that may see the members.
  ///   - ownNames: returns the names of this machine in lowercase. Local callers may use them instead of an address.
  ///   - logger: receives a warning if connections cannot be accepted.
  ///   - reload: reloads the configuration for a command. Throws `RequestRejection`.
  ///   - onListening: receives the port that was bound; nil for a socket.
  init(
    address: Address, source: any StatusSource, allowedNetworks: [Subnet] = [],
    ownNames: @escaping @Sendable () async -> Set<String> = { [] }, servesMetrics: Bool = false,
    logger: Logger? = nil,
    reload: (@Sendable () async throws -> ReloadResponse)? = nil,
    onListening: @escaping @Sendable (Int?) async -> Void = { _ in }
  ) {
    self.address = address
    self.source = source
    self.allowedNetworks = allowedNetworks
    self.ownNames = ownNames
    let share: Share = if case .tcp = address { .httpConnections } else { .commandConnections }
    connections = ConnectionTable(limit: share.limit)
    self.servesMetrics = servesMetrics
    self.logger = logger
    self.reload = reload
    self.onListening = onListening
  }

  /// Serves until cancellation or graceful shutdown. Throws `SocketFailure` if it cannot listen.
  func run() async throws {
    let bind: BindAddress =
      switch address {
      case .tcp(let host, let port): .hostname(host, port: port)
      case .socket(let path): .unixDomainSocket(path: path)
      case .abstractSocket(let name, _): .unixDomainSocket(path: "\0\(name)")
      }
    // The caller logs errors, so the log lines of Hummingbird are not needed.
    let quiet = Logger(label: "status") { _ in SwiftLogNoOpLogHandler() }
    let responder: RouterResponder<StatusContext> = routes().buildResponder()
    let limit = MaximumAvailableConnections(connections.limit, logger: quiet)
    do {
      // An `Application` would wake up every second to format the date, which is much of an idle agent's work.
      try await HTTPServerBuilder.http1(
        configuration: .init(additionalChannelHandlers: [IdleConnectionHandler(table: connections)])
      ).buildServer(
        configuration: ServerConfiguration(address: bind, availableConnectionsDelegate: limit),
        eventLoopGroup: MultiThreadedEventLoopGroup.singleton, logger: quiet
      ) { (request, writer: consuming ResponseWriter, channel) in
        let context = StatusContext(source: .init(channel: channel, logger: quiet))
        try await Self.respond(to: request, in: context, with: responder, writer: writer)
      } onServerRunning: { channel in
        try? await channel.eventLoop.submit {
          let pause = AcceptPause(logger: logger)
          try channel.pipeline.syncOperations.addHandler(pause, position: .first)
        }.get()
        await onListening(channel.localAddress?.port)
      }.run()
    } catch {
      throw SocketFailure(error)
    }
  }

  /// Writes the response to a request. If this throws `HTTPParserError`, the server answers with status 400.
  private static func respond(
    to request: Request, in context: StatusContext, with responder: RouterResponder<StatusContext>,
    writer: consuming ResponseWriter
  ) async throws {
    var response: Response
    do {
      response = try await responder.respond(to: request, context: context)
    } catch {
      if error is HTTPParserError { throw error }
      response = Response(status: .internalServerError)
    }
    response.headers[.date] = HTTPDate.format(SystemWallClock().now)
    do {
      try await writer.write(response: response.head, body: response.body)
    } catch is HTTPParserError {
      // The response has begun, so the connection must end without a second one.
      throw ChannelError.inputClosed
    }
  }

  private func routes() -> Router<StatusContext> {
    let router = Router(context: StatusContext.self, options: .autoGenerateHeadEndpoints)
    addHealthChecks(to: router)
    let access = AccessCheck(address: address, networks: allowedNetworks, ownNames: ownNames)
    addClusterPages(to: router.group().add(middleware: access))
    router.get("metrics") { [source, servesMetrics] _, _ in
      guard servesMetrics else {
        throw HTTPError(.notFound, message: "metrics are off; set enable-prometheus to true, and restart the agent")
      }
      let text = PrometheusText.format(await source.metrics())
      return Response(
        status: .ok, headers: [.contentType: PrometheusText.contentType],
        body: ResponseBody(byteBuffer: ByteBuffer(string: text)))
    }
    // Only the agent's user can open the socket file.
    if case .socket = address { addCommands(to: router) }
    return router
  }

  private func addHealthChecks(to router: Router<StatusContext>) {
    // Existing health checks of Dkron containers request `/v1`.
    for path in ["health", "v1"] as [RouterPath] {
      router.get(path) { [source] _, _ in
        try Self.json(HealthDocument(status: "ok", of: await source.joinStatus()))
      }
    }
    router.get("ready") { [source] _, _ in try Self.readiness(await source.joinStatus(), obstacle: nil) }
    // The pods of Dkron's Helm chart are ready once `/v1/leader` answers. A rolling update waits for that.
    router.get("v1/leader") { [source] _, _ in
      let join = await source.joinStatus()
      let reason =
        "this program runs no jobs and has no vote, so it cannot replace a Dkron server; run Dkron here, or remove the "
        + "setting server"
      return try Self.readiness(join, obstacle: await source.replacesDkronServer() ? reason : nil)
    }
  }

  private static func readiness(_ join: JoinStatus, obstacle: String?) throws -> Response {
    try json(
      HealthDocument(status: join.phase.rawValue, of: join, error: obstacle),
      status: join.isReady && obstacle == nil ? .ok : .serviceUnavailable)
  }

  private func addClusterPages(to router: RouterGroup<StatusContext>) {
    router.get("/") { _, _ in StatusPage.response }
    router.get("v1/join") { [source] _, _ in try Self.json(await source.joinStatus()) }
    addMemberLists(to: router)
  }

  static func json(_ value: some Encodable, status: HTTPResponse.Status = .ok) throws -> Response {
    response(json: ByteBuffer(string: try jsonText(value)), status: status)
  }

  static func jsonText(_ value: some Encodable) throws -> String {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    return String(decoding: try encoder.encode(value), as: UTF8.self).escapingControlsInJSON
  }

  static func response(json: ByteBuffer, status: HTTPResponse.Status = .ok) -> Response {
    Response(status: status, headers: [.contentType: "application/json"], body: .init(byteBuffer: json))
  }
}

/// The response to `/health` and `/ready`.
private struct HealthDocument: Encodable {
  let status: String
  let node: String
  let membership: String
  let version = Version.current
  /// The reason why this node cannot be reached or used; nil if no problem is known.
  let error: String?

  init(status: String, of join: JoinStatus, error: String? = nil) {
    self.error = error ?? join.addressError
    self.status = status
    node = join.node
    membership = join.membership
  }
}
