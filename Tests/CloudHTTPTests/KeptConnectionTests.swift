import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import CloudHTTP

@Suite("Kept connections that the server closes", .realTime)
struct KeptConnectionTests {
  /// Runs `body` with a client that has no retries. `answer` gets the number of a request; the first is 1.
  private func withClient(
    answering answer: @escaping @Sendable (Int) async -> FakeResponse,
    _ body: (CloudClient, FakeHTTPServer) async throws -> Void
  ) async throws {
    let count = AwaitableValue(0)
    try await withFakeHTTPServer { _ in
      let number: Int = count.change {
        $0 += 1
        return $0
      }
      return await answer(number)
    } _: { server in
      try await CurlTransport.with(environment: [:]) { transport in
        try await body(CloudClient(.test(transport: transport), provider: "test", retries: .none), server)
      }
    }
  }

  @Test(
    "A long list needs no retry if the server closes each connection at its second request", arguments: ["GET", "POST"])
  func longList(method: String) async throws {
    // Each page but the first is requested on the kept connection, and then on a new one.
    try await withClient(answering: { $0 % 2 == 0 ? .close : .text(200, "page") }) { client, server in
      for _ in 1...30 { _ = try await client.text { CloudRequest(method: method, url: server.url("/")) } }
      #expect(server.requests.count == 59)
    }
  }

  @Test("Only a request on a kept connection is repeated, and only once", arguments: [(0, 1), (1, 3)])
  func once(answered: Int, requestCount: Int) async throws {
    try await withClient(answering: { $0 <= answered ? .text() : .close }) { client, server in
      let request = CloudRequest(url: server.url("/"))
      for _ in 0..<answered { _ = try await client.text { request } }
      await #expect(throws: DiscoveryError.self) { try await client.text { request } }
      #expect(server.requests.count == requestCount)
    }
  }

  @Test("The request gets a new connection if the server closes all that are kept")
  func severalConnections() async throws {
    let hasSecondRequest = AwaitableValue(false)
    try await withClient { number in
      if number == 2 { hasSecondRequest.change { $0 = true } }
      try? await hasSecondRequest.waitUntil { $0 }
      return number == 3 || number == 4 ? .close : .text()
    } _: { client, server in
      let request = CloudRequest(url: server.url("/"))
      async let first = client.text { request }
      _ = try await (client.text { request }, first)
      _ = try await client.text { request }
      #expect(server.connectionCount == 3)
    }
  }

  @Test("A response that breaks off is not repeated")
  func brokenResponse() async throws {
    try await withClient(answering: { $0 == 2 ? .truncated(declared: 9, body: [1]) : .text() }) { client, server in
      let request = CloudRequest(url: server.url("/"))
      _ = try await client.text { request }
      await #expect(throws: DiscoveryError.self) { try await client.text { request } }
    }
  }

  @Test(
    "A login gets a new connection and is sent once, unlike a GET request with a password",
    arguments: [("POST", 2), ("GET", 3)])
  func login(method: String, requestCount: Int) async throws {
    try await withClient(answering: { $0 == 2 ? .close : .text() }) { client, server in
      _ = try await client.text { CloudRequest(url: server.url("/")) }
      let login = try CloudRequest(method: method, url: server.url("/"))
        .authorized(by: .basic(user: "ann", password: Secret("pw")), provider: "test")
      _ = try? await client.text { login }
      #expect(server.requests.count == requestCount)
      #expect(server.connectionCount == 2)
    }
  }
}
