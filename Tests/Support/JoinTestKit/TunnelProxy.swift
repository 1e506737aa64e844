internal import JoinPrimitives
internal import NIOCore

/// A proxy on 127.0.0.1 for SOCKS 5 and HTTP's CONNECT. It connects all clients to 127.0.0.1, whatever host they
/// request.
package final class TunnelProxy: Sendable {
  /// The port on 127.0.0.1.
  package let port: UInt16
  private let replyCode: UInt8
  private let login: [String]?
  private let record = AwaitableValue<[String]>([])

  fileprivate init(port: UInt16, replyCode: UInt8, login: [String]?) {
    self.login = login
    self.port = port
    self.replyCode = replyCode
  }

  /// The hosts and ports that clients have requested, for example `cloud.example:80`.
  package var targets: [String] { record.current }

  /// Handles the messages of RFC 1928, or a request with CONNECT, and forwards the data that follows.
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

      let target: String
      let reply: ByteBuffer
      guard var head = try await read(2) else { return }
      if head[0] == 5 {
        // The client offers methods of authentication. Method 0 is none, and 2 a password (RFC 1929).
        let method: UInt8 = self.login == nil ? 0 : 2
        guard try await read(Int(head[1]))?.contains(method) == true else {
          return try await outbound.write(ByteBuffer(bytes: [5, 0xFF]))
        }
        try await outbound.write(ByteBuffer(bytes: [5, method]))
        if let login = self.login {
          guard let start = try await read(2), start[0] == 1, let user = try await read(Int(start[1])),
            let length = try await read(1), let password = try await read(Int(length[0]))
          else { return }
          let isRight: Bool = [user, password] == login.map { Array($0.utf8) }
          try await outbound.write(ByteBuffer(bytes: [1, isRight ? 0 : 1]))
          guard isRight else { return }
        }
        // Version 5, command 1 (connect), a reserved byte, and the type of the host: 1 is IPv4, 3 a name, 4 IPv6.
        guard let request = try await read(4), request[0] == 5, request[1] == 1,
          let length = request[3] == 3 ? try await read(1) : [request[3] == 1 ? 4 : 16],
          let host = try await read(Int(length[0])), let port = try await read(2)
        else { return }
        let name: String? =
          request[3] == 3 ? String(decoding: host, as: UTF8.self) : IPAddress(bytes: host)?.description
        target = "\(name ?? ""):\(UInt16(port[0]) << 8 | UInt16(port[1]))"
        reply = ByteBuffer(bytes: [5, self.replyCode, 0, 1, 0, 0, 0, 0, 0, 0])
      } else {
        while !head.suffix(4).elementsEqual("\r\n\r\n".utf8) {
          guard let byte = try await read(1) else { return }
          head += byte
        }
        target = String(decoding: head.split(separator: UInt8(ascii: " "))[1], as: UTF8.self)
        reply = ByteBuffer(string: "HTTP/1.1 200 Connection established\r\n\r\n")
      }
      self.record.change { $0.append(target) }
      guard let targetPort = target.split(separator: ":").last.flatMap({ UInt16($0) }) else { return }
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

/// Starts a proxy, runs `body`, and stops the proxy. `reply` is the reply code of SOCKS, as in section 6 of RFC
/// 1928. The proxy connects clients only if it is 0. `login` has the user name and the password that SOCKS requires.
package func withTunnelProxy<Result>(
  reply: UInt8 = 0, login: [String]? = nil, _ body: (TunnelProxy) async throws -> Result
) async throws -> Result {
  let listener = try await LoopbackServer<ByteBuffer>()
  let proxy = TunnelProxy(port: listener.port, replyCode: reply, login: login)
  return try await listener.run(handle: proxy.handle) { try await body(proxy) }
}
