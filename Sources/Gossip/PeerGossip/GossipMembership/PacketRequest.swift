package import GossipCore
internal import JoinCryptography
internal import JoinPrimitives
internal import NIOCore
internal import NIOPosix

/// A ping over UDP to a gossip node, from a program that is no node itself.
package struct PacketRequest: Sendable {
  /// The size of the largest packet that members send, in bytes.
  static let largestSize: Int = Packet.largestSize

  /// How often a ping is sent before the lack of an answer counts. With 20 % loss, all ten fail once in 27,000 times.
  private static let tries: Int = 10

  let receiver: PeerAddress
  /// The member that the receiver pings from its own gossip port; nil if the receiver answers itself.
  package let target: NodeState?
  /// The minimum size of the packet in bytes, including its label and encryption overhead.
  package let size: Int
  private let label: ClusterLabel
  private let encryption: StreamRequest.Encryption

  init(
    to receiver: PeerAddress, target: NodeState? = nil, size: Int = 0, label: ClusterLabel,
    encryption: StreamRequest.Encryption
  ) {
    self.receiver = receiver
    self.target = target
    self.size = size
    self.label = label
    self.encryption = encryption
  }

  /// Sends the ping again and again, and returns whether it is answered in time. Throws if no socket can be opened, or
  /// if the task is cancelled.
  package func send(timeout: Duration, clock: any Clock<Duration>) async throws -> Bool {
    let sequence: UInt32 = try SecureRandom.bytes(4).reduce(0) { $0 << 8 | UInt32($1) }
    let envelope = PacketEnvelope(label: label, ring: encryption.sendsPlain ? nil : encryption.ring)
    let ping: [UInt8] = Packet.ping(sequence: sequence, target: target)
    // A node ignores bytes after a message.
    let bytes: [UInt8] = try envelope.wrap(
      ping + repeatElement(0, count: max(0, size - envelope.overhead - ping.count)))
    let address = try SocketAddress(ipAddress: "\(receiver.address)", port: Int(receiver.port))
    let rings: [KeyRing?] = encryption.acceptsPlain ? [encryption.ring, nil] : [encryption.ring]
    let envelopes: [PacketEnvelope] = rings.map { PacketEnvelope(label: label, ring: $0) }
    let (acks, input) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    // The socket is not connected, since a node with several addresses may answer from another one.
    let channel: any Channel = try await DatagramBootstrap(group: .singletonMultiThreadedEventLoopGroup)
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(AckHandler(sequence, envelopes: envelopes, acks: input))
        }
      }
      .bind(to: SocketAddress(ipAddress: receiver.address.family == .v4 ? "0.0.0.0" : "::", port: 0)).get()
    defer { channel.close(promise: nil) }
    let isAnswered: Bool = await withTaskGroup(of: Bool.self) { group in
      group.addTask { await acks.contains { true } }
      group.addTask {
        for _ in 0..<Self.tries {
          channel.writeAndFlush(AddressedEnvelope(remoteAddress: address, data: ByteBuffer(bytes: bytes)), promise: nil)
          guard (try? await clock.sleep(for: timeout / Self.tries)) != nil else { break }
        }
        return false
      }
      defer { group.cancelAll() }
      return await group.next() ?? false
    }
    try Task.checkCancellation()
    return isAnswered
  }
}

/// Waits for the ack with a number.
private final class AckHandler: ChannelInboundHandler {
  typealias InboundIn = AddressedEnvelope<ByteBuffer>

  private let sequence: UInt32
  private let envelopes: [PacketEnvelope]
  private let acks: AsyncStream<Void>.Continuation

  init(_ sequence: UInt32, envelopes: [PacketEnvelope], acks: AsyncStream<Void>.Continuation) {
    self.sequence = sequence
    self.envelopes = envelopes
    self.acks = acks
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let bytes = Array(unwrapInboundIn(data).data.readableBytesView)
    guard let content = envelopes.lazy.compactMap({ try? $0.unwrap(bytes) }).first else { return }
    if Packet(decoding: content).acknowledges(sequence) { acks.yield() }
  }

  /// An error, such as that of a firewall, counts as a lost packet.
  func errorCaught(context: ChannelHandlerContext, error: any Error) {}
}
