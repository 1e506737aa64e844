internal import NIOCore

/// A SOCKS 5 proxy on 127.0.0.1 without authentication. It connects all clients to 127.0.0.1, whatever host they
/// request.
package final class SOCKSProxy: Sendable {
  /// The port on 127.0.0.1.
  package let port: UInt16
  private let replyCode: UInt8
  private let record = AwaitableValue<[String]>([])

  fileprivate init(port: UInt16, replyCode: UInt8) {
    self.port = port
    self.replyCode = replyCode
  }

  /// The hosts and ports that clients have requested, for example `cloud.example:80`.
  package var targets: [String] { record.current }

  /// Handles the messages of RFC 1928, but only host names as targets, and forwards the data that follows.
  fileprivate func handle(_ client: LoopbackServer<ByteBuffer>.Connection) async throws {
    try await client.executeThenClose { inbound, outbound in
      var buffers = inbound.makeAsyncIterator()
      var received = ByteBuffer()
      /// Reads a number of bytes. Returns nil if the client closes the connection.
      func read(_ count: Int) async throws -> [UInt8]? {
        while received.readableBytes < count {
          guard var buffer = try await buffers.next() else { return nil }
          received.writeBuffer(&buffer)
        }
        return received.readBytes(length: count)
      }

      // The client offers methods of authentication. Method 0 is none.
      guard let greeting = try await read(2), greeting[0] == 5,
        let methods = try await read(Int(greeting[1])), methods.contains(0)
      else { return }
      try await outbound.write(ByteBuffer(bytes: [5, 0]))
      // Version 5, command 1 (connect), a reserved byte, address type 3 (host name), and the length of the name.
      guard let request = try await read(5), request[0] == 5, request[1] == 1, request[3] == 3,
        let host = try await read(Int(request[4])), let port = try await read(2)
      else { return }
      let targetPort = UInt16(port[0]) << 8 | UInt16(port[1])
      self.record.change { $0.append("\(String(decoding: host, as: UTF8.self)):\(targetPort)") }

      let reply = ByteBuffer(bytes: [5, self.replyCode, 0, 1, 0, 0, 0, 0, 0, 0])
      guard self.replyCode == 0 else { return try await outbound.write(reply) }
      let server = try await connect(toLoopbackPort: targetPort)
      try await outbound.write(reply)
      try await server.executeThenClose { fromServer, toServer in
        try await withThrowingTaskGroup(of: Void.self) { group in
          group.addTask { for try await buffer in fromServer { try await outbound.write(buffer) } }
          if received.readableBytes > 0 { try await toServer.write(received) }
          while let buffer = try await buffers.next() { try await toServer.write(buffer) }
          group.cancelAll()
        }
      }
    }
  }
}

/// Starts a proxy, runs `body`, and stops the proxy. `reply` is the reply code for each client, as in section 6 of RFC
/// 1928. The proxy connects clients only if it is 0.
package func withSOCKSProxy<Result>(
  reply: UInt8 = 0, _ body: (SOCKSProxy) async throws -> Result
) async throws -> Result {
  let listener = try await LoopbackServer<ByteBuffer>()
  let proxy = SOCKSProxy(port: listener.port, replyCode: reply)
  return try await listener.run(handle: proxy.handle) { try await body(proxy) }
}
