import JoinTestKit
import LocalSystem
import Testing

@Suite("Fake HTTP server", .realTime, .needs("curl"))
struct FakeHTTPServerTests {
  /// Responses, each with the exit code of curl and its output.
  private static let responses: [(FakeResponse, Int32, String)] = [
    (.text(200, "hello"), 0, "hello"),
    (.text(503, headers: [(name: "Retry-After", value: "1")], "busy"), 0, "busy"),
    (.chunked(byteCount: 40_000), 0, String(repeating: "x", count: 40_000)),
    (.drip(body: Array("drop".utf8), pieceSize: 1, pause: .milliseconds(1)), 0, "drop"),
    (.truncated(declared: 10, body: Array("cut".utf8)), 18, "cut"),
    (.raw(Array("HTTP/1.1 200 Raw\r\nContent-Length: 3\r\n\r\nraw".utf8)), 0, "raw"),
    (.close, 52, ""),
    (.silence, 28, ""),
  ]

  @Test("curl receives each kind of response", arguments: responses.indices)
  func response(_ index: Int) async throws {
    let (response, code, body) = Self.responses[index]
    try await withFakeHTTPServer(answering: { _ in response }) { server in
      let (status, output, _) = try await runChildProcess(
        "curl", arguments: ["-s", "--noproxy", "*", "-m", "2", "-d", "sent", server.url("/path?query=1")],
        environment: ["PATH": "/usr/bin:/bin"]
      )
      #expect(status == .code(code))
      #expect(output == body)
      let requests = server.requests
      #expect(requests.map(\.method) == ["POST"])
      #expect(requests.map(\.target) == ["/path?query=1"])
      #expect(requests.map(\.text) == ["sent"])
      try await server.waitForDisconnection()
    }
  }
}
