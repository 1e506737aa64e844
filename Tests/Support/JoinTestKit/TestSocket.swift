package import GossipCore
internal import JoinPrimitives
internal import NIOCore
internal import NIOPosix

/// A UDP socket on 127.0.0.1, with which a test simulates another gossip node.
package struct TestSocket: Sendable {
  /// The port on 127.0.0.1.
  package let port: UInt16
  private let channel: any Channel
  private let received: AwaitableValue<[[UInt8]]>

  /// Opens a socket on a free port, runs `body`, and closes the socket.
  package static func open<Result>(_ body: (TestSocket) async throws -> Result) async throws -> Result {
    let received = AwaitableValue<[[UInt8]]>([])
    let channel = try await DatagramBootstrap(group: .singletonMultiThreadedEventLoopGroup)
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture { try channel.pipeline.syncOperations.addHandler(Receiver(received)) }
      }
      .bind(host: "127.0.0.1", port: 0).get()
    let socket = TestSocket(port: UInt16(channel.localAddress?.port ?? 0), channel: channel, received: received)
    do {
      let result = try await body(socket)
      try await channel.close()
      return result
    } catch {
      try? await channel.close()
      throw error
    }
  }

  /// The address and port.
  package var address: PeerAddress { PeerAddress(.loopbackV4, port: port) }

  /// Sends a packet to a port of `ownAddress`.
  package func send(_ bytes: [UInt8], to port: UInt16) async throws {
    let target = try SocketAddress(ipAddress: "\(ownAddress)", port: Int(port))
    try await channel.writeAndFlush(AddressedEnvelope(remoteAddress: target, data: ByteBuffer(bytes: bytes)))
  }

  /// Waits for a packet that matches, and returns it. Removes it and all earlier packets from `pending`. `purpose` is
  /// for the error message if no such packet arrives.
  package func first(_ purpose: String, where match: @escaping @Sendable ([UInt8]) -> Bool) async throws -> [UInt8] {
    try await withDeadline(for: purpose) {
      try await received.first { packets in
        guard let index = packets.firstIndex(where: match) else { return nil }
        defer { packets.removeFirst(index + 1) }
        return packets[index]
      }
    }
  }

  /// The packets that arrived after the last one that `first` has returned.
  package var pending: [[UInt8]] { received.current }

  private final class Receiver: ChannelInboundHandler {
    typealias InboundIn = AddressedEnvelope<ByteBuffer>
    private let received: AwaitableValue<[[UInt8]]>

    init(_ received: AwaitableValue<[[UInt8]]>) {
      self.received = received
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      let bytes = Array(unwrapInboundIn(data).data.readableBytesView)
      received.change { $0.append(bytes) }
    }
  }
}

/// Opens a TCP connection to a port of `ownAddress` and sends `bytes`. Returns everything that arrives until the other
/// side closes the connection.
package func exchange(_ bytes: [UInt8], withPort port: UInt16) async throws -> [UInt8] {
  try await withDeadline(for: "the end of a stream") {
    try await connect(toLoopbackPort: port, at: ownAddress).executeThenClose { inbound, outbound in
      if !bytes.isEmpty { try await outbound.write(ByteBuffer(bytes: bytes)) }
      var response: [UInt8] = []
      for try await buffer in inbound { response += buffer.readableBytesView }
      return response
    }
  }
}
