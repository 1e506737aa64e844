internal import GossipCore
internal import JoinDrivers
internal import JoinMembership
internal import JoinPrimitives
internal import NIOCore

/// Gives an incoming stream an ID and a `StreamMessageHandler`, or closes the stream if too many are open.
final class StreamAcceptHandler: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  private let shared: GossipContext

  init(context: GossipContext) { shared = context }

  func channelActive(context: ChannelHandlerContext) {
    guard let peer = context.remoteAddress.flatMap({ PeerAddress($0) }) else {
      context.close(promise: nil)
      return
    }
    guard let id = shared.limiter.admit(from: peer.address) else {
      shared.rejections.note(.tooManyStreams, from: peer, isIncoming: true)
      context.close(promise: nil)
      return
    }
    let reader = StreamMessageHandler(
      id, peer: peer.address, envelope: shared.keys.streamEnvelope, context: shared)
    guard (try? context.pipeline.syncOperations.addHandler(reader)) != nil,
      shared.inputs.post(.accepted(id, from: peer, context.channel))
    else {
      // The node will not handle the end of this stream, so release it here.
      shared.limiter.release(id)
      context.close(promise: nil)
      return
    }
    context.fireChannelActive()
  }
}

/// Reads the only message of the other side of a stream.
final class StreamMessageHandler: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  private let id: StreamID
  private let peer: IPAddress
  private let envelope: StreamEnvelope
  private let shared: GossipContext
  private var decoder: StreamDecoder
  private var isDone = false

  init(_ id: StreamID, peer: IPAddress, envelope: StreamEnvelope, context: GossipContext) {
    self.id = id
    self.peer = peer
    self.envelope = envelope
    shared = context
    decoder = StreamDecoder(envelope, from: id.side == .incoming ? .initiator : .acceptor) {
      context.limiter.availableBytes(for: peer)
    }
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    if isDone { return }
    let bytes = unwrapInboundIn(data).readableBytesView
    let limiter = shared.limiter
    guard limiter.reserve(bytes.count, for: id, of: peer) else { return reject(.tooManyBytes, context) }
    do throws(StreamDecoder.Failure) {
      guard let message = try decoder.append(bytes) else { return }
      guard limiter.reserve(decoder.decompressedSize, for: id, of: peer) else { return reject(.tooManyBytes, context) }
      finish(with: .message(message))
      _ = context.channel.setOption(.autoRead, value: false)
    } catch {
      switch error {
      case .message(let error): finish(with: .malformed(error))
      case .envelope(let error): reject(error, context)
      case .otherProtocol(let other):
        finish(with: .otherProtocol(other.rawValue))
        context.close(promise: nil)
      }
    }
  }

  func channelInactive(context: ChannelHandlerContext) {
    finish(with: .closed)
    shared.inputs.post(.ended(id))
    context.fireChannelInactive()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    // If the message does not arrive, the other side resets the connection when its own time is up.
    let remedy: String = "if this persists, check the MTU: the network may lose large packets"
    finish(with: .failed(.failed(.general(SocketFailure(error).cause, remedy: remedy))))
    context.close(promise: nil)
  }

  private func finish(with event: StreamEvent) {
    if isDone { return }
    isDone = true
    shared.inputs.post(.stream(id, event))
  }

  /// Rejects the message. If the other side has opened the stream with a wrong key or label, it receives the reason.
  private func reject(_ error: EnvelopeError, _ context: ChannelHandlerContext) {
    shared.rejections.note(
      error, from: context.remoteAddress.flatMap { PeerAddress($0) }, isIncoming: id.side == .incoming)
    let result: DialResult =
      error.isOverload
      ? .failed(.general(error.message, remedy: error.remedy))
      : .otherCluster(.otherCluster(error.message, remedy: error.remedy))
    finish(with: .failed(result))
    let reply: String? =
      switch error {
      case .noKey: "remote state is encrypted and encryption is not configured"
      case .notEncrypted: "encryption is configured but remote state is not encrypted"
      case .unknownEncryptionKey: "remote state is encrypted with a key that is not installed"
      case .labelMismatch: "remote state has another label"
      case .malformed, .tooLong, .tooManyStreams, .tooManyBytes: nil
      }
    let message = reply.map { StreamMessage.error($0).encoded() }
    guard id.side == .incoming, let message, let bytes = try? envelope.wrap(message, from: .acceptor) else {
      context.close(promise: nil)
      return
    }
    let channel = context.channel
    channel.writeAndFlush(ByteBuffer(bytes: bytes)).whenComplete { _ in channel.close(promise: nil) }
  }
}
