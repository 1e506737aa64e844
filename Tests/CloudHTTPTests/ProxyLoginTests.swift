import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Logging
import Testing

@testable import CloudHTTP

@Suite("No part of a proxy's login is shown", .realTime)
struct ProxyLoginTests {
  @Test(
    "A login that is not escaped is read as it was meant, or refused with the remedy",
    arguments: ["http://", "socks5://", ""], ["@", ":", "#", "/", "?", "%", " ", "@canary#", "@canary:1/", "1?"])
  func unescaped(scheme: String, part: String) {
    for login in ["canary:\(part)secret", "canary\(part)secret:1"] {
      do {
        #expect(try ProxyServer("\(scheme)\(login)@p:1", from: "HTTP_PROXY").address == "p:1")
      } catch {
        #expect("\(error)".contains("must be written as %") && !"\(error)".contains(/canary|secret/))
      }
    }
  }

  @Test("A line break in a login is named as the cause")
  func lineBreak() {
    let error = #expect(throws: HTTPTransportError.self) { try ProxyServer("ann:pw%0A@p:1", from: "HTTP_PROXY") }
    #expect(error?.message.hasPrefix("HTTP_PROXY is invalid: its user name or password contains a line break") == true)
  }

  @Test(
    "An error page or a header of the proxy quotes the request",
    arguments: [nil, "X-Squid-Error", "Proxy-Status"], ["http", "https"])
  func quoted(header: String?, scheme: String) async throws {
    try await withFakeHTTPServer { request in
      let quote = "error=denied for canary-user with c@nary-key: \(request.header("Proxy-Authorization") ?? "")"
      return .text(403, headers: header.map { [($0, quote)] } ?? [], quote)
    } _: { proxy in
      let url = "http://canary-user:c%40nary-key@127.0.0.1:\(proxy.port)"
      try await CurlTransport.with(environment: ["HTTP_PROXY": url, "HTTPS_PROXY": url]) { transport in
        let log = LogCapture()
        let logging = LoggingTransport(transport, clock: ManualClock(), logger: log.logger)
        let client = CloudClient(.test(clock: ImmediateClock(), transport: logging), provider: "test")
        let error = try await #require(throws: DiscoveryError.self) {
          try await client.text { CloudRequest(url: "\(scheme)://list.example/") }
        }
        #expect(proxy.requests.first?.header("Proxy-Authorization")?.hasPrefix("Basic Y2FuYXJ5") == true)
        for text in [error.description, log.text] {
          #expect(text.contains("403") && !text.contains(/nary|Y2Fu/), "\(text)")
        }
      }
    }
  }

  @Test("A login with ordinary words leaves the URL and the remedy readable")
  func ordinaryWords() async throws {
    try await withFakeHTTPServer(answering: { _ in .text(404, "no list") }) { proxy in
      try await CurlTransport.with(environment: ["HTTP_PROXY": "dkron:proxy@127.0.0.1:\(proxy.port)"]) {
        let client = CloudClient(.test(clock: ImmediateClock(), transport: $0), provider: "test")
        let error = try await #require(throws: DiscoveryError.self) {
          try await client.text { CloudRequest(url: "http://dkron.example/") }
        }
        #expect(error.cause == "http://dkron.example/ answered 404: no list")
        #expect(error.notes == ["the answer may also be that of the proxy 127.0.0.1:\(proxy.port)"])
      }
    }
  }
}
