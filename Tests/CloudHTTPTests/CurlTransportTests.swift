import FoundationEssentials
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import CloudHTTP

@Suite("HTTP requests to a local server", .realTime)
struct CurlTransportTests {
  private struct ChangingResolver: NameResolver {
    let answer = AwaitableValue<[IPAddress]>([.loopbackV4])

    func addresses(of name: String, family: IPAddress.Family?, timeout: Duration) -> [IPAddress] { answer.current }
  }

  /// Sends a request and reads its response. Returns the error, or nil if there is none.
  static func failure(
    of request: CloudRequest, environment: Environment = [:]
  ) async -> HTTPTransportError? {
    await CurlTransport.with(environment: environment) { transport in
      do {
        _ = try await transport.send(request).body.collect(limit: .max)
        return nil
      } catch {
        return error as? HTTPTransportError
      }
    }
  }

  /// Sends a request to a server that always returns `answer`. Returns the error, or nil if there is none.
  static func failure(
    ifServerSends answer: FakeResponse, configure: (inout CloudRequest) -> Void = { _ in }
  ) async throws -> HTTPTransportError? {
    try await withFakeHTTPServer(answering: { _ in answer }) { server in
      var request = CloudRequest(url: server.url("/list?secret=canary"))
      configure(&request)
      let error = try await withDeadline(for: "a response or an error") { [request] in await failure(of: request) }
      if let error {
        // Messages name the server, but not the query, which may be secret.
        #expect(error.message.contains("127.0.0.1:\(server.port)"), "\(error)")
        #expect(!error.message.contains("canary"))
      }
      try await withDeadline(for: "the end of all connections") { try await server.waitForDisconnection() }
      return error
    }
  }

  @Test("A request arrives unchanged, with the headers that the transport adds")
  func request() async throws {
    try await withFakeHTTPServer(answering: { .text(201, headers: [("X-Seen", "a")], $0.text) }) { server in
      try await CurlTransport.with(environment: [:]) { transport in
        let request = CloudRequest(
          method: "POST", url: server.url("/a%20b/c?x=1%2B2&y=~z"), headers: [("X-Mine", "one")],
          body: Array("hello".utf8)
        )
        let response = try await transport.send(request)
        #expect(response.status == 201)
        #expect(response.header("x-seen") == "a")
        #expect(try await response.body.collect(limit: 100) == Array("hello".utf8))
        let received = try #require(server.requests.first)
        #expect(received.method == "POST")
        #expect(received.target == "/a%20b/c?x=1%2B2&y=~z")
        #expect(received.header("host") == "127.0.0.1:\(server.port)")
        #expect(received.header("user-agent") == "dkron/\(Version.current) (gzip)")
        #expect(received.header("x-mine") == "one")
        #expect(received.header("content-length") == "5")
      }
    }
  }

  @Test("Connections are reused")
  func reuse() async throws {
    try await withFakeHTTPServer(answering: { _ in .text(200, "ok") }) { server in
      try await CurlTransport.with(environment: [:]) { transport in
        for _ in 0..<5 { _ = try await transport.send(CloudRequest(url: server.url("/"))).body.collect(limit: 100) }
      }
      #expect(server.requests.count == 5)
      #expect(server.connectionCount == 1)
    }
  }

  @Test("Only a limited number of connections stay open")
  func keptConnections() async throws {
    try await withFakeHTTPServer(answering: { _ in .text(200, "ok") }) { server in
      try await withTunnelProxy { proxy in
        try await CurlTransport.with(environment: ["HTTP_PROXY": "socks5://127.0.0.1:\(proxy.port)"]) { transport in
          let limit = TransferLoop.connectionLimit
          for number in 0..<limit + 2 {
            let request = CloudRequest(url: "http://server-\(number).test:\(server.port)/")
            _ = try await transport.send(request).body.collect(limit: 100)
          }
          #expect(server.connectionCount == limit + 2)
          try await withDeadline(.seconds(20), for: "the end of the oldest connections") {
            try await server.waitForDisconnection(except: limit)
          }
        }
      }
    }
  }

  @Test("A redirect is not followed, but returned as a response")
  func redirect() async throws {
    try await withFakeHTTPServer(answering: { _ in .text(302, headers: [("Location", "/other")]) }) { server in
      try await CurlTransport.with(environment: [:]) { transport in
        let status = try await transport.send(CloudRequest(url: server.url("/"))).status
        #expect(status == 302)
      }
      #expect(server.requests.count == 1)
    }
  }

