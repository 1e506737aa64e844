import JoinPrimitives
import Testing

@testable import DkronAgent

@Suite("Who may see the members")
struct AccessCheckTests {
  struct Call: Sendable, CustomTestStringConvertible {
    var caller = "127.0.0.1"
    var local = "127.0.0.1"
    var host: String? = "127.0.0.1:8080"
    var header = "accept"

    var testDescription: String { "\(caller) to \(local), \(host ?? "no host"), \(header)" }

    func rejection() async throws -> String? {
      let check = AccessCheck(
        address: .tcp(host: "::", port: 8080), networks: [try #require(Subnet("10.9.0.0/16"))], ownNames: { ["web-1"] })
      return await check.rejection(caller: IPAddress(caller), local: IPAddress(local), host: host, headers: [header])
    }
  }

  @Test(
    "This machine may under its own names, and an allowed network under any name",
    arguments: [
      Call(), Call(local: "127.0.1.1"), Call(caller: "10.0.0.5", local: "10.0.0.5"), Call(host: nil),
      Call(caller: "::1", local: "::1", host: "[::1]:8080"), Call(host: "LOCALHOST."), Call(host: "a.localhost:80"),
      Call(host: "Web-1:8080"), Call(host: "192.0.2.1"),
      Call(caller: "10.9.0.1", local: "10.0.0.5", host: "any.example", header: "x-forwarded-for"),
    ])
  func allowed(call: Call) async throws {
    #expect(try await call.rejection() == nil)
  }

  @Test(
    "Other machines, requests that a proxy has passed on, and foreign names may not",
    arguments: [
      (Call(caller: "10.0.0.6", local: "10.0.0.5"), "does not contain your address"),
      (Call(caller: "127.0.0.6", local: "10.0.0.5"), "a proxy"), (Call(caller: "127.0.0.6"), "a proxy"),
      (Call(caller: "::6", local: "fd00::5"), "does not contain your address"),
      (Call(header: "x-forwarded-proto"), "a proxy"), (Call(header: "forwarded"), "a proxy"),
      (Call(header: "via"), "a proxy"), (Call(header: "x-real-ip"), "a proxy"),
      (Call(host: "rebound.example:8080"), "not a name"), (Call(host: "localhost.example"), "not a name"),
      (Call(host: "127.0.0.1.example"), "not a name"), (Call(host: "web-1.example"), "not a name"),
    ])
  func rejected(call: Call, reason: String) async throws {
    #expect(try await call.rejection()?.contains(reason) == true)
  }
}
