import JoinMembership
import JoinPrimitives
import JoinTestKit
import NIOCore
import NIOPosix

/// The RPC port of a Serf agent on loopback, with scripted members and responses.
final class FakeSerfAgent: Sendable {
  /// A received command.
  struct Request: Sendable {
    let connection: Int
    let command: String
    let sequence: UInt64
    let body: MessagePackValue
  }

  /// The response to a command.
  enum Reaction: Sendable {
    case answer(error: String = "", body: MessagePackValue? = nil)
    case bytes([UInt8])
    case bytesThenClose([UInt8])
    case silence
  }

  struct Script: Sendable {
    var name = "a"
    var key: String?
    var members: [Member] = []
    /// The result of a join by its address: the number in the response, and the members that it adds.
    var joins: [String: (count: Int, adds: [Member])] = [:]
    /// Returns the response to a command; nil for the usual one.
    var override: @Sendable (Request) -> Reaction? = { _ in nil }
  }

  private struct State: Sendable {
    var script: Script
    var requests: [Request] = []
    var connections: [Int: any Channel] = [:]
    var streams: [Int: UInt64] = [:]
    var lastConnection = 0
    var listener: (any Channel)?
    var port: UInt16?
  }

  private let state: AwaitableValue<State>

  private init(_ script: Script) {
    state = AwaitableValue(State(script: script))
  }

  /// Runs an agent during `body`.
  static func serve<Result>(
    _ script: Script, _ body: (FakeSerfAgent) async throws -> Result
  ) async throws -> Result {
    let agent = FakeSerfAgent(script)
    try await agent.start()
    do {
      let result = try await body(agent)
      try await agent.stop()
      return result
    } catch {
      try await agent.stop()
      throw error
    }
  }

  var address: HostPort { HostPort(.loopbackV4, port: state.current.port) }

  var requests: [Request] { state.current.requests }

  func change(_ body: @Sendable (inout Script) -> Void) {
    state.change { body(&$0.script) }
  }

  /// Waits until the agent has received `count` commands with this name.
  func waitForRequests(_ command: String, count: Int = 1) async throws {
    try await withDeadline(for: "\(count) x \(command)", seen: { "\(self.requests.map(\.command))" }) {
      try await self.state.waitUntil { state in state.requests.count { $0.command == command } >= count }
    }
  }

  /// Sends an event to all subscribers.
  func push(_ event: String, _ members: [Member]) {
    let record = MessagePackValue.fields(["Event": .string(event), "Members": Self.list(members)])
    let current = state.current
    for (connection, sequence) in current.streams {
      guard let channel = current.connections[connection] else { continue }
      let bytes = Self.header(sequence) + record.encoded
      channel.writeAndFlush(ByteBuffer(bytes: bytes), promise: nil)
    }
  }

  /// Stops listening, and closes all connections.
  func stop() async throws {
    try? await state.current.listener?.close()
    await closeConnections()
  }

  /// Closes all connections. To a client, that looks like a quick restart.
  func closeConnections() async {
    for connection in state.change({ Swift.exchange(&$0.connections, with: [:]).values }) {
      try? await connection.close()
    }
  }

