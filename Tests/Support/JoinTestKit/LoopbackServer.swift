internal import JoinPrimitives
internal import NIOCore
internal import NIOPosix

/// A TCP server on a free port of 127.0.0.1.
struct LoopbackServer<Inbound: Sendable>: Sendable {
  typealias Connection = NIOAsyncChannel<Inbound, ByteBuffer>

  /// The port on 127.0.0.1.
  let port: UInt16
  private let listener: NIOAsyncChannel<Connection, Never>

  /// Starts to listen. `configure` prepares the channel of each connection.
  init(configure: @escaping @Sendable (any Channel) throws -> Void = { _ in }) async throws {
    listener = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
      .bind(host: "127.0.0.1", port: 0) { channel in
        channel.eventLoop.makeCompletedFuture {
          try configure(channel)
          return try Connection.accepting(channel)
        }
      }
    port = UInt16(listener.channel.localAddress?.port ?? 0)
  }

  /// Runs `body`, and meanwhile calls `handle` for each connection.
  func run<Result>(
    handle: @escaping @Sendable (Connection) async throws -> Void, while body: () async throws -> Result
  ) async throws -> Result {
    try await withThrowingTaskGroup(of: Void.self) { group in
      group.addTask {
        try await listener.executeThenClose { connections in
          try await withThrowingDiscardingTaskGroup { group in
            for try await connection in connections {
              // An error here also causes an error in the client, which the test checks.
              group.addTask { try? await handle(connection) }
            }
          }
        }
      }
      defer { group.cancelAll() }
      return try await body()
    }
  }
}

/// Opens a TCP connection to a port of a loopback address.
func connect(
  toLoopbackPort port: UInt16, at address: IPAddress = .loopbackV4
) async throws -> NIOAsyncChannel<ByteBuffer, ByteBuffer> {
  try await ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup)
    .connect(host: "\(address)", port: Int(port)) { channel in
      channel.eventLoop.makeCompletedFuture {
        try NIOAsyncChannel<ByteBuffer, ByteBuffer>(wrappingChannelSynchronously: channel)
      }
    }
}