  @Test("The deadline applies if the server never answers")
  func noResponse() async throws {
    let error = try await Self.failure(ifServerSends: .silence) { $0.timeout = .milliseconds(200) }
    #expect(error?.code == .timedOut)
    #expect(error?.message.hasSuffix("did not answer within 200ms") == true)
  }

  @Test("The deadline applies even if the body keeps arriving")
  func slowBody() async throws {
    let body = Array(repeating: UInt8(ascii: "x"), count: 100_000)
    let answer = FakeResponse.drip(body: body, pieceSize: 1, pause: .milliseconds(10))
    let error = try await Self.failure(ifServerSends: answer) { $0.timeout = .milliseconds(300) }
    #expect(error?.code == .timedOut)
    #expect(error?.message.hasSuffix("did not finish its response within 300ms") == true)
  }

  @Test("A body that exceeds its limit is an error, with and without Content-Length", arguments: [true, false])
  func bodyLimit(isChunked: Bool) async throws {
    let answer = isChunked ? FakeResponse.chunked(byteCount: 5000) : .text(200, String(repeating: "x", count: 5000))
    let error = try await Self.failure(ifServerSends: answer) { $0.responseLimit = 4999 }
    #expect(error?.code == .bodyTooLarge)
    #expect(error?.message.hasSuffix("is larger than 4999 bytes") == true)
    #expect(try await Self.failure(ifServerSends: answer) { $0.responseLimit = 5000 } == nil)
  }

  @Test("A large body arrives completely")
  func largeBody() async throws {
    try await withFakeHTTPServer(answering: { _ in .chunked(byteCount: 3_000_000) }) { server in
      try await CurlTransport.with(environment: [:]) { transport in
        var count = 0
        for try await piece in try await transport.send(CloudRequest(url: server.url("/"))).body {
          count += piece.count
        }
        #expect(count == 3_000_000)
      }
    }
  }

  @Test("A compressed body is decompressed")
  func gzip() async throws {
    let compressed = try await Self.gzip("printf 'hello, hello, hello'")
    try await withFakeHTTPServer(answering: { request in
      guard request.header("accept-encoding") == "gzip" else { return .text(400) }
      return .complete(status: 200, headers: [("Content-Encoding", "gzip")], body: compressed)
    }) { server in
      try await CurlTransport.with(environment: [:]) { transport in
        let body = try await transport.send(CloudRequest(url: server.url("/"))).body.collect(limit: 100)
        #expect(String(decoding: body, as: UTF8.self) == "hello, hello, hello")
      }
    }
  }

  @Test("The limit for a body applies to its decompressed size")
  func decompressedSize() async throws {
    let compressed = try await Self.gzip("head -c 30000000 /dev/zero")
    #expect(compressed.count < 100_000)
    let answer = FakeResponse.complete(status: 200, headers: [("Content-Encoding", "gzip")], body: compressed)
    let error = try await Self.failure(ifServerSends: answer) { $0.responseLimit = 1 << 20 }
    #expect(error?.code == .bodyTooLarge)
  }

  @Test("A body that ends early is an error")
  func incompleteBody() async throws {
    let error = try await Self.failure(ifServerSends: .truncated(declared: 100, body: Array("abc".utf8)))
    #expect(error?.code == .closed)
    #expect(error?.message.hasSuffix("closed the connection in the middle of its response") == true)
  }

  @Test("A connection that is closed without a response is an error")
  func closedWithoutResponse() async throws {
    let error = try await Self.failure(ifServerSends: .close)
    #expect(error?.code == .closed)
    #expect(error?.message.hasSuffix("closed the connection before it answered") == true)
  }

  @Test("A response that is not HTTP is an error")
  func notHTTP() async throws {
    let error = try await Self.failure(ifServerSends: .raw(Array("SSH-2.0-OpenSSH_9.9\r\n".utf8)))
    #expect(error?.code == .malformed)
  }

  @Test("A closed port is reported immediately")
  func refused() async throws {
    let port = try FreePort.find()
    let start = ContinuousClock().now
    let request = CloudRequest(
      url: "http://127.0.0.1:\(port)/", timeout: .seconds(600), connectTimeout: .seconds(300))
    let error = await Self.failure(of: request)
    #expect(error == HTTPTransportError(.refused, "127.0.0.1:\(port) refuses connections"))
    // Without an immediate error, the transport would try to connect until the connect deadline.
    #expect(ContinuousClock().now - start < .seconds(60))
  }

  @Test("A host name without an address is an error")
  func unresolvable() async throws {
    let error = await Self.failure(of: CloudRequest(url: "http://no-such-host.invalid/"))
    #expect(error?.code == .unresolvable)
    #expect(error?.message.hasPrefix("no-such-host.invalid") == true)
  }

