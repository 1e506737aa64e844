import CloudHTTP
import FoundationEssentials
import JoinDiscovery
import JoinTestKit
import Testing

@Suite("The metadata service of an instance")
struct InstanceMetadataClientTests {
  private static let timeoutError = HTTPTransportError(.timedOut, "192.0.2.1:80 did not answer within 2s")

  /// A client for a metadata service at 192.0.2.1, whose responses come from `transport`.
  private func client(
    _ transport: ScriptedTransport, tokenRequiredBy variable: String? = nil,
    wallClock: ManualWallClock = ManualWallClock()
  ) -> InstanceMetadataClient {
    InstanceMetadataClient(
      InstanceMetadataClient.Service(
        name: "the metadata service", url: "http://192.0.2.1/", tokenHeader: "X-Token",
        tokenRequiredBy: variable, unreachableRemedy: "move into the cloud",
        tokenTimeoutRemedy: "raise the hop limit"),
      provider: "test", in: .test(clock: ImmediateClock(), transport: transport, wallClock: wallClock))
  }

  @Test("All requests share a token until a minute before it expires")
  func token() async throws {
    let transport = ScriptedTransport { $0.method == "PUT" ? .text(200, "t-1\n") : .text(200, " text \n") }
    let wallClock = ManualWallClock()
    let client = client(transport, wallClock: wallClock)
    #expect(try await client.text(at: "latest/a") == "text")
    // The token is valid for 21600 s.
    wallClock.advance(by: .seconds(21600 - 60))
    #expect(try await client.text(at: "latest/b") == "text")
    #expect(transport.requests.map(\.method) == ["PUT", "GET", "GET"])
    #expect(transport.requests.map(\.url).dropFirst() == ["http://192.0.2.1/latest/a", "http://192.0.2.1/latest/b"])
    #expect(transport.requests[0].url == "http://192.0.2.1/latest/api/token")
    #expect(transport.requests[0].header("X-Token-ttl-seconds") == "21600")
    #expect(transport.requests[1].header("X-Token") == "t-1")
    #expect(transport.requests.allSatisfy { $0.bypassesProxy })
    #expect(transport.requests.map(\.timeout) == [.seconds(2), .seconds(15), .seconds(15)])
    wallClock.advance(by: .seconds(1))
    _ = try await client.text(at: "latest/a")
    #expect(transport.requests.suffix(2).map(\.method) == ["PUT", "GET"])
  }

  @Test("A refused token is replaced once")
  func refusedToken() async throws {
    let transport = ScriptedTransport(
      .text(200, "t-1"), .text(401), .text(200, "t-2"), .text(200, "text"))
    #expect(try await client(transport).text(at: "a") == "text")
    #expect(transport.requests.map { $0.header("X-Token") } == [nil, "t-1", nil, "t-2"])

    let refusingTransport = ScriptedTransport { $0.method == "PUT" ? .text(200, "t") : .text(401) }
    let error = await #expect(throws: DiscoveryError.self) { _ = try await client(refusingTransport).text(at: "a") }
    #expect(error?.code == .denied)
    #expect(refusingTransport.requests.map(\.method) == ["PUT", "GET", "PUT", "GET"])
  }

  @Test("For a path that does not exist, the text is nil")
  func missingPath() async throws {
    let transport = ScriptedTransport { $0.method == "PUT" ? .text(200, "t") : .text(404) }
    #expect(try await client(transport).text(at: "a") == nil)
  }

