import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@Suite("The request log")
struct LoggingTransportTests {
  private let log = LogCapture()

  private func transport(_ answers: Result<HTTPResponse, HTTPTransportError>...) -> LoggingTransport {
    LoggingTransport(ScriptedTransport(answers: answers), clock: ManualClock(), logger: log.logger)
  }

  @Test("The log line contains the method, URL, status, size and duration, but no path, query or user")
  func line() async throws {
    let request = CloudRequest(
      method: "POST", url: "https://user:canary-1@cloud.example/v1/canary-3?token=canary-2",
      headers: [("X-Auth-Token", "canary-3")], secrets: [Secret("canary-3")])
    let response = try await transport(.success(.text(200, "12345"))).send(request)
    // The line is written after the body has been read.
    #expect(log.entries.isEmpty)
    #expect(try await response.body.collect(limit: 100) == Array("12345".utf8))
    #expect(log.entries.map(\.text) == ["POST https://cloud.example/…: 200, 5 bytes, 0s"])
    #expect(!log.text.contains("canary"))
  }

  @Test("The log line of a request without a response contains the error")
  func failure() async {
    let failure = HTTPTransportError(.refused, "cloud.example:443 refuses connections")
    await #expect(throws: failure) {
      _ = try await transport(.failure(failure)).send(CloudRequest(url: "https://cloud.example/"))
    }
    #expect(log.entries.map(\.text) == ["GET https://cloud.example/: cloud.example:443 refuses connections, 0s"])
  }

  @Test("A response that is never read is logged too")
  func unread() async throws {
    // The line is written when the response is released, at the end of this block.
    do {
      let response = try await transport(.success(.text(404, "long"))).send(CloudRequest(url: "http://cloud.example/a"))
      #expect(response.status == 404)
    }
    #expect(
      log.entries.map(\.text) == [
        "GET http://cloud.example/…: 404, 0 bytes, the rest of the response was not read, 0s"
      ])
  }

  @Test("The log line of an incomplete response says that it is incomplete")
  func incomplete() async throws {
    // The connection breaks before the first chunk.
    let body = HTTPBody { { throw HTTPTransportError(.closed, "gone") } }
    let response = try await transport(.success(HTTPResponse(status: 200, body: body))).send(
      CloudRequest(url: "http://cloud.example/"))
    await #expect(throws: HTTPTransportError.self) { try await response.body.collect(limit: 100) }
    #expect(log.entries.map(\.text) == ["GET http://cloud.example/: 200, 0 bytes, the response is incomplete, 0s"])
  }
}
