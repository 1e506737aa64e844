internal import GossipCore
internal import JoinDrivers
internal import JoinPrimitives
internal import Logging
internal import NIOCore
internal import NIOPosix

/// The UDP socket of the node.
///
/// If the system cannot send a packet, for example without a route, NIO closes the channel. Any ping could cause this,
/// because it contains the address for the ack. The channel therefore only reads, and packets are sent through a second
/// descriptor of the same socket.
final class UDPSocket: Sendable {
  /// The size in bytes, as in memberlist, so that fewer packets are lost if many arrive at once.
  private static let receiveBuffer = 2 << 20
  private static let packetLimit = 65_536

  private let family: IPAddress.Family
  private let rejections: RejectionLog
  private let descriptor: SharedDescriptor
  private let channel: ReopeningChannel

  /// Binds the port. Throws the error of the system.
  init(_ address: IPAddress, port: UInt16, context: GossipContext, logger: Logger) async throws {
    family = address.family
    rejections = context.rejections
    let target = try SocketAddress(packedIPAddress: ByteBuffer(bytes: address.bytes), port: Int(port))
    let bound = try await Self.bootstrap(context).bind(to: target).get()
    let shared: SharedDescriptor
    do {
      shared = try await SharedDescriptor(of: bound)
    } catch {
      try? await bound.close()
      throw error
    }
    descriptor = shared
    channel = ReopeningChannel(bound, name: "UDP \(HostPort(address, port: port))", logger: logger) {
      try await Self.bootstrap(context).withBoundSocket(try shared.copy()).get()
    }
  }

  /// Sends a packet. If that fails, the packet is lost and counted.
  func send(_ packet: [UInt8], to peer: PeerAddress) {
    guard let target = peer.socketAddress(for: family) else { return rejections.noteUnsent(to: peer) }
    do throws(IOError) {
      try descriptor.send(packet, to: target)
    } catch {
      rejections.noteUnsent(to: peer, error)
    }
  }

  /// Keeps the socket open for reading until `close` is called or the task is cancelled.
  func keepOpen<C: Clock<Duration>>(clock: C) async { await channel.keepOpen(clock: clock) }

  /// Closes the socket and waits until it is closed.
  func close() async {
    descriptor.close()
    await channel.close()
  }

  private static func bootstrap(_ context: GossipContext) -> DatagramBootstrap {
    DatagramBootstrap(group: EventLoops.packets)
      .channelOption(.socketOption(.so_rcvbuf), value: receiveBuffer)
      .channelOption(.recvAllocator, value: FixedSizeRecvByteBufferAllocator(capacity: packetLimit))
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(PacketHandler(context: context))
        }
      }
  }
}

/// Answers pings at the socket while the node is busy.
struct PingStandIn: Sendable {
  let responder: PingResponder
  let sockets: GossipSockets
  let keys: ClusterKeys
  /// A node that is stuck must look like a failed one.
  let isExpired: @Sendable () -> Bool

  func answer(_ packet: inout Packet, from sender: PeerAddress) {
    if isExpired() { return }
    for (ack, receiver) in responder.answer(&packet, from: sender) {
      // If encryption fails, the node logs that with its next packet.
      if let bytes = try? keys.packetEnvelope.wrap(ack) { sockets.send(bytes, to: receiver) }
    }
  }
}

/// Decrypts and decodes packets before they are queued, so that the queue can put pings before gossip.
private final class PacketHandler: ChannelInboundHandler {
  typealias InboundIn = AddressedEnvelope<ByteBuffer>

  private let shared: GossipContext

  init(context: GossipContext) { shared = context }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let datagram = unwrapInboundIn(data)
    guard let sender = PeerAddress(datagram.remoteAddress) else { return }
    do throws(EnvelopeError) {
      let packet = Packet(decoding: try shared.keys.packetEnvelope.unwrap(Array(datagram.data.readableBytesView)))
      for var part in packet.split() {
        shared.inputs.standIn?.answer(&part, from: sender)
        shared.inputs.post(.node(.packet(part, from: sender)))
      }
    } catch {
      shared.rejections.note(error, from: sender)
    }
  }

  /// Ignores read errors. If one closes the channel, `ReopeningChannel` opens another.
  func errorCaught(context: ChannelHandlerContext, error: any Error) {}
}

extension PeerAddress {
  /// Converts NIO's address; nil if it is neither IPv4 nor IPv6.
  init?(_ socket: SocketAddress) {
    guard let port = socket.port.flatMap(UInt16.init(exactly:)), let text = socket.ipAddress,
      let address = IPAddress(text)
    else { return nil }
    self.init(address, port: port)
  }

  /// Converts the address for a socket of `family`; nil if the socket cannot reach it, or if no node can have it.
  func socketAddress(for family: IPAddress.Family) -> SocketAddress? {
    guard port != 0, !address.isUnassignable else { return nil }
    let bytes: [UInt8]
    switch (address.family, family) {
    case (.v6, .v4): return nil
    case (.v4, .v6): bytes = [UInt8](repeating: 0, count: 10) + [0xFF, 0xFF] + address.bytes
    default: bytes = address.bytes
    }
    return try? SocketAddress(packedIPAddress: ByteBuffer(bytes: bytes), port: Int(port))
  }
}
