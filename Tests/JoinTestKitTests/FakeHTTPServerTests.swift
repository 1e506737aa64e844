import Glibc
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
  ]
  private static let options = ["-s", "--noproxy", "*", "-d", "sent"]
  private static let environment = ["PATH": "/usr/bin:/bin"]

  @Test("curl receives each kind of response", arguments: responses.indices)
  func response(_ index: Int) async throws {
    let (response, code, body) = Self.responses[index]
    try await withFakeHTTPServer(answering: { _ in response }) { server in
      let (status, output, _) = try await runChildProcess(
        "curl", arguments: Self.options + [server.url("/path?query=1")], environment: Self.environment)
      #expect(status == .code(code))
      #expect(output == body)
      let requests = server.requests
      #expect(requests.map(\.method) == ["POST"])
      #expect(requests.map(\.target) == ["/path?query=1"])
      #expect(requests.map(\.text) == ["sent"])
      try await server.waitForDisconnection()
    }
  }

  @Test("With silence, curl waits until it is stopped")
  func silence() async throws {
    try await withFakeHTTPServer(answering: { _ in .silence }) { server in
      let arguments = Self.options + [server.url()]
      try await withChildProcess("curl", arguments: arguments, environment: Self.environment) { curl in
        let requests = try await server.waitForRequests(count: 1)
        #expect(requests.map(\.text) == ["sent"])
        // A slow machine can only hide a fault here; it cannot make the test fail.
        await #expect(throws: WaitError.self) { try await curl.waitForExit(within: .milliseconds(500)) }
        curl.send(SIGKILL)
        let status = try await curl.waitForExit()
        #expect(status == .signal(SIGKILL))
        #expect(curl.output.isEmpty)
      }
      try await server.waitForDisconnection()
    }
  }
}
