internal import Glibc
internal import JoinPrimitives
internal import NIOCore

/// A connection to a Serf agent's RPC port. All errors except a refused command end it.
struct SerfRPCConnection: Sendable {
  private let channel: any Channel
  private let handler: NIOLoopBound<SerfRPCChannelHandler>
  private let clock: any Clock<Duration>
  private let deadlines: SerfRPCCommand.Deadlines

  /// Connects within `deadline`. Throws `SerfRPCError` or `CancellationError`.
  static func open(
    to agent: HostPort, knownAddresses: [IPAddress] = [], deadline: Duration, deadlines: SerfRPCCommand.Deadlines,
    clock: any Clock<Duration>
  ) async throws -> SerfRPCConnection {
    let channel: (any Channel)?
    do {
      channel = try await withTimeLimit(deadline, clock: clock) {
        try await TCPConnector.connect(to: agent.host, port: agent.port ?? 7373, knownAddresses: knownAddresses) {
          channel in
          try enableKeepAlive(on: channel)
          try channel.pipeline.syncOperations.addHandler(SerfRPCChannelHandler())
        }
      } discard: {
        $0.close(promise: nil)
      }
    } catch let error as CancellationError {
      throw error
    } catch {
      throw SerfRPCError.unreachable(SocketFailure(error))
    }
    guard let channel else {
      throw SerfRPCError.noConnection(after: deadline)
    }
    do {
      let handler = try await channel.eventLoop.submit {
        NIOLoopBound(
          try channel.pipeline.syncOperations.handler(type: SerfRPCChannelHandler.self), eventLoop: channel.eventLoop
        )
      }.get()
      return SerfRPCConnection(channel: channel, handler: handler, clock: clock, deadlines: deadlines)
    } catch {
      throw SerfRPCError.closed(reason: "the agent closed it at once")
    }
  }

  /// Sends a command, and returns the body of the response; `null` if there is none.
  ///
  /// The connection is closed if there is no response in time. If the task is cancelled, the response is ignored.
  @discardableResult
  func request(_ command: SerfRPCCommand) async throws -> MessagePackValue {
    try await send(command, sink: nil)
  }

  /// Returns a stream of records, which ends with the connection. It keeps only the newest 512 unread records.
  func records(_ command: SerfRPCCommand) async throws -> AsyncStream<MessagePackValue> {
    let (stream, sink) = AsyncStream.makeStream(of: MessagePackValue.self, bufferingPolicy: .bufferingNewest(512))
    _ = try await send(command, sink: sink)
    return stream
  }

  /// Closes the connection.
  func close() {
    fail(.closed(reason: "this side closed it"))
  }

  private func send(
    _ command: SerfRPCCommand, sink: AsyncStream<MessagePackValue>.Continuation?
  ) async throws -> MessagePackValue {
    let deadline = command.deadline(deadlines)
    let answer = try await withTimeLimit(deadline, clock: clock) {
      let promise = channel.eventLoop.makePromise(of: MessagePackValue.self)
      return try await withTaskCancellationHandler {
        channel.eventLoop.execute { handler.value.send(command, sink: sink, promise: promise, on: channel) }
        return try await promise.futureResult.get()
      } onCancel: {
        promise.fail(CancellationError())
      }
    }
    if let answer { return answer }
    let error = SerfRPCError.deadline(command: command.name, after: deadline)
    fail(error)
    throw error
  }

  private func fail(_ error: SerfRPCError) {
    channel.eventLoop.execute { handler.value.fail(error, on: channel) }
  }

  /// Lets the system detect a dead host within 30 s.
  private static func enableKeepAlive(on channel: any Channel) throws {
    guard let options = channel.syncOptions else { return }
    try options.setOption(.socketOption(.so_keepalive), value: 1)
    for (name, value) in [(TCP_KEEPIDLE, 15), (TCP_KEEPINTVL, 5), (TCP_KEEPCNT, 3)] {
      try options.setOption(.tcpOption(.init(rawValue: CInt(name))), value: value)
    }
  }
}