  /// Starts to listen. After a restart, the port is the same.
  func start() async throws {
    // While the agent is stopped, the kernel could give a port of its own choice to another socket.
    let port = try address.port ?? FreePort.find()
    let listener = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(Connection(agent: self, channel: channel))
        }
      }
      .bind(host: "127.0.0.1", port: Int(port)).get()
    state.change { state in
      state.listener = listener
      state.port = port
    }
  }

  /// Encodes members like a Serf agent.
  static func list(_ members: [Member]) -> MessagePackValue {
    .array(
      members.map { member in
        .fields([
          "Addr": .binary(member.address.bytes), "Name": .string(member.name), "Port": .unsigned(UInt64(member.port)),
          "Status": .string(member.status.rawValue), "ProtocolCur": .unsigned(2),
          "Tags": .map(member.tags.map { .init(key: .string($0), value: .string($1)) }),
        ])
      }
    )
  }

  private static func header(_ sequence: UInt64, _ error: String = "") -> [UInt8] {
    MessagePackValue.fields(["Error": .string(error), "Seq": .unsigned(sequence)]).encoded
  }

  private func open(_ channel: any Channel) -> Int {
    state.change { state in
      state.lastConnection += 1
      state.connections[state.lastConnection] = channel
      return state.lastConnection
    }
  }

  private func react(to request: Request, isAuthenticated: inout Bool) -> Reaction {
    let script = state.change { state in
      state.requests.append(request)
      return state.script
    }
    if let reaction = script.override(request) { return reaction }
    if request.command == "auth" {
      isAuthenticated = request.body["AuthKey"]?.string == script.key ?? ""
      return .answer(error: isAuthenticated ? "" : "Invalid authentication token")
    }
    if request.command != "handshake", script.key != nil, !isAuthenticated {
      return .answer(error: "Authentication required")
    }
    switch request.command {
    case "members":
      return .answer(body: .fields(["Members": Self.list(script.members)]))
    case "stats":
      return .answer(body: .fields(["agent": .fields(["name": .string(script.name)])]))
    case "join":
      let endpoint = request.body["Existing"]?.array?.first?.string ?? ""
      guard let join = script.joins[endpoint] else {
        return .answer(error: "Failed to join \(endpoint)", body: .fields(["Num": .unsigned(0)]))
      }
      state.change { state in
        let names = Set(join.adds.map(\.name))
        state.script.members = state.script.members.filter { !names.contains($0.name) } + join.adds
      }
      return .answer(body: .fields(["Num": .integer(join.count)]))
    case "tags":
      let sets = request.body["Tags"]?.stringMap ?? [:]
      let deletes = request.body["DeleteTags"]?.array?.compactMap(\.string) ?? []
      state.change { state in
        state.script.members = state.script.members.map { member in
          guard member.name == state.script.name else { return member }
          let tags = member.tags.filter { !deletes.contains($0.key) }.merging(sets) { $1 }
          return Member(name: member.name, address: member.address, port: member.port, tags: tags)
        }
      }
      return .answer()
    default:
      if request.command == "stream" { state.change { $0.streams[request.connection] = request.sequence } }
      return .answer()
    }
  }

  private final class Connection: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private static let commandsWithBody: Set = ["handshake", "auth", "join", "stream", "tags"]
    private let agent: FakeSerfAgent
    private let number: Int
    private var stream = MessagePackStream()
    private var header: MessagePackValue?
    private var isAuthenticated = false

    init(agent: FakeSerfAgent, channel: any Channel) {
      self.agent = agent
      number = agent.open(channel)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      stream.append(unwrapInboundIn(data).readableBytesView)
      while let object = try? stream.next() {
        if let header {
          self.header = nil
          answer(header, object, context)
        } else if Self.commandsWithBody.contains(object["Command"]?.string ?? "") {
          header = object
        } else {
          answer(object, .null, context)
        }
      }
    }

    private func answer(_ header: MessagePackValue, _ body: MessagePackValue, _ context: ChannelHandlerContext) {
      let sequence = header["Seq"]?.integer(UInt64.self) ?? 0
      let request = Request(
        connection: number, command: header["Command"]?.string ?? "", sequence: sequence, body: body
      )
      var bytes: [UInt8] = []
      var shouldClose = false
      switch agent.react(to: request, isAuthenticated: &isAuthenticated) {
      case .answer(let error, let body): bytes = FakeSerfAgent.header(sequence, error) + (body?.encoded ?? [])
      case .bytes(let raw): bytes = raw
      case .bytesThenClose(let raw): (bytes, shouldClose) = (raw, true)
      case .silence: return
      }
      context.writeAndFlush(NIOAny(ByteBuffer(bytes: bytes)), promise: nil)
      if shouldClose { context.close(promise: nil) }
    }
  }
}
