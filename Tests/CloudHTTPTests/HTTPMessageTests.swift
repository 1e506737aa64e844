import CloudHTTP
import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite("Unusual requests and responses", .realTime)
struct HTTPMessageTests {
  private func body(ifServerSends answer: FakeResponse) async throws -> [UInt8] {
    try await withFakeHTTPServer(answering: { _ in answer }) { server in
      try await CurlTransport.with(environment: [:]) {
        try await $0.send(CloudRequest(url: server.url("/"))).body.collect(limit: .max)
      }
    }
  }

  @Test(
    "A method or header that could add lines to the request is refused before a connection is made",
    arguments: [("GET / HTTP/1.1\r\n", "A", "b"), ("GET", "A: b", "c"), ("GET", "", "c"), ("GET", "A", "b\r\nC: d")])
  func invalidHead(method: String, name: String, value: String) async throws {
    try await withFakeHTTPServer(answering: { _ in .text() }) { server in
      let request = CloudRequest(method: method, url: server.url("/"), headers: [(name, value)])
      #expect(await CurlTransportTests.failure(of: request)?.code == .malformed)
      #expect(server.connectionCount == 0)
    }
  }

  @Test(
    "libcurl neither changes the target nor adds headers, since a signature may cover them",
    arguments: [("GET", 0, nil), ("PUT", 0, "0"), ("DELETE", 3, "3"), ("POST", 2 << 20, "2097152")])
  func unchanged(method: String, size: Int, length: String?) async throws {
    try await withFakeHTTPServer(answering: { _ in .text() }) { server in
      let target = "/a/../b//./%2f%2F?c=%7e"
      let body = [UInt8](repeating: 0, count: size)
      let request = CloudRequest(method: method, url: server.url(target), headers: [("X-Empty", "")], body: body)
      #expect(await CurlTransportTests.failure(of: request) == nil)
      let seen = try #require(server.requests.first)
      #expect(seen.method == method && seen.target == target && seen.body == body)
      #expect(seen.header("Content-Length") == length)
      let names = Set(seen.headers.map(\.name)).subtracting(["Content-Length"])
      #expect(names == ["Host", "User-Agent", "Accept-Encoding", "X-Empty"])
    }
  }

  @Test("The response to HEAD has no body, whatever its length says")
  func head() async throws {
    let answer = FakeResponse.raw(Array("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n".utf8))
    #expect(try await CurlTransportTests.failure(ifServerSends: answer) { $0.method = "HEAD" } == nil)
  }

  @Test("The headers of an interim response do not count")
  func interimResponse() async throws {
    let text = "HTTP/1.1 103 Hints\r\nContent-Encoding: gzip\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"
    #expect(try await body(ifServerSends: .raw(Array(text.utf8))) == Array("ok".utf8))
  }

  @Test(
    "A response that breaks off, or whose headers never end, is an error",
    arguments: [
      ("HTTP/1.1 200 OK\r\nA: b\r\n", 1, .closed), ("HTTP/1.1 100 Continue\r\n\r\n", 5000, .malformed),
      ("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n", 1, .closed),
    ] as [(String, Int, HTTPTransportError.Code)])
  func incomplete(text: String, count: Int, code: HTTPTransportError.Code) async throws {
    let answer = FakeResponse.raw(Array(String(repeating: text, count: count).utf8))
    #expect(try await CurlTransportTests.failure(ifServerSends: answer)?.code == code)
  }

  @Test(
    "A response is refused if it is unclear where its body ends",
    arguments: [
      "Content-Length: 9\r\nContent-Length: 2", "Content-Length: 2, 9", "Content-Length: 2x", "Content-Length : 9",
      "Content-Length: 99999999999999999999", "Transfer-Encoding: identity\r\nContent-Length: 9", "no header",
    ])
  func unclearLength(header: String) async throws {
    let answer = FakeResponse.raw(Array("HTTP/1.1 200 OK\r\n\(header)\r\n\r\n10.0".utf8))
    #expect(try await CurlTransportTests.failure(ifServerSends: answer)?.code == .malformed)
  }

  @Test("A header may continue on the next line")
  func foldedHeader() async throws {
    let answer = FakeResponse.text(headers: [("Link", "</2>;\r\n rel=next")])
    try await withFakeHTTPServer(answering: { _ in answer }) { server in
      let response = try await CurlTransport.with(environment: [:]) {
        try await $0.send(CloudRequest(url: server.url("/")))
      }
      #expect(response.header("Link") == "</2>; rel=next")
    }
  }

  @Test("A compressed body may have several parts, but must not break off")
  func compressed() async throws {
    let part = try await CurlTransportTests.gzip("seq 100000")
    func answer(_ body: [UInt8]) -> FakeResponse {
      .complete(status: 200, headers: [("Content-Encoding", "gzip")], body: body)
    }
    #expect(try await body(ifServerSends: answer(part + part)).split(separator: 10).count == 200_000)
    #expect(try await body(ifServerSends: answer([])).isEmpty)
    for damaged in [part.dropLast(), part.prefix(1000), part.dropFirst()] {
      #expect(try await CurlTransportTests.failure(ifServerSends: answer(Array(damaged)))?.code == .malformed)
    }
  }

  @Test("A response that nobody reads yet delays no other one, and then arrives whole", arguments: 0...2)
  func pause(framing: Int) async throws {
    let bytes = [UInt8](repeating: UInt8(ascii: "x"), count: 1 << 20)
    let answers: [FakeResponse] = [
      .chunked(byteCount: bytes.count), .complete(status: 200, headers: [], body: bytes),
      .raw("HTTP/1.1 200 OK\r\n\r\n".utf8 + bytes),
    ]
    try await withFakeHTTPServer(answering: { _ in answers[framing] }) { server in
      try await CurlTransport.with(environment: [:]) { transport in
        let request = CloudRequest(url: server.url("/"), timeout: .seconds(120))
        let waiting = try await transport.send(request)
        for _ in 1...3 { #expect(try await transport.send(request).body.collect(limit: .max) == bytes) }
        #expect(try await waiting.body.collect(limit: .max) == bytes)
      }
    }
  }
}
