internal import NIOCore

/// A response of a `FakeHTTPServer`, which may break the rules of HTTP.
package enum FakeResponse: Sendable {
  /// A complete response with Content-Length. The connection stays open.
  case complete(status: Int, headers: [(name: String, value: String)], body: [UInt8])
  /// A complete response whose body is sent slowly: `pieceSize` bytes, then a pause in real time, and so on.
  case drip(body: [UInt8], pieceSize: Int, pause: Duration)
  /// A response whose Content-Length is `declared`, but whose body is shorter. The connection is then closed.
  case truncated(declared: Int, body: [UInt8])
  /// A response in chunks, whose body consists of `byteCount` times the letter `x`.
  case chunked(byteCount: Int)
  /// These bytes, which need not be HTTP. The connection is then closed.
  case raw([UInt8])
  /// No response. The connection is closed.
  case close
  /// No response. The connection stays open until the client closes it or the test ends.
  case silence

  /// Creates a complete response whose body is a string.
  package static func text(
    _ status: Int = 200, headers: [(name: String, value: String)] = [], _ body: String = ""
  ) -> FakeResponse {
    .complete(status: status, headers: headers, body: Array(body.utf8))
  }

  /// Sends the response. Returns whether the connection stays open.
  func write(to outbound: NIOAsyncChannelOutboundWriter<ByteBuffer>) async throws -> Bool {
    switch self {
    case .complete(let status, let headers, let body):
      var buffer = Self.head(status, headers + [(name: "Content-Length", value: "\(body.count)")])
      buffer.writeBytes(body)
      try await outbound.write(buffer)
      return true
    case .drip(let body, let pieceSize, let pause):
      try await outbound.write(Self.head(200, [("Content-Length", "\(body.count)")]))
      for start in stride(from: 0, to: body.count, by: pieceSize) {
        try await outbound.write(ByteBuffer(bytes: body.dropFirst(start).prefix(pieceSize)))
        try await ContinuousClock().sleep(for: pause)
      }
      return true
    case .truncated(let declared, let body):
      var buffer = Self.head(200, [("Content-Length", "\(declared)")])
      buffer.writeBytes(body)
      try await outbound.write(buffer)
      return false
    case .chunked(let byteCount):
      try await outbound.write(Self.head(200, [("Transfer-Encoding", "chunked")]))
      let chunkSize = 16384
      for start in stride(from: 0, to: byteCount, by: chunkSize) {
        let size = min(chunkSize, byteCount - start)
        var chunk = ByteBuffer(string: "\(String(size, radix: 16))\r\n")
        chunk.writeRepeatingByte(UInt8(ascii: "x"), count: size)
        chunk.writeString("\r\n")
        try await outbound.write(chunk)
      }
      try await outbound.write(ByteBuffer(string: "0\r\n\r\n"))
      return true
    case .raw(let bytes):
      try await outbound.write(ByteBuffer(bytes: bytes))
      return false
    case .close: return false
    // The server continues to read, so it notices when the client closes the connection.
    case .silence: return true
    }
  }

  private static func head(_ status: Int, _ headers: [(name: String, value: String)]) -> ByteBuffer {
    let lines = headers.map { "\($0.name): \($0.value)\r\n" }.joined()
    return ByteBuffer(string: "HTTP/1.1 \(status) \(status < 400 ? "OK" : "Error")\r\n\(lines)\r\n")
  }
}
