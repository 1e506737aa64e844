import JoinTestKit
import LocalSystem
import Logging
import PeerDiscovery
import Testing

@Suite("Finding peers with the library", .realTime, .timeLimit(.minutes(60)))
struct DiscoveryTests {
  private let log = LogCapture()

  private var discovery: Discovery {
    Discovery(providers: [ExampleCloud.self], environment: ["EXAMPLE_TOKEN": "canary-0123456789"], logger: log.logger)
  }

  private static func page(_ addresses: String..., of pages: Int = 1) -> FakeResponse {
    let machines = addresses.map { #"{"name":"web","state":"running","addresses":["\#($0)"]}"# }
    return .text(200, #"{"machines":[\#(machines.joined(separator: ","))],"pages":\#(pages)}"#)
  }

  @Test(
    "Seeds are in the order of the entries, and each endpoint occurs once",
    arguments: [
      ["10.0.0.6:1", "10.0.0.5", "10.0.0.6:1", "[fd00::5]:2"], ["10.0.0.6:1, 10.0.0.5,,[fd00::5]:2", ""],
      [#"["10.0.0.6:1", "10.0.0.5", "[fd00::5]:2"]"#], ["10.0.0.6:1", #"{{ "10.0.0.5" }}"#, "[fd00::5]:2"],
    ])
  func order(entries: [String]) async throws {
    let seeds = try await discovery.seeds(of: entries)
    #expect(seeds.map { "\($0.endpoint)" } == ["10.0.0.6:1", "10.0.0.5", "[fd00::5]:2"])
    #expect(log.texts(.warning) == [])
  }

  @Test(
    "If another entry gives a seed, a failure is only logged, without secrets",
    arguments: [
      ("provider=digitalocean api_token=canary-token regon=ams3", "regon"), ("provider=nosuchcloud", "nosuchcloud"),
      ("10.0.0.300", "10.0.0.300"), ("provider=file file=/missing/peers", "does not exist"),
    ])
  func partialFailure(entry: String, cause: String) async throws {
    #expect(try await discovery.seeds(of: entry, "10.0.0.5:8946").map { "\($0.endpoint)" } == ["10.0.0.5:8946"])
    let warnings = log.texts(.warning)
    #expect(warnings.count == 1)
    #expect(warnings.allSatisfy { $0.hasPrefix("lookup failed") && $0.contains(cause) }, "\(warnings)")
    #expect(!log.text.contains("canary"))
  }

  @Test("If no entry gives a seed, the error contains the result of each entry, without secrets")
  func noSeeds() async throws {
    try await withFakeHTTPServer { request in
      request.target.contains("region=empty") ? Self.page() : .text(401, "bad token canary-0123456789")
    } _: { server in
      let query = "provider=example endpoint=\(server.url())"
      let error = try await #require(throws: NoSeedsError.self) {
        try await discovery.seeds(of: query, "\(query) region=empty", "10.0.0.300")
      }
      #expect(error.results.map(\.error?.code) == [.denied, nil, .configuration])
      #expect(error.description.contains("check that token is valid"))
      #expect(error.description.contains("no machine matched"))
      #expect(!"\(error) \(log.text)".contains("canary"))
    }
  }

  @Test("An address that has become a part of a tag causes a warning")
  func hostInValue() async throws {
    try await withFakeHTTPServer { _ in
      Self.page()
    } _: { server in
      let query = "provider=example endpoint=\(server.url()) tag.role=web,10.0.0.5"
      let warning = "'10.0.0.5' after the comma is a part of tag.role"
      #expect(await discovery.lookUp([query]).flatMap(\.warnings).map { $0.hasPrefix(warning) } == [true])
      try await discovery.validate([query])
      #expect(log.texts(.warning).map { $0.hasPrefix(warning) } == [true])
    }
  }

  @Test("Without entries, the error says so", arguments: [[], [""], [" , "]])
  func noEntries(entries: [String]) async throws {
    let error = await #expect(throws: NoSeedsError.self) { try await discovery.seeds(of: entries) }
    #expect(error?.description.contains("there are no entries") == true)
  }

  @Test("The result of a lookup that fails on its second page has the error and the seeds of the first page")
  func failedPage() async throws {
    try await withFakeHTTPServer { request in
      request.target.hasSuffix("page=1") ? Self.page("10.0.0.7", of: 2) : .text(403)
    } _: { server in
      let result = try #require(await discovery.lookUp(["provider=example port=80 endpoint=\(server.url())"]).first)
      #expect(result.seeds.map { "\($0.endpoint)" } == ["10.0.0.7:80"])
      #expect(result.error?.code == .denied)
    }
  }

  @Test("If no machine of a page can be decoded, a warning names the key")
  func invalidMachines() async throws {
    try await withFakeHTTPServer { _ in
      .text(200, #"{"machines":[{"name":7,"state":"running"}],"pages":1}"#)
    } _: { server in
      let warnings = await discovery.lookUp(["provider=example endpoint=\(server.url())"]).flatMap(\.warnings)
      #expect(warnings.count == 1)
      #expect(warnings.first?.contains("'name' in the response is not a string") == true)
    }
  }

  @Test("An entry that does not answer ends at the timeout")
  func timeout() async throws {
    try await withFakeHTTPServer(answering: { _ in .silence }) { server in
      let results = await discovery.lookUp(["provider=example endpoint=\(server.url())"], timeout: .milliseconds(1))
      #expect(results.first?.error?.message.hasPrefix("no answer within 1ms") == true)
    }
  }

  @Test("A cancelled lookup throws instead of returning a part of the seeds")
  func cancellation() async throws {
    try await withFakeHTTPServer(answering: { _ in .silence }) { server in
      let task = Task { try await discovery.seeds(of: "10.0.0.5", "provider=example endpoint=\(server.url())") }
      _ = try await server.waitForRequests(count: 1)
      task.cancel()
      await #expect(throws: CancellationError.self) { try await task.value }
    }
  }

  @Test("An own provider replaces a built-in one with the same name")
  func replacedProvider() async throws {
    enum OwnConsul: DiscoveryProvider {
      static let declaration = ProviderDeclaration(
        name: "consul", title: "Consul", summary: "Finds one seed.", options: [], example: "provider=consul")

      static func discover(
        _ options: ResolvedOptions, in context: DiscoveryContext,
        report: (SeedPage) async throws(DiscoveryError) -> Void
      ) async throws(DiscoveryError) {
        try await report(SeedPage(seeds: IPAddress.all(in: ["10.0.0.9"]).map { Seed($0) }, warnings: ["old API"]))
      }
    }
    let seeds = try await Discovery(providers: [OwnConsul.self], logger: log.logger).seeds(of: "provider=consul")
    #expect(seeds.map { "\($0.endpoint)" } == ["10.0.0.9"])
    #expect(log.texts(.warning) == ["old API entry=provider=consul"])
  }

  @Test("Printing the values that contain credentials does not show them")
  func printing() {
    var tls = TLSOptions()
    tls.privateKeyPEM = "canary"
    let request = CloudRequest(url: "https://cloud.example/?key=canary", headers: [("X-Key", "canary")], tls: tls)
    let context = DiscoveryContext.test(environment: ["TOKEN": "canary"])
    for value in [discovery, context, request, tls] as [Any] {
      var output = "\(value) \(String(reflecting: value))"
      dump(value, to: &output)
      #expect(!output.contains("canary"), "\(type(of: value))")
    }
  }

  static let mistakes: [(String, EntryError.Code)] = [
    ("10.0.0.300", .malformed), ("provider=awz", .unknownProvider), ("provider=aws tag_kye=a", .unknownKey),
    ("provider=example addr_type=v5", .badValue), ("provider=example token=@env:MISSING", .badReference),
    ("provider=example token=@file:/missing/token", .badReference), ("{{ GetPrivateIp }}", .badTemplate),
  ]

  @Test("Validation and a new node throw for an invalid entry", arguments: mistakes)
  func validation(entry: String, code: EntryError.Code) async throws {
    let entries = ["10.0.0.5", "missing.invalid", "provider=example", entry]
    let error = await #expect(throws: EntryError.self) { try await discovery.validate(entries) }
    #expect(error?.code == code)
    let driver = ScriptedMembership(localMember: Member(name: "me", address: .loopbackV4, port: 1))
    let nodeError = await #expect(throws: EntryError.self) {
      try await ClusterNode(joining: entries, driver: driver, discovery: discovery)
    }
    #expect(nodeError == error)
  }
}
