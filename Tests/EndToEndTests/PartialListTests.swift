import CloudHTTP
import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@testable import ProgramTestKit

@Suite("Lists of a web server that may be incomplete", .realTime)
struct PartialListTests {
  @Test(
    "A list is used, but does not count as complete if it has no length or a further page",
    arguments: [
      ("Content-Length: 8\r\n\r\n10.0.0.5", nil), ("Transfer-Encoding: chunked\r\n\r\n8\r\n10.0.0.5\r\n0\r\n\r\n", nil),
      ("\r\n10.0.0.5\n", "sends no Content-Length"),
      ("Link: </2>; rel=next\r\nContent-Length: 8\r\n\r\n10.0.0.5", "more pages"),
    ] as [(String, String?)])
  func partial(response: String, cause: String?) async throws {
    try await withFakeHTTPServer(answering: { _ in .raw(Array("HTTP/1.1 200 OK\r\n\(response)".utf8)) }) { server in
      try await CurlTransport.with(environment: [:]) { transport in
        let causes = AwaitableValue<[String]>([])
        let result = try await transport.lookUp("provider=http url=\(server.url("/"))", log: LogCapture()) { page in
          if page.isPartial { causes.change { $0.append(page.partialCause ?? "") } }
        }
        #expect(result.report.error == nil && result.seeds.count == 1)
        #expect(causes.current.map { $0.contains(cause ?? "") } == (cause == nil ? [] : [true]))
      }
    }
  }
}
