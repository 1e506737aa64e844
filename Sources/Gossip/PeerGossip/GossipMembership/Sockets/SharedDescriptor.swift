internal import Glibc
internal import NIOCore
internal import Synchronization

/// A second descriptor of a channel's socket. The socket stays open until both are closed.
final class SharedDescriptor: Sendable {
  /// Nil after `close`.
  private let descriptor: Mutex<CInt?>

  /// Duplicates the descriptor of an open channel. Throws the error of the system.
  init(of channel: any Channel) async throws {
    let copy = try await channel.eventLoop.submit {
      try channel.pipeline.syncOperations.withUnsafeTransportIfAvailable(of: NIOBSDSocket.Handle.self) { handle in
        try Self.copy(of: handle)
      }
    }.get()
    guard let copy else { throw IOError(errnoCode: ENOTSOCK, reason: "fcntl") }
    descriptor = Mutex(copy)
  }

  deinit { close() }

  /// Sends a packet without waiting. Throws the error of the system.
  func send(_ packet: [UInt8], to target: SocketAddress) throws(IOError) {
    let failure = descriptor.withLock { descriptor -> CInt? in
      guard let descriptor else { return EBADF }
      return target.withSockAddr { address, size in
        let sent = sendto(descriptor, packet, packet.count, CInt(MSG_DONTWAIT), address, socklen_t(size))
        return sent < 0 ? errno : nil
      }
    }
    if let failure { throw IOError(errnoCode: failure, reason: "sendto") }
  }

  /// Returns another descriptor of the socket. The caller must close it.
  func copy() throws -> CInt {
    try descriptor.withLock { try Self.copy(of: $0 ?? -1) }
  }

  /// Closes the descriptor. A second call has no effect.
  func close() {
    descriptor.withLock { descriptor in
      if let descriptor { _ = Glibc.close(descriptor) }
      descriptor = nil
    }
  }

  private static func copy(of descriptor: CInt) throws -> CInt {
    let copy = fcntl(descriptor, F_DUPFD_CLOEXEC, 0)
    guard copy >= 0 else { throw IOError(errnoCode: errno, reason: "fcntl") }
    return copy
  }
}
