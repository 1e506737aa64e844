internal import JoinPrimitives
internal import NIOCore

/// Sends commands and receives responses on the event loop of a connection.
final class SerfRPCChannelHandler: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  private struct Waiter {
    let command: String
    let promise: EventLoopPromise<MessagePackValue>
  }

  /// The maximum number of commands that wait for a response.
  private static let waiterLimit = 64

  private var decoder = SerfRPCDecoder()
  private var waiters: [UInt64: Waiter] = [:]
  private var streams: [UInt64: AsyncStream<MessagePackValue>.Continuation] = [:]
  private var lastSequence: UInt64 = 0
  private var failure: SerfRPCError?

  /// Sends a command. The promise receives the body of the response, and `sink` the records of a stream.
  func send(
    _ command: SerfRPCCommand, sink: AsyncStream<MessagePackValue>.Continuation?,
    promise: EventLoopPromise<MessagePackValue>, on channel: any Channel
  ) {
    if let failure {
      promise.fail(failure)
      sink?.finish()
      return
    }
    guard waiters.count < Self.waiterLimit else {
      promise.fail(SerfRPCError.rejected(command: command.name, reason: "too many commands wait for an answer"))
      sink?.finish()
      return
    }
    lastSequence += 1
    decoder.expect(command.answer, for: lastSequence)
    waiters[lastSequence] = Waiter(command: command.name, promise: promise)
    streams[lastSequence] = sink
    channel.writeAndFlush(ByteBuffer(bytes: command.encoded(sequence: lastSequence)), promise: nil)
  }

  /// Fails all commands, also later ones, and closes the connection.
  func fail(_ error: SerfRPCError, on channel: any Channel) {
    guard failure == nil else { return }
    failure = error
    let waiting = waiters.values
    waiters = [:]
    let open = streams.values
    streams = [:]
    for waiter in waiting { waiter.promise.fail(error) }
    for stream in open { stream.finish() }
    channel.close(promise: nil)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    if failure != nil { return }
    decoder.append(unwrapInboundIn(data).readableBytesView)
    do throws(SerfRPCError) {
      while let message = try decoder.next() { deliver(message) }
    } catch {
      fail(error, on: context.channel)
    }
  }

  func channelInactive(context: ChannelHandlerContext) {
    fail(.closed(reason: "the agent closed it"), on: context.channel)
    context.fireChannelInactive()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    fail(.closed(reason: SocketFailure(error).cause), on: context.channel)
  }

  private func deliver(_ message: SerfRPCDecoder.Message) {
    switch message {
    case .record(let sequence, let record):
      streams[sequence]?.yield(record)
    case .answer(let sequence, let error, let body):
      guard let waiter = waiters.removeValue(forKey: sequence) else { return }
      if error.isEmpty {
        waiter.promise.succeed(body)
        return
      }
      streams.removeValue(forKey: sequence)?.finish()
      // The error of `auth` could repeat the key, so it is not passed on.
      let isWrongKey = waiter.command == "auth"
      waiter.promise.fail(isWrongKey ? SerfRPCError.wrongKey : .rejected(command: waiter.command, reason: error))
    }
  }
}
