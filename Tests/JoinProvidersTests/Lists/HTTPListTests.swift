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
    "Only the status 200 without a link to a next page is a whole list",
    arguments: [
      (200, [], true), (200, [#"</1>; rel="prev", </next>; rel="last""#], true), (206, [], false), (202, [], false),
      (200, [#"</1>; rel="first""#, #"</2>; rel="next""#], false), (200, ["</2>; REL=Next"], false),
      (200, [#"</2>; rel="last next""#], false),
    ] as [(Int, [String], Bool)])
  func wholeList(status: Int, links: [String], isWhole: Bool) async throws {
    let headers = links.map { (name: "link", value: $0) }
    let transport = ScriptedTransport(.text(status, headers: headers, #"["10.0.0.1"]"#))
    let report = try await ProviderLookup().report("provider=http url=https://a.example", transport)
    #expect(report.found == 1 && report.error == nil)
    #expect(report.isIncomplete == !isWhole && report.warnings.isEmpty == isWhole)
  }
}
