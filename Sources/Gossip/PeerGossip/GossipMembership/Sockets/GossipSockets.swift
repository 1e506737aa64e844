internal import GossipCore
internal import JoinDrivers
internal import JoinPrimitives
internal import LocalSystem
internal import Logging
internal import NIOCore
internal import NIOPosix

/// The UDP socket and the TCP listener of the node, which have the same port.
struct GossipSockets: Sendable {
  /// The maximum number of ports to try if `port` is 0. A port that is free for TCP can be in use for UDP.
  private static let attempts = 16

  let address: IPAddress
  let port: UInt16
  private let packets: UDPSocket
  private let listener: ReopeningChannel

  /// Binds both sockets. Port 0 takes a free port. Throws the error of the system.
  static func bind(
    _ address: IPAddress, port: UInt16, context: GossipContext, logger: Logger
  ) async throws -> GossipSockets {
    for attempt in 1... {
      let listener = try await listen(address, port: port, context: context)
      let bound = listener.localAddress?.port.flatMap(UInt16.init(exactly:)) ?? port
      do {
        let packets = try await UDPSocket(address, port: bound, context: context, logger: logger)
        let channel = ReopeningChannel(listener, name: "TCP \(HostPort(address, port: bound))", logger: logger) {
          try await listen(address, port: bound, context: context)
        }
        return GossipSockets(address: address, port: bound, packets: packets, listener: channel)
      } catch {
        try? await listener.close()
        if port != 0 || attempt == attempts { throw error }
      }
    }
    preconditionFailure("the loop only ends by returning or throwing")
  }

  func send(_ packet: [UInt8], to peer: PeerAddress) { packets.send(packet, to: peer) }

  /// Keeps both sockets open until `close` is called or the task is cancelled.
  func keepOpen<C: Clock<Duration>>(clock: C) async {
    async let packets: Void = packets.keepOpen(clock: clock)
    async let listener: Void = listener.keepOpen(clock: clock)
    _ = await (packets, listener)
  }

  /// Closes both sockets and waits until they are closed.
  func close() async {
    await listener.close()
    await packets.close()
  }

  private static func listen(
    _ address: IPAddress, port: UInt16, context: GossipContext
  ) async throws -> any Channel {
    try await ServerBootstrap(group: EventLoops.connections)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .serverChannelOption(.backlog, value: 256)
      .serverChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          let pause = AcceptPause(logger: context.rejections.logger)
          try channel.pipeline.syncOperations.addHandler(pause)
        }
      }
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(StreamAcceptHandler(context: context))
        }
      }
      .bind(to: try SocketAddress(packedIPAddress: ByteBuffer(bytes: address.bytes), port: Int(port)))
      .get()
  }
}
