package import GossipCore
internal import JoinDrivers
internal import JoinMembership
internal import JoinPrimitives
internal import NIOCore

/// One message to a gossip node, from a program that is no node itself.
package struct StreamRequest: Sendable {
  /// The reason why a request has no answer.
  enum Failure: Error, Sendable, Equatable {
    /// The port is closed.
    case refused
    /// Nothing has accepted the connection in time.
    case timedOut
    /// The connect has failed for this other reason.
    case unreachable(SocketFailure)
    /// The other side has accepted the connection, but has not answered in time.
    case silent
    /// The other side has closed the connection without an answer.
    case closed
    /// The answer is encrypted with a key that is not in the ring, or with another label.
    case otherKey
    /// The answer is encrypted, but the request has no key.
    case encrypted
    /// The request has a key, but the node has none, or its answer is not encrypted and not accepted.
    case notEncrypted
    /// The answer exceeds a limit.
    case tooLong
    /// The answer is no gossip message. The text says what it is instead.
    case notGossip(String)
    /// The node has answered with this error message.
    case rejected(String)
  }

  /// The encryption of a request and its answer. A cluster that is turning encryption on needs the exceptions.
  struct Encryption: Sendable {
    /// Without keys, nothing is encrypted.
    let ring: KeyRing?
    /// Whether the request is not encrypted, although there are keys.
    var sendsPlain: Bool = false
    /// Whether the answer may be unencrypted, although there are keys.
    var acceptsPlain: Bool = false
  }

  /// The message with which a node answers, and whether it was encrypted.
  package typealias Answer = (message: StreamMessage, isEncrypted: Bool)

  /// The maximum size of an answer in bytes, before and after decompression.
  static let answerLimit: Int = StreamDecoder.frameLimit

  /// Nil for the request of a web page.
  package let message: StreamMessage?
  let receiver: PeerAddress
  let encryption: Encryption
  private let label: ClusterLabel

  /// Creates a request.
  init(_ message: StreamMessage, to receiver: PeerAddress, label: ClusterLabel, encryption: Encryption) {
    self.message = message
    self.receiver = receiver
    self.label = label
    self.encryption = encryption
  }

  /// Creates the request `HEAD /`. A web server makes it fail with `notGossip`.
  init(webPageOf receiver: PeerAddress) {
    message = nil
    self.receiver = receiver
    label = .none
    encryption = Encryption(ring: nil)
  }

  /// Sends the message on a new connection, and returns the answer. Throws `Failure` or `CancellationError`.
  ///
  /// memberlist answers a push/pull first, and merges its nodes before it closes the connection. So this method waits
  /// for the end of the connection after it has sent nodes, at most for another `connectTimeout`.
  package func send(
    connectTimeout: Duration, timeout: Duration, clock: any Clock<Duration>
  ) async throws -> Answer {
    let hasNodes: Bool = if case .pushPull(let state) = message { !state.nodes.isEmpty } else { false }
    let envelope = StreamEnvelope(label: label, ring: encryption.sendsPlain ? nil : encryption.ring)
    let bytes: [UInt8] =
      try message.map { try envelope.wrap($0.encoded(isCompressed: hasNodes), from: .initiator) }
      ?? Array("HEAD / HTTP/1.0\r\n\r\n".utf8)
    let (answers, input) = AsyncStream.makeStream(of: Result<Answer, Failure>.self)
    let (end, endInput) = AsyncStream.makeStream(of: Never.self)
    let channel: any Channel = try await connect(within: connectTimeout, clock: clock, answers: input)
    defer { channel.close(promise: nil) }
    channel.closeFuture.whenComplete { _ in endInput.finish() }
    channel.writeAndFlush(ByteBuffer(bytes: bytes), promise: nil)
    let result: Result<Answer, Failure>?? = try await withTimeLimit(timeout, clock: clock) {
      await answers.first { _ in true }
    }
    try Task.checkCancellation()
    guard let answer = try result??.get() else { throw Failure.silent }
    if case .error(let text) = answer.message {
      // These words of memberlist are the only sign that a node has no key, rather than another one.
      throw text.hasSuffix("encryption is not configured") ? Failure.notEncrypted : Failure.rejected(text)
    }
    if hasNodes { _ = try await withTimeLimit(connectTimeout, clock: clock) { for await _ in end {} } }
    return answer
  }

  private func connect(
    within limit: Duration, clock: any Clock<Duration>,
    answers: AsyncStream<Result<Answer, Failure>>.Continuation
  ) async throws -> any Channel {
    let decoder = StreamDecoder(
      StreamEnvelope(label: label, ring: encryption.ring), from: .acceptor, acceptsPlain: encryption.acceptsPlain,
      limit: Self.answerLimit)
    let channel: (any Channel)?
    do {
      channel = try await withTimeLimit(limit, clock: clock) {
        try await TCPConnector.connect(to: .address(receiver.address), port: receiver.port) {
          try $0.pipeline.syncOperations.addHandler(AnswerHandler(decoder, answers: answers))
        }
      } discard: {
        $0.close(promise: nil)
      }
    } catch  where !(error is CancellationError) {
      let failure = SocketFailure(error)
      throw failure.result == .refused ? Failure.refused : Failure.unreachable(failure)
    }
    guard let channel else { throw Failure.timedOut }
    return channel
  }
}

/// Decodes the answer to a request.
private final class AnswerHandler: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer
  typealias Outcome = Result<StreamRequest.Answer, StreamRequest.Failure>

  /// Nil after the answer.
  private var decoder: StreamDecoder?
  private let answers: AsyncStream<Outcome>.Continuation

  init(_ decoder: StreamDecoder, answers: AsyncStream<Outcome>.Continuation) {
    self.decoder = decoder
    self.answers = answers
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    do throws(StreamDecoder.Failure) {
      guard let message = try decoder?.append(unwrapInboundIn(data).readableBytesView) else { return }
      finish(.success((message, isEncrypted: decoder?.isEncrypted == true)))
    } catch {
      finish(.failure(StreamRequest.Failure(error)))
    }
  }

  func channelInactive(context: ChannelHandlerContext) { finish(.failure(.closed)) }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

  private func finish(_ result: Outcome) {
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
