package import GossipCore
internal import JoinMembership
internal import JoinPrimitives
internal import NIOCore
internal import SeedDialing

/// One message to a gossip node, from a program that is no node itself.
package struct StreamRequest: Sendable {
  /// The reason why a request has no answer.
  package enum Failure: Error, Sendable, Equatable {
    /// The port is closed.
    case refused
    /// Nothing has accepted the connection in time.
    case timedOut
    /// The connect has failed for this other reason.
    case unreachable(String)
    /// The other side has accepted the connection, but has not answered in time.
    case silent
    /// The other side has closed the connection without an answer.
    case closed
    /// The answer is encrypted with a key that is not in the ring, or with another label.
    case otherKey
    /// The answer is encrypted, but the request has no key.
    case encrypted
    /// The answer is not encrypted, but the request has a key.
    case notEncrypted
    /// The answer exceeds a limit.
    case tooLong
    /// The answer is no gossip message. The text says what it is instead.
    case notGossip(String)
    /// The node has answered with this error message.
    case rejected(String)
  }

  package let message: StreamMessage
  package let receiver: PeerAddress
  private let envelope: StreamEnvelope

  /// Creates a request. Without a ring, it is not encrypted.
  package init(_ message: StreamMessage, to receiver: PeerAddress, label: ClusterLabel, ring: KeyRing?) {
    self.message = message
    self.receiver = receiver
    envelope = StreamEnvelope(label: label, ring: ring)
  }

  /// Sends the message on a new connection, and returns the answer. Throws `Failure` or `CancellationError`.
  ///
  /// memberlist answers a push/pull first, and merges its nodes before it closes the connection. So this method waits
  /// for the end of the connection after it has sent nodes, at most for another `connectTimeout`.
  package func send(
    connectTimeout: Duration, timeout: Duration, clock: any Clock<Duration>
  ) async throws -> StreamMessage {
    let (answers, input) = AsyncStream.makeStream(of: Result<StreamMessage, Failure>.self)
    let (end, endInput) = AsyncStream.makeStream(of: Never.self)
    let channel: any Channel = try await connect(within: connectTimeout, clock: clock, answers: input)
    defer { channel.close(promise: nil) }
    channel.closeFuture.whenComplete { _ in endInput.finish() }
    channel.writeAndFlush(ByteBuffer(bytes: try envelope.wrap(message.encoded(), from: .initiator)), promise: nil)
    let result: Result<StreamMessage, Failure>?? = try await withTimeLimit(timeout, clock: clock) {
      await answers.first { _ in true }
    }
    try Task.checkCancellation()
    guard let answer = try result??.get() else { throw Failure.silent }
    if case .error(let text) = answer { throw Failure.rejected(text) }
    if case .pushPull(let state) = message, !state.nodes.isEmpty {
      _ = try await withTimeLimit(connectTimeout, clock: clock) { for await _ in end {} }
    }
    return answer
  }

  private func connect(
    within limit: Duration, clock: any Clock<Duration>,
    answers: AsyncStream<Result<StreamMessage, Failure>>.Continuation
  ) async throws -> any Channel {
    let channel: (any Channel)?
    do {
      channel = try await withTimeLimit(limit, clock: clock) {
        try await TCPConnector.connect(to: .address(receiver.address), port: receiver.port) {
          try $0.pipeline.syncOperations.addHandler(AnswerHandler(envelope, answers: answers))
        }
      } discard: {
        $0.close(promise: nil)
      }
    } catch  where !(error is CancellationError) {
      let isRefused: Bool = SocketFailure.result(of: error) == .refused
      throw isRefused ? Failure.refused : Failure.unreachable(SocketFailure.reason(of: error))
    }
    guard let channel else { throw Failure.timedOut }
    return channel
  }
}

/// Decodes the answer to a request.
private final class AnswerHandler: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  /// Nil after the answer.
  private var decoder: StreamDecoder?
  private let answers: AsyncStream<Result<StreamMessage, StreamRequest.Failure>>.Continuation

  init(_ envelope: StreamEnvelope, answers: AsyncStream<Result<StreamMessage, StreamRequest.Failure>>.Continuation) {
    decoder = StreamDecoder(envelope, from: .acceptor)
    self.answers = answers
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    do throws(StreamDecoder.Failure) {
      if let message = try decoder?.append(unwrapInboundIn(data).readableBytesView) { finish(.success(message)) }
    } catch {
      finish(.failure(StreamRequest.Failure(error)))
    }
  }

  func channelInactive(context: ChannelHandlerContext) { finish(.failure(.closed)) }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

  private func finish(_ result: Result<StreamMessage, StreamRequest.Failure>) {
    decoder = nil
    answers.yield(result)
    answers.finish()
  }
}

extension StreamRequest.Failure {
  fileprivate init(_ failure: StreamDecoder.Failure) {
    self =
      switch failure {
      case .envelope(.unknownEncryptionKey): .otherKey
      case .envelope(.noKey): .encrypted
      case .envelope(.notEncrypted): .notEncrypted
      case .envelope(.tooLong), .message(.tooLong): .tooLong
      case .envelope(let error): .notGossip(error.message)
      case .message(let error): .notGossip(error.description)
      case .otherProtocol(let other): .notGossip("it is \(other.rawValue)")
      }
  }
}