  @Test("Cancelling a request that waits for its response closes the connection")
  func cancelBeforeResponse() async throws {
    try await withFakeHTTPServer(answering: { _ in .silence }) { server in
      let request = CloudRequest(url: server.url("/"), timeout: .seconds(600))
      try await withDeadline(for: "the end of a cancelled request") {
        let error = try await withThrowingTaskGroup(of: HTTPTransportError?.self) { group in
          group.addTask { await Self.failure(of: request) }
          _ = try await server.waitForRequests(count: 1)
          group.cancelAll()
          return try await group.next() ?? nil
        }
        #expect(error?.code == .cancelled)
        try await server.waitForDisconnection()
      }
    }
  }

  @Test("After a request has hung until its cancellation, the name is resolved again")
  func hangingAddress() async throws {
    try await withFakeHTTPServer(answering: { $0.path == "/hang" ? .silence : .text() }) { server in
      let resolver = ChangingResolver()
      let transport = CurlTransport(environment: [:], files: InMemoryFiles(), resolver: resolver)
      try await withThrowingTaskGroup(of: Void.self) { group in
        group.addTask { _ = try? await transport.send(CloudRequest(url: "http://api.test:\(server.port)/hang")) }
        _ = try await server.waitForRequests(count: 1)
        group.cancelAll()
      }
      resolver.answer.change { $0 = [] }
      let error = await #expect(throws: HTTPTransportError.self) {
        try await transport.send(CloudRequest(url: "http://api.test:\(server.port)/"))
      }
      #expect(error?.code == .unresolvable)
    }
  }

  @Test("Cancelling a request while its response is being read closes the connection")
  func cancelBody() async throws {
    let body = Array(repeating: UInt8(ascii: "x"), count: 100_000)
    let answer = FakeResponse.drip(body: body, pieceSize: 1, pause: .milliseconds(10))
    try await withFakeHTTPServer(answering: { _ in answer }) { server in
      let hasBodyStarted = AwaitableValue(false)
      try await withDeadline(for: "the end of a cancelled response") {
        try await CurlTransport.with(environment: [:]) { transport in
          let response = try await transport.send(CloudRequest(url: server.url("/"), timeout: .seconds(600)))
          await withTaskGroup(of: Void.self) { group in
            group.addTask {
              await #expect(throws: CancellationError.self) {
                for try await _ in response.body { hasBodyStarted.change { $0 = true } }
              }
            }
            try? await hasBodyStarted.waitUntil { $0 }
            group.cancelAll()
          }
        }
        try await server.waitForDisconnection()
      }
    }
  }

  @Test("The connection is closed if the body of a response is never read")
  func unreadBody() async throws {
    try await withFakeHTTPServer(answering: { _ in .chunked(byteCount: 50_000_000) }) { server in
      try await CurlTransport.with(environment: [:]) { transport in
        let status = try await transport.send(CloudRequest(url: server.url("/"))).status
        #expect(status == 200)
        try await withDeadline(for: "the end of the connection") { try await server.waitForDisconnection() }
      }
    }
  }

  @Test("A transport that is released without a shutdown closes its connections")
  func noShutdown() async throws {
    try await withFakeHTTPServer(answering: { _ in .text(200, "ok") }) { server in
      do {
        let transport = CurlTransport(environment: [:], files: LocalFileSystem())
        _ = try await transport.send(CloudRequest(url: server.url("/"))).body.collect(limit: 100)
      }
      try await withDeadline(for: "the end of all connections") { try await server.waitForDisconnection() }
    }
  }

  @Test("After a shutdown, all requests fail, and another shutdown has no effect")
  func shutdown() async throws {
    try await withFakeHTTPServer(answering: { _ in .text(200, "ok") }) { server in
      let transport = CurlTransport(environment: [:], files: LocalFileSystem())
      _ = try await transport.send(CloudRequest(url: server.url("/")))
      await transport.shutdown()
      await transport.shutdown()
      let error = await #expect(throws: HTTPTransportError.self) {
        _ = try await transport.send(CloudRequest(url: server.url("/")))
      }
      #expect(error?.code == .closed)
    }
  }

  /// Returns the output of a shell command, compressed with gzip.
  static func gzip(_ command: String) async throws -> [UInt8] {
    let result = try await runChildProcess(
      "/bin/sh", arguments: ["-c", "\(command) | gzip -9 | base64 -w0"], environment: ["PATH": "/usr/bin:/bin"]
    )
    return Array(try #require(Data(base64Encoded: result.output)))
  }
}
