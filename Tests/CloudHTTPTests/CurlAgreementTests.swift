import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@Suite("The same servers are trusted as by curl", .realTime, .needs("openssl", "curl"))
struct CurlAgreementTests {
  /// Without a proxy, the URL has the address of the server, and `tls_server_name` has the host.
  @Test(
    "The verdict and its reason are the same directly and through proxies",
    arguments: LongTests.sample(TLSSetup.all, step: 8))
  func verdict(_ setup: TLSSetup) async throws {
    try await setup.run { port, trusted in
      try await withTunnelProxy { proxy in
        let url = "https://\(setup.host.contains(":") ? "[\(setup.host)]" : setup.host):\(port)/"
        for proxyURL in [nil, "http://127.0.0.1:\(proxy.port)", "socks5h://127.0.0.1:\(proxy.port)"] {
          var request = CloudRequest(
            url: proxyURL == nil ? "https://127.0.0.1:\(port)/" : url, timeout: .seconds(60),
            connectTimeout: .seconds(60))
          request.proxy = proxyURL.map { ProxyOverride(url: Secret($0), source: "proxy") }
          request.tls.serverName = proxyURL == nil ? setup.host : nil
          request.tls.rootsPEM = String(decoding: try LocalFileSystem().read(trusted, limit: 1 << 20), as: UTF8.self)
          let error = await CurlTransportTests.failure(of: request).map { "\(DiscoveryError($0, in: "test"))" }
          #expect(
            setup.refusal.map { error?.contains($0) == true } ?? (error == nil),
            "\(proxyURL ?? "directly"): \(error ?? "accepted")")

          let route = proxyURL.map { ["--proxy", $0] } ?? ["--connect-to", "::127.0.0.1:"]
          try await withChildProcess("/usr/bin/curl", arguments: ["-q", "-gsS", "--cacert", trusted, url] + route) {
            // 35 is a failed handshake, and 60 a refused certificate.
            let expected: [JoinTestKit.ExitStatus] = setup.refusal == nil ? [.code(0)] : [.code(35), .code(60)]
            let status = try await $0.waitForExit()
            #expect(expected.contains(status), "curl \(route): \($0.errors)")
          }
        }
      }
    }
  }

  @Test(
    "Proxies, logins and client certificates work exactly if they work for curl", .needs("python3"),
    arguments: LongTests.sample(RouteSetup.all, step: 8))
  func route(_ setup: RouteSetup) async throws {
    try await setup.run { request, environment, curl in
      let error = await CurlTransportTests.failure(of: request, environment: environment)
        .map { "\(DiscoveryError($0, in: "test"))" }
      #expect(setup.refusal.map { error?.contains($0) == true } ?? (error == nil), "\(error ?? "accepted")")
      try await withChildProcess("/usr/bin/curl", arguments: curl) { process in
        let isAccepted = try await process.waitForExit() == .code(0)
        #expect(isAccepted == (setup.refusal == nil), "curl: \(process.errors)")
      }
    }
  }

  @Test(
    "An insecure request also accepts old and weak servers",
    arguments: TLSSetup.all.filter {
      $0.refusal != nil && $0.testDescription.contains(/-tls1|SHA-1|1024 bits: the s|MD5/)
    })
  func insecure(_ setup: TLSSetup) async throws {
    try await setup.run { port, _ in
      var request = CloudRequest(url: "https://127.0.0.1:\(port)/", timeout: .seconds(60), connectTimeout: .seconds(60))
      request.tls.isInsecure = true
      #expect(await CurlTransportTests.failure(of: request) == nil)
    }
  }
}
