import CloudHTTP
import Foundation
import JoinDiscovery
import JoinPrimitives
import JoinProviders
import JoinTestKit
import LocalSystem
import Testing

@testable import ProgramTestKit

@Suite("A service that is slow, or hangs", .realTime)
struct SlowServiceTests {
  /// Completes each handshake, and then neither answers nor closes TLS.
  private static let hangingServer = """
    import socket, ssl, sys
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(*sys.argv[1:])
    listener = socket.create_server(("127.0.0.1", 0))
    print("port", listener.getsockname()[1], flush=True)
    client = tls.wrap_socket(listener.accept()[0], server_side=True)
    client.recv(4096)
    print("asked", flush=True)
    listener.accept()
    """

  @Test("A response may take as long as timeout= allows")
  func longTimeout() async throws {
    let transport = ScriptedTransport(.text(200, "10.0.0.1"))
    let session = DiscoverySession(registry: BuiltinProviders.registry, context: .test(transport: transport))
    let report = await session.lookUp(try JoinEntry.parse("provider=http url=http://list.test/ timeout=10m")) { _ in }
    #expect(report.error == nil)
    #expect(try #require(transport.requests.first).timeout >= .seconds(600))
  }

  @Test(
    "The deadline of a lookup names the step and the host, and nothing waits for the server afterwards", .alone,
    .needs("openssl", "python3"))
  func hanging() async throws {
    try await withTestAuthority { authority in
      let arguments = ["-c", Self.hangingServer, authority.path("server.pem"), authority.path("server.key")]
      try await withProcess("python3", arguments) { server in
        let host = "127.0.0.1:\(try await server.waitForLine(containing: "port ").dropFirst(5))"
        let entry = try JoinEntry.parse("provider=http url=https://\(host)/ timeout=90s")
        let clock = ManualClock()
        let deadline = try await CurlTransport.with(environment: ["SSL_CERT_FILE": authority.path("ca.pem")]) {
          transport in
          let session = DiscoverySession(
            registry: BuiltinProviders.registry, context: .test(clock: clock, transport: transport))
          async let report = session.lookUp(entry) { _ in }
          try await server.waitForLine(containing: "asked")
          // Once a later request has ended, the thread of libcurl has also recorded the step of the first one.
          var later = CloudRequest(url: "http://localhost/")
          later.socketPath = authority.path("missing")
          _ = try? await transport.send(later)
          try await clock.advanceToNextDeadline()
          let deadline = ContinuousClock.now
          #expect(await report.error?.message == "no answer within 1m30s, while waiting for the response of \(host)")
          return deadline
        }
        // Clients that close TLS in order usually wait 5 s for the server.
        #expect(.now - deadline < .seconds(4))
      }
    }
  }

  @Test("The renewal of a valid token leaves time to use that token")
  func renewal() async throws {
    let transport = ScriptedTransport { _ in .text(200, "token") }
    var context = DiscoveryContext.test(transport: transport)
    context.timeLimit = .seconds(60)
    let client = CloudClient(context, provider: "test")
    let token = ExpiringValue<String>(provider: "test")
    let start = Date(timeIntervalSince1970: 0)
    for seconds in [0.0, 590, 601] {
      _ = try await token.value(now: start + seconds, margin: .seconds(60)) { () throws(DiscoveryError) in
        (try await client.text { CloudRequest(url: "http://login.test/", timeout: .seconds(100)) }, start + 600)
      }
    }
    #expect(transport.requests.map(\.timeout) == [.seconds(100), .seconds(15), .seconds(100)])
  }
}
