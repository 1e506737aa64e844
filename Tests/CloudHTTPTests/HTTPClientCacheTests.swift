import AsyncHTTPClient
import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@testable import CloudHTTP

@Suite("The HTTP clients of a transport", .realTime)
struct HTTPClientCacheTests {
  @Test("A client is released after others have replaced it, but not while it is in use")
  func release() async throws {
    let cache = HTTPClientCache()
    func client(key: Int) async throws -> SharedHTTPClient? {
      var request = CloudRequest(url: "https://a.example/")
      request.tls.privateKeyPEM = "key \(key)"
      let settings = try ClientSettings(request, url: try #require(URLParts(request.url)), rules: ProxyRules([:]))
      return await cache.client(for: settings) { HTTPClient.Configuration() }
    }
    weak let replaced = try await client(key: -1)
    weak let used = try await client(key: 0)
    #expect(replaced != nil)
    for key in 1...HTTPClientCache.limit {
      _ = try await client(key: key)
      #expect(try await client(key: 0) === used)
    }
    #expect(replaced == nil && used != nil)
    await cache.shutdown()
    #expect(try await client(key: 0) == nil)
  }

  @Test("A response can be read after its client was replaced, and then its connection is closed")
  func openResponse() async throws {
    try await withFakeHTTPServer(answering: { $0.path == "/long" ? .chunked(byteCount: 4 << 20) : .text() }) { server in
      try await AsyncHTTPTransport.with(environment: [:]) { transport in
        do {
          let response = try await transport.send(CloudRequest(url: server.url("/long"), timeout: .seconds(120)))
          for number in 1...HTTPClientCache.limit {
            // Each timeout needs a client of its own.
            let request = CloudRequest(url: server.url("/"), connectTimeout: .seconds(60 + number))
            _ = try await transport.send(request).body.collect(limit: 1)
          }
          #expect(try await response.body.collect(limit: .max).count == 4 << 20)
        }
        try await server.waitForDisconnection(except: HTTPClientCache.limit)
      }
    }
  }
}
