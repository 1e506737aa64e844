import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

/// Tests the formats that the providers `exec`, `file` and `http` share.
@Suite struct HostListTests {
  private func lookUp(
    _ content: String?, path: String? = nil, name: String = "/hosts"
  ) async -> (found: [String], skipped: [String: Int], error: DiscoveryError?) {
    let lookup = ProviderLookup(files: InMemoryFiles(content.map { [name: $0] } ?? [:]))
    var pages: [SeedPage] = []
    var failure: DiscoveryError?
    do throws(DiscoveryError) {
      let query = try lookup.resolve("provider=file file=\(name)\(path.map { " path=\($0)" } ?? "")")
      try await query.provider.discover(query.options, in: lookup.context(ScriptedTransport())) { pages.append($0) }
    } catch {
      failure = error
    }
    return (pages.addresses + pages.flatMap(\.hosts).map(\.description), pages.skipped, failure)
  }

  @Test(
    "A list is plain text or JSON",
    arguments: [
      (
        "10.0.0.1 10.0.0.2:8946\n\n[2001:db8::1]:8946,fe80::1%eth0\r\n",
        "10.0.0.1 10.0.0.2:8946 [2001:db8::1]:8946 fe80::1%eth0"
      ),
      ("# servers\n10.0.0.1 # first\ndb.example", "10.0.0.1 db.example"),
      ("[2001:db8::1]:8946", "[2001:db8::1]:8946"),
      (#""10.0.0.1" "2001:db8::1""#, "10.0.0.1 2001:db8::1"),
      (#" ["10.0.0.1", "db.example:8946"]"#, "10.0.0.1 db.example:8946"),
      (
        #"[{"host":"10.0.0.1","port":8946},{"address":"10.0.0.2","port":"7946","name":"b"}]"#,
        "10.0.0.1:8946 10.0.0.2:7946"
      ),
      (
        #"[{"targets":["10.0.0.1:9100","10.0.0.2:9100"],"labels":{"job":"a"}},{"targets":[]}]"#,
        "10.0.0.1:9100 10.0.0.2:9100"
      ),
      ("[]", ""), ("# no hosts yet\n", ""),
    ])
  func formats(content: String, expected: String) async {
    let result = await lookUp(content)
    #expect(result.found.joined(separator: " ") == expected)
    #expect(result.error == nil)
  }

  @Test("A file whose name ends in .yml or .yaml is YAML", arguments: ["/targets.yml", "/targets.yaml"])
  func yaml(name: String) async {
    let result = await lookUp("- targets: ['10.0.0.1:9100']\n  labels: {job: dkron}\n", name: name)
    #expect(result.found == ["10.0.0.1:9100"])
    #expect(result.error == nil)
  }

  @Test(
    "A path leads to the hosts, through lists and with * for any key",
    arguments: [
      ("data.nodes.address", #"{"data":{"nodes":[{"address":"10.0.0.1"},{"address":"10.0.0.2"}]}}"#),
      ("nodes", #"{"nodes":[{"host":"10.0.0.1"},"10.0.0.2"]}"#),
      ("items.*.ip", #"{"items":{"b":{"ip":["10.0.0.2"]},"a":{"ip":"10.0.0.1"}}}"#),
      ("items.*.ip", #"{"items":[{"ip":"10.0.0.1"},{"ip":"10.0.0.2"}]}"#),
      ("Address", #"[{"Address":"10.0.0.1"},{"Address":"10.0.0.2"}]"#),
    ])
  func path(path: String, content: String) async {
    let result = await lookUp(content, path: path)
    #expect(result.found == ["10.0.0.1", "10.0.0.2"])
    #expect(result.error == nil)
  }

  @Test("Items without an address are skipped, including the word null, which jq prints for a missing value")
  func withoutAddress() async {
    for content in [
      "10.0.0.1\nnull\n", "0.0.0.0 10.0.0.1", #"["10.0.0.1",""]"#, #"[{"name":"a","host":null},{"host":"10.0.0.1"}]"#,
    ] {
      let result = await lookUp(content)
      #expect(result.found == ["10.0.0.1"])
      #expect(result.skipped == ["without an address": 1])
      #expect(result.error == nil)
    }
  }

  @Test(
    "An invalid host is an error with its position, but the valid hosts are found",
    arguments: [
      ("10.0.0.1\n10.0.0.300 10.0.0.2", "/hosts, line 2: '10.0.0.300' is not a valid IP address"),
      ("10.0.0.1 # a\r\n\r10.0.0.300\u{A0}10.0.0.2", "/hosts, line 3: '10.0.0.300' is not a valid IP address"),
      (#"["10.0.0.1",{"host":"a","port":0},"10.0.0.2"]"#, "/hosts, host 2: '0' is not a port from 1 to 65535"),
    ])
  func invalidHost(content: String, message: String) async {
    let result = await lookUp(content)
    #expect(result.found == ["10.0.0.1", "10.0.0.2"])
    #expect(result.skipped == ["with an invalid address": 1])
    #expect(result.error?.message == message)
  }

  @Test(
    "An error explains a list without hosts",
    arguments: [
      (nil, nil, "the option file: /hosts does not exist"), (" \n", nil, "/hosts is empty"),
      ("<html>Log in</html>", nil, "/hosts is a web page or XML"),
      ("[\n\"10.0.0.1\"\n\"10.0.0.2\"]", nil, "/hosts, line 3: invalid YAML"),
      (#"{"nodes":["10.0.0.1"]}"#, nil, "/hosts contains no address"),
      (#"{"nodes":["10.0.0.1"]}"#, "node", "/hosts contains no address"),
      ("[]", "a[0].b", "path=a[0].b is not a list of keys"),
    ] as [(String?, String?, String)])
  func noHosts(content: String?, path: String?, message: String) async throws {
    let result = await lookUp(content, path: path)
    #expect(result.found == [])
    #expect(try #require(result.error).message.hasPrefix(message), "\(result.error?.message ?? "")")
  }

  @Test("A list with too many hosts is an error, even if they are invalid", arguments: [false, true])
  func tooLong(isJSON: Bool) async throws {
    let hosts = String(repeating: "null,", count: 250_000) + "null"
    let message = try #require(await lookUp(isJSON ? "[\(hosts)]" : hosts).error).message
    #expect(message.hasPrefix("/hosts has ") && message.contains("more than 250000"), "\(message)")
  }

  @Test("A long list is reported in pages, so that a lookup can end before the rest is read")
  func pages() async throws {
    let lookup = ProviderLookup(files: InMemoryFiles(["/hosts": String(repeating: "10.0.0.1\n", count: 20_001)]))
    #expect(
      try await lookup.run("provider=file file=/hosts", ScriptedTransport()).map(\.rowCount) == [10_000, 10_000, 1])
  }
}
