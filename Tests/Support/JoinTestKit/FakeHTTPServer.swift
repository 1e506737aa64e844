internal import NIOCore
internal import NIOHTTP1

/// An HTTP/1.1 server on 127.0.0.1 whose responses a test defines.
package final class FakeHTTPServer: Sendable {
  /// Returns the response to a request.
  package typealias Script = @Sendable (FakeRequest) async -> FakeResponse

  private struct State {
    var requests: [FakeRequest] = []
    var connectionCount = 0
    var openConnectionCount = 0
  }

  /// The port on 127.0.0.1.
  package let port: UInt16
  private let script: Script
  private let state = AwaitableValue(State())

  fileprivate init(port: UInt16, script: @escaping Script) {
    self.port = port
    self.script = script
  }

  /// Returns the URL of a path on this server.
  package func url(_ path: String = "") -> String { "http://127.0.0.1:\(port)\(path)" }
  /// All requests so far, in the order of their arrival.
  package var requests: [FakeRequest] { state.current.requests }
  /// The number of connections so far.
  package var connectionCount: Int { state.current.connectionCount }

  /// Waits for a number of requests, and returns all requests so far.
  package func waitForRequests(count: Int) async throws -> [FakeRequest] {
    try await state.first { $0.requests.count >= count ? $0.requests : nil }
  }

  /// Waits until all connections are closed, except for a number of them.
  package func waitForDisconnection(except count: Int = 0) async throws {
    try await state.waitUntil { $0.openConnectionCount <= count }
  }

  fileprivate func handle(_ connection: LoopbackServer<HTTPServerRequestPart>.Connection) async throws {
    state.change {
      $0.connectionCount += 1
      $0.openConnectionCount += 1
    }
    defer { state.change { $0.openConnectionCount -= 1 } }
    try await connection.executeThenClose { inbound, outbound in
      var request: FakeRequest?
      for try await part in inbound {
        switch part {
        case .head(let head):
          let headers = head.headers.map { (name: $0.name, value: $0.value) }
          request = FakeRequest(method: head.method.rawValue, target: head.uri, headers: headers)
        case .body(let buffer): request?.body += buffer.readableBytesView
        case .end:
          guard let request else { return }
          self.state.change { $0.requests.append(request) }
          let response = await self.script(request)
          guard try await response.write(to: outbound) else { return }
        }
      }
    }
  }
}

/// A request to a `FakeHTTPServer`.
package struct FakeRequest: Sendable {
  /// The method, for example `GET`.
  package let method: String
  /// The request target: a path with its query. A proxy gets a URL instead, or for CONNECT a host and port.
  package let target: String
  /// The headers in the order of the request.
  package let headers: [(name: String, value: String)]
  package fileprivate(set) var body: [UInt8] = []

  /// The target without its query.
  package var path: String { String(target.prefix { $0 != "?" }) }

  /// The body as a string.
  package var text: String { String(decoding: body, as: UTF8.self) }

  /// Returns the value of the first header with a name, ignoring case.
  package func header(_ name: String) -> String? {
    headers.first { $0.name.lowercased() == name.lowercased() }?.value
  }
}

/// Starts a server whose responses come from `script`, runs `body`, and stops the server.
package func withFakeHTTPServer<Result>(
  answering script: @escaping FakeHTTPServer.Script, _ body: (FakeHTTPServer) async throws -> Result
) async throws -> Result {
  let listener = try await LoopbackServer<HTTPServerRequestPart> { channel in
    let decoder = ByteToMessageHandler(HTTPRequestDecoder(leftOverBytesStrategy: .dropBytes))
    try channel.pipeline.syncOperations.addHandler(decoder)
  }
  let server = FakeHTTPServer(port: listener.port, script: script)
  return try await listener.run(handle: server.handle) { try await body(server) }
}
