internal import CloudHTTP
internal import FoundationEssentials
internal import Glibc
internal import JoinDiscovery
package import JoinMembership
internal import JoinPrimitives
internal import LocalSystem

/// The agent on this machine, which commands reach through the socket in its data folder.
package struct LocalAgent: Sendable {
  /// A response of the agent.
  package struct Response: Sendable {
    private struct ErrorDocument: Decodable {
      struct Content: Decodable {
        let message: String
      }

      let error: Content
    }

    /// The HTTP status code.
    package let status: Int
    /// The body, which is usually JSON.
    package let body: [UInt8]
    package var text: String { String(decoding: body, as: UTF8.self) }

    /// The agent's error message in one line, or the beginning of the body if it has another format.
    package var errorMessage: String {
      if body.isEmpty { return "the agent answered with status \(status)" }
      let document = try? JSONDecoder().decode(ErrorDocument.self, from: Data(body))
      return document.map { UntrustedText.excerpt($0.error.message, limit: 500) }
        ?? UntrustedText.excerpt(body, limit: 500)
    }

    /// Whether the agent has rejected the request with a reason. It gives none for a path that it does not know.
    var isRejection: Bool { status != 200 && status != 404 }

    /// Decodes the body. Throws the agent's error message if the agent has rejected the request.
    package func decode<Document: Decodable>(_ type: Document.Type) throws(CommandFailure) -> Document {
      if isRejection { throw CommandFailure(status == 400 ? .configuration : .unavailable, errorMessage) }
      do {
        return try JSONDecoder().decode(type, from: Data(body))
      } catch {
        throw CommandFailure(
          .unavailable, "cannot read the agent's response: the agent probably runs another version than this command",
          remedy: "restart the agent")
      }
    }
  }

  /// The data folder of the agent.
  package let folder: String
  private let socket: String
  private let timeout: Duration

  /// The data folder of the systemd service.
  static let serviceDirectory: String = "/var/lib/\(ProgramName.current)"
  /// What to do if the systemd service does not run.
  static let serviceRemedy: String =
    "start it with 'sudo systemctl start \(ProgramName.current)'; "
    + "if it has failed, 'sudo journalctl -u \(ProgramName.current)' says why"

  /// The name of the socket file inside the data folder.
  static let socketName = "dkron.sock"

  /// The time limit of a request that the agent answers until it stops: a century.
  private static let forever: Duration = .seconds(100 * 365 * 86_400)

  /// Creates a client for the agent with this data folder. `timeout` limits each request.
  init(dataDirectory: String, timeout: Duration = .seconds(10)) {
    self.timeout = timeout
    folder = dataDirectory
    socket = Self.socketPath(in: dataDirectory)
  }

  /// Returns the path of the socket in a data folder.
  static func socketPath(in dataDirectory: String) -> String {
    dataDirectory.hasSuffix("/") ? dataDirectory + socketName : "\(dataDirectory)/\(socketName)"
  }

  /// Returns the flag that names the agent of a data folder, as it is typed in a shell.
  package static func flag(for dataDirectory: String) -> String { "--data-dir \(dataDirectory.prefix(500).shellWord)" }

  /// Returns whether an agent answers at the socket in the data folder.
  package func isRunning() async -> Bool {
    // Each start asks this, and the first HTTP request of a process takes milliseconds.
    guard await BlockingExecutor.run({ access(socket, F_OK) == 0 }) else { return false }
    return (try? await send("GET", "/health", to: socket)) != nil
  }

  /// Sends a GET request. This also works if the agent cannot write to its data folder.
  package func get(_ path: String) async throws(CommandFailure) -> Response {
    do {
      return try await send("GET", path, to: socket)
    } catch {
      let (other, listener) = await abstractSocket()
      guard let owner = listener.owner else { throw await failure(for: error, after: timeout) }
      guard listener.isTrusted else {
        throw CommandFailure(
          .unavailable, "the agent at \(socket) seems to run as user \(owner); run the command as that user")
      }
      do {
        return try await send("GET", path, to: other)
      } catch {
        throw await failure(for: error, after: timeout)
      }
    }
  }

  /// Requests a JSON document. Also returns it as text.
  package func fetch<Document: Decodable>(
    _ type: Document.Type, from path: String
  ) async throws(CommandFailure) -> (document: Document, json: String) {
    let response = try await get(path)
    return (try response.decode(type), response.text)
  }

  /// Returns the agent's status; nil if the request fails.
  package func status() async -> JoinStatus? { try? await fetch(JoinStatus.self, from: "/v1/join").document }

  /// Returns the members; nil if the request fails.
  package func memberList() async -> [Member]? { try? await fetch([Member].self, from: "/v1/members").document }

  /// Sends a POST request. `limit` is the time that the agent needs for it, in addition to the timeout.
  package func post(
    _ path: String, json: String = "", within limit: Duration = .zero
  ) async throws(CommandFailure) -> Response {
    do {
      return try await send("POST", path, body: Array(json.utf8), to: socket, within: limit)
    } catch {
      throw await commandFailure(for: error, after: timeout + limit)
    }
  }

  /// Requests a text that the agent sends line by line until it stops, and passes the lines to `receive`.
  package func stream(
    _ path: String, to receive: @escaping @Sendable (String) -> Void
  ) async throws(CommandFailure) {
    let response: Response
    do {
      // This request has a time limit, so that the command ends if the agent hangs.
      _ = try await send("GET", "/health", to: socket)
      let head = try await open("GET", path, at: socket, timeout: Self.forever)
      if head.status == 200 {
        var rest: [UInt8] = []
        for try await part in head.body {
          rest += part
          guard let end = rest.lastIndex(of: UInt8(ascii: "\n")) else { continue }
          receive(String(decoding: rest[...end], as: UTF8.self))
          rest.removeSubrange(...end)
        }
        return
      }
      response = try await Self.read(head)
    } catch {
      throw await commandFailure(for: error, after: timeout)
    }
    throw CommandFailure(response.status == 503 ? .unavailable : .configuration, response.errorMessage)
  }

  /// Waits until no agent uses the data folder, but at most for five seconds, since another one may start at once.
  /// Returns whether the agent has ended.
  @discardableResult
  package func waitForEnd() async -> Bool {
    let clock = ContinuousClock()
    let deadline = clock.now + .seconds(5)
    while await isFolderInUse() {
      if clock.now >= deadline { return false }
      try? await clock.sleep(for: .milliseconds(20))
    }
    return true
  }

  private func isFolderInUse() async -> Bool {
    await BlockingExecutor.run { [folder] in DataFolderLock.isHeld(in: folder) }
  }

  /// Returns the path of the agent's abstract socket, which begins with a NUL, and the program that listens there.
  private func abstractSocket() async -> (path: String, listener: SocketListener) {
    await BlockingExecutor.run { [folder] in
      let path: String = AbstractSocket(folder: folder).path
      return (path, SocketListener(at: path))
    }
  }

  private func send(
    _ method: String, _ path: String, body: [UInt8] = [], to socket: String, within limit: Duration = .zero
  ) async throws -> Response {
    try await Self.read(open(method, path, body: body, at: socket, timeout: timeout + limit))
  }

  private static func read(_ response: HTTPResponse) async throws -> Response {
    Response(status: response.status, body: try await response.body.collect(limit: 64 << 20))
  }

  private func open(_ method: String, _ path: String, body: [UInt8] = [], at socket: String, timeout: Duration)
    async throws -> HTTPResponse
  {
    if socket.utf8.count > AgentSocket.pathLimit { throw AgentSocketError.tooLong(bytes: socket.utf8.count) }
    var request = CloudRequest(
      method: method, url: "http://localhost\(path)", body: body, timeout: timeout, responseLimit: .max)
    request.socketPath = socket
    return try await CurlTransport(environment: [:], files: LocalFileSystem()).send(request)
  }

  /// Returns the failure for a request that the abstract socket does not serve.
  private func commandFailure(for error: any Error, after time: Duration) async -> CommandFailure {
    if await abstractSocket().listener.owner == nil { return await failure(for: error, after: time) }
    return CommandFailure(
      .unavailable,
      "the agent cannot create its socket in data-dir, which this command needs", remedy: "give it a writable data-dir")
  }

  /// Returns the failure for a request without a response. `time` was its limit.
  private func failure(for error: any Error, after time: Duration) async -> CommandFailure {
    switch error {
    case let error as AgentSocketError: CommandFailure(.configuration, "data-dir '\(folder)': \(error)")
    case let error as HTTPTransportError where error.code == .timedOut:
      CommandFailure(
        .unavailable,
        "the agent at \(socket) did not answer within \(GoDuration.format(time))",
        remedy: "see its log, and restart it if its process hangs")
    case let error as HTTPTransportError where error.cause == .deniedSocket:
      CommandFailure(.unavailable, "permission denied for \(socket)", remedy: ProcessUser.commandRemedy)
    case let error as HTTPTransportError where error.code == .closed:
      CommandFailure(
        .unavailable, "the agent at \(socket) closed the connection before it had answered", remedy: "see its log")
    case let error as HTTPTransportError where error.cause != .socket:
      CommandFailure(.unavailable, error.message, remedy: DiscoveryError(error, in: "").remedy)
    case _ where await isFolderInUse():
      CommandFailure(
        .unavailable, "the agent runs, but does not listen at \(socket) at the moment",
        remedy: "try again in 15 seconds, or see its log")
    case _ where folder == Self.serviceDirectory:
      CommandFailure(.unavailable, "no agent answers at \(socket)", remedy: Self.serviceRemedy)
    default:
      CommandFailure(
        .unavailable, "no agent answers at \(socket)",
        remedy:
          "start one with '\(ProgramName.current) agent' and this data-dir, or name another folder with --data-dir")
    }
  }
}

extension Encodable {
  /// The value as one line of JSON, in the form that the agent sends.
  package var jsonLine: String {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    // The documents contain only strings, integers, arrays and dictionaries, so encoding them cannot fail.
    return (try? encoder.encode(self)).map { String(decoding: $0, as: UTF8.self).escapingControlsInJSON } ?? "null"
  }
}
