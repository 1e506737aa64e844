import JoinDiscovery
import JoinTestKit
import Testing

@Suite struct HTTPListTests {
  @Test(
    "Credentials are optional: a token, or a user with a password",
    arguments: [
      ("", nil), ("token=canary", "Bearer canary"), ("user=me password=canary", "Basic bWU6Y2FuYXJ5"),
    ] as [(String, String?)])
  func credentials(options: String, header: String?) async throws {
    let transport = ScriptedTransport(.text(200, "10.0.0.1"))
    let pages = try await ProviderLookup().run("provider=http url=https://a.example/hosts \(options)", transport)
    #expect(pages.addresses == ["10.0.0.1"])
    #expect(transport.requests.map { $0.header("Authorization") } == [header])
  }

  @Test("A list can begin with a byte order mark", arguments: ["10.0.0.1", #"["10.0.0.1"]"#])
  func byteOrderMark(list: String) async throws {
    let transport = ScriptedTransport(.text(200, "\u{FEFF}\(list)"))
    #expect(try await ProviderLookup().run("provider=http url=https://a.example/", transport).addresses == ["10.0.0.1"])
  }

  @Test("Without credentials, or to this machine, http is allowed")
  func plainHTTP() async throws {
    for entry in ["url=http://a.example/", "url=http://localhost:8080/ token=canary"] {
      let transport = ScriptedTransport(.text(200, "10.0.0.1"))
      #expect(try await ProviderLookup().run("provider=http \(entry)", transport).addresses == ["10.0.0.1"])
    }
  }

  @Test(
    "Credentials that would be sent without encryption, or that exclude each other, are an error before any request",
    arguments: [
      "url=http://a.example/ token=canary", "url=http://a.example/ user=me password=canary",
      "url=https://a.example/ token=canary user=me password=canary", "url=https://me:canary@a.example/",
    ])
  func refusedCredentials(options: String) async throws {
    let transport = ScriptedTransport()
    let error = try #require(await ProviderLookup().failure("provider=http \(options)", transport))
    #expect(error.code == .configuration)
    #expect(!"\(error)".contains("canary"))
    #expect(transport.requests.isEmpty)
  }

  @Test(
    "A list with more pages causes a warning",
    arguments: [("null", "", 0), (#""https://a.example/?offset=50""#, "", 1), ("null", #"</2>; rel="next""#, 1)])
  func morePages(next: String, link: String, warningCount: Int) async throws {
    let body = #"{"next":\#(next),"results":[{"address":"10.0.0.1/24"}]}"#
    let pages = try await ProviderLookup().run(
      "provider=http url=https://a.example path=results", ScriptedTransport(.text(200, headers: [("Link", link)], body))
    )
    #expect(pages.addresses == ["10.0.0.1"] && pages.flatMap(\.warnings).count == warningCount)
  }
}
