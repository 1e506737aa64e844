internal import Glibc
internal import NIOCore
internal import NIOPosix

/// An SSH agent that listens on a Unix socket, such as the one in `SSH_AUTH_SOCK`. Each request uses a new connection.
package struct SSHAgentSocket: SSHAgent {
  /// The maximum size of a response in bytes, as in OpenSSH.
  private static let responseLimit = 256 << 10

  private let path: String
  private let timeout: Duration

  /// Creates an agent for the socket at `path`. `timeout` limits the time to connect, and then the time until the
  /// response is complete.
  package init(path: String, timeout: Duration = .seconds(5)) {
    self.path = path
    self.timeout = timeout
  }

  /// Connects, sends the request and reads the response.
  package func exchange(_ request: [UInt8]) async throws(SSHAgentError) -> [UInt8] {
    do {
      let limit = TimeAmount.nanoseconds(Int64(timeout / .nanoseconds(1)))
      let connection = try await ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup)
        .connectTimeout(limit)
        .connect(unixDomainSocketPath: path) { channel in
          channel.eventLoop.makeCompletedFuture {
            try NIOAsyncChannel<ByteBuffer, ByteBuffer>(wrappingChannelSynchronously: channel)
          }
        }
      let closeTask = connection.channel.eventLoop.scheduleTask(in: limit) { connection.channel.close(promise: nil) }
      defer { closeTask.cancel() }
      return try await connection.executeThenClose { inbound, outbound in
        var message = ByteBuffer(integer: UInt32(request.count))
        message.writeBytes(request)
        try await outbound.write(message)
        return try await response(from: inbound)
      }
    } catch let error as SSHAgentError {
      throw error
    } catch is CancellationError {
      throw SSHAgentError(code: .cancelled, message: "waiting for the SSH agent was cancelled")
    } catch {
      let reason = (error as? IOError).map { ": \(String(cString: strerror($0.errnoCode)))" } ?? ""
      throw SSHAgentError(code: .unreachable, message: "the SSH agent at \(path) does not answer\(reason)")
    }
  }

  /// Reads a response, which starts with its length as a 32-bit number.
  private func response(from inbound: NIOAsyncChannelInboundStream<ByteBuffer>) async throws -> [UInt8] {
    var received = ByteBuffer()
    for try await chunk in inbound {
      received.writeImmutableBuffer(chunk)
      guard let length = received.getInteger(at: received.readerIndex, as: UInt32.self) else { continue }
      guard (1...Self.responseLimit).contains(Int(length)) else {
        throw SSHAgentError(
          code: .malformed, message: "the SSH agent at \(path) sent a response with the invalid length \(length)")
      }
      if let body = received.getBytes(at: received.readerIndex + 4, length: Int(length)) { return body }
    }
    try Task.checkCancellation()
    throw SSHAgentError(code: .unreachable, message: "the SSH agent at \(path) sent no complete response")
  }
}
