internal import JoinPrimitives
internal import LocalSystem
internal import Logging
internal import NIOCore
internal import NIOPosix

/// The TCP port of a stub. It closes each connection at once, without reading or writing.
struct StubListener: Sendable {
  let address: IPAddress
  let port: UInt16

  /// Returns the listening socket, which the caller must close. If the port cannot be bound, warns and returns nil.
  func open(logger: Logger) async -> (any Channel)? {
    let endpoint = HostPort(address, port: port)
    do {
      return try await ServerBootstrap(group: EventLoops.connections)
        .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
        .serverChannelInitializer { channel in
          channel.eventLoop.makeCompletedFuture {
            let pause = AcceptPause(logger: logger)
            try channel.pipeline.syncOperations.addHandler(pause)
          }
        }
        .childChannelOption(.autoRead, value: false)
        .childChannelInitializer { channel in
          channel.eventLoop.makeCompletedFuture { try channel.pipeline.syncOperations.addHandler(ClosingHandler()) }
        }
        .bind(to: try SocketAddress(packedIPAddress: ByteBuffer(bytes: address.bytes), port: Int(port)))
        .get()
    } catch {
      let cause = "cannot bind the stub's port \(endpoint): \(SocketFailure(error).cause)"
      let remedy = SocketFailure(error).bindRemedy(port: Int(port))
      let advice = remedy.isEmpty ? "other stubs cannot join this one" : "to let other stubs join this one, \(remedy)"
      logger.warning("\(cause); \(advice)")
      return nil
    }
  }

  /// Returns the seeds that lead to this port. A connection would not tell, since the stub sends nothing.
  func ownSeeds(among seeds: [Seed]) async -> [Seed] {
    let candidates: [Seed] = seeds.filter { $0.port == port }
    guard address.isUnspecified, !candidates.isEmpty else {
      // The kernel takes a connection to `0.0.0.0` or `::` to the loopback address.
      let isLoopback: Bool = address == .loopbackV4 || address == IPAddress("::1")
      return candidates.filter {
        $0.address.matches(address) || isLoopback && $0.address.isUnspecified && $0.address.family == address.family
      }
    }
    // The machine may have got an address since the start.
    let own: [IPAddress] = await BlockingExecutor.run { NetworkInterface.all() }.flatMap(\.assignedAddresses).map(\.ip)
    // A socket on `0.0.0.0` accepts only IPv4, and one on `[::]` also IPv6.
    return candidates.filter {
      (address.family == .v6 || $0.address.family == .v4) && $0.address.isOnMachine(with: own)
    }
  }
}

private final class ClosingHandler: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  func channelActive(context: ChannelHandlerContext) { context.close(promise: nil) }
}