  @Test(
    "If a service does not support tokens, requests have none, or fail if an environment variable requires one",
    arguments: [403, 404, 405])
  func serviceWithoutTokens(status: Int) async throws {
    let transport = ScriptedTransport { $0.method == "PUT" ? .text(status) : .text(200, "text") }
    #expect(try await client(transport).text(at: "a") == "text")
    let error = await #expect(throws: DiscoveryError.self) {
      _ = try await client(transport, tokenRequiredBy: "ONLY_TOKENS").text(at: "a")
    }
    #expect(error?.message.hasSuffix("returned none") == true)
    #expect(error?.remedy == "turn it on, or unset ONLY_TOKENS")
  }

  @Test("A service that forbids all requests may be turned off")
  func turnedOff() async {
    let transport = ScriptedTransport { _ in .text(403) }
    let error = await #expect(throws: DiscoveryError.self) { _ = try await client(transport).text(at: "a") }
    #expect(error?.code == .denied)
    #expect(error?.remedy.hasPrefix("check that the metadata service is turned on") == true)
  }

  @Test(
    "If the service requires a token but the request for one times out, the error suggests a higher hop limit",
    arguments: [401, 403])
  func tokenTimeout(status: Int) async throws {
    let transport = ScriptedTransport { (request) throws(HTTPTransportError) in
      if request.method == "PUT" { throw Self.timeoutError }
      return .text(status)
    }
    let error = await #expect(throws: DiscoveryError.self) { _ = try await client(transport).text(at: "a") }
    #expect(error?.remedy == "raise the hop limit")
    #expect(transport.requests.count == 2)
  }

  @Test("Outside the cloud, the client gives up after two requests")
  func unreachable() async throws {
    let transport = ScriptedTransport { _ throws(HTTPTransportError) in throw Self.timeoutError }
    let error = await #expect(throws: DiscoveryError.self) { _ = try await client(transport).text(at: "a") }
    #expect(error?.code == .unreachable)
    #expect(error?.message.hasPrefix("the metadata service does not answer (") == true)
    #expect(error?.remedy == "move into the cloud")
    #expect(transport.requests.count == 2)
  }

  @Test("If a request gets status 503 and its retry times out, the request counts as unanswered")
  func timeoutAfterResponse() async throws {
    // The first request with this method gets status 503, and further ones get no response.
    let transport = { (method: String) in
      let requestCount = AwaitableValue(0)
      return ScriptedTransport { (request) throws(HTTPTransportError) in
        guard request.method == method else { return .text(200, "text") }
        requestCount.change { $0 += 1 }
        if requestCount.current == 1 { return .text(503) }
        throw Self.timeoutError
      }
    }
    // If the client gets no token, it tries the next request without one.
    #expect(try await client(transport("PUT")).text(at: "a") == "text")
    let error = await #expect(throws: DiscoveryError.self) { _ = try await client(transport("GET")).text(at: "a") }
    #expect(error?.code == .unreachable)
    #expect(error?.remedy == "move into the cloud")
  }

  @Test(
    "The role is the first line of the list; an empty list has none",
    arguments: [("dkron-role\nother", "dkron-role"), ("a_b.c+d=e,f@g", "a_b.c+d=e,f@g"), ("", nil)])
  func role(list: String, role: String?) async throws {
    let transport = ScriptedTransport { $0.method == "PUT" ? .text(200, "token") : .text(200, list) }
    #expect(try await client(transport).role(at: "roles/") == role)
  }

  @Test(
    "An invalid role name is an error",
    arguments: ["<html>", "../keys", "..", ".", String(repeating: "r", count: 65)])
  func invalidRole(name: String) async throws {
    let transport = ScriptedTransport { $0.method == "PUT" ? .text(200, "token") : .text(200, name) }
    let error = await #expect(throws: DiscoveryError.self) { _ = try await client(transport).role(at: "roles/") }
    #expect(error?.code == .badResponse)
  }

  @Test("An empty or invalid token is an error", arguments: ["\n", "<html>Log in.</html>", "two\nlines"])
  func invalidToken(token: String) async throws {
    let transport = ScriptedTransport { $0.method == "PUT" ? .text(200, token) : .text(200, "text") }
    let error = await #expect(throws: DiscoveryError.self) { _ = try await client(transport).text(at: "a") }
    #expect(error?.code == .badResponse)
  }
}
