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

  private static let inventory = """
    ; the cluster
    localhost ansible_connection=local
    [all]
    one ansible_host=10.0.0.1 ansible_port=2222 note="a b"
    10.0.0.2
    other ansible_host=10.0.0.3
    [servers]
    one
    [agents]
    10.0.0.2 # new
    [dkron:children]
    servers
    agents
    [dkron:vars]
    proxy=a.example
    """
  private static let yamlInventory = """
    all:
      hosts:
        other: {ansible_host: 10.0.0.3}
      children:
        dkron:
          hosts:
            one: {ansible_host: 10.0.0.1}
            10.0.0.2:
          vars: {proxy: a.example}
    """

  @Test(
    "A list as people and their tools save it has the same hosts as a clean one",
    arguments: [
      "10.0.0.1/24 10.0.0.2/32", "10.0.0.1;10.0.0.2", "\u{FEFF}10.0.0.1\u{A0}\r10.0.0.2",
      "// servers\n10.0.0.1 // old one\n/* not\nthis */ 10.0.0.2\n; nor this",
      "Dkron servers (production)\n=====\n10.0.0.1\nAgents:\n10.0.0.2", "IP address\n10.0.0.1\n10.0.0.2",
      "host\n10.0.0.1\n10.0.0.2", "Name,IP Address,Note\none,10.0.0.1,\"a, b\"\n,,\ntwo,10.0.0.2,",
      "Export of 2026\nsep=;\nName;Host\n;10.0.0.1\ntwo;10.0.0.2", "name\taddress\none\t10.0.0.1\ntwo\t10.0.0.2",
      "NAME  STATUS  INTERNAL-IP  OS\none   Ready   10.0.0.1     Debian 13\ntwo   Ready   10.0.0.2     Debian 13",
      "127.0.0.1 localhost\n127.0.1.1 me\n10.0.0.1 one.example one\n10.0.0.2\ttwo\nfe00::0 ip6-localnet",
      "Cluster hosts\n10.0.0.1 one\n10.0.0.2 two", "10.0.0.1 ansible_user=root\n10.0.0.2", "[dkron]\n10.0.0.[1:2]",
      "// hosts\n[\"10.0.0.1\", # one\n/* \"a\", */ \" 10.0.0.2/16 \"]", "[\u{A0}\"10.0.0.1\",\u{A0}\"10.0.0.2\",]",
      #"[{"ip":"10.0.0.1","note":"cut \ud83d"},"10.0.0.2"]"#,
      #"[{"Host":"10.0.0.1"},{"IP":"10.0.0.2","Port":""}]"#, "['10.0.0.1', '10.0.0.2']", "[10.0.0.1, 10.0.0.2]",
      "[a] ; b\none logs=/a/* p=a#b n='c #d' ansible_host=10.0.0.1\n10.0.0.2 data=/b/*/db # ansible_host=x",
      "; from /a /*.conf\n10.0.0.1\n; and /b/*/c\n10.0.0.2", "one 10.0.0.1\ntwo 10.0.0.2", "10.0.0.1 ip6-a\n10.0.0.2 b",
      "Name,IPv4Address\none,10.0.0.1\ntwo,10.0.0.2",
      "Node name  Private IP  Gateway\na  10.0.0.1  10.0.0.9 (first)\nb  10.0.0.2  x",
      "NAME  SPOT  RESTARTS    IP\na           2 (3h ago)  10.0.0.1\nb     true  0           10.0.0.2\nc     true  0           <none>",
      #"[{"Host":"a","address":"10.0.0.1"},{"address":"10.0.0.2","Targets":["10.0.0.9"]}]"#,
      #"{"_meta":{"hostvars":{"a":{"ansible_host":"10.0.0.1"}}},"web":{"hosts":["a","10.0.0.2"]}}"#,
      "---\n- 10.0.0.1\n- 10.0.0.2\n---\n",
    ])
  func asSaved(content: String) async {
    let result = await lookUp(content)
    #expect(result.found == ["10.0.0.1", "10.0.0.2"])
    #expect(result.error == nil)
  }

  @Test(
    "A port is read in any letter case, after a comment, and from a table",
    arguments: [
      #"[{"Host": "10.0.0.1", /* serf */ "Port": 7946}]"#, "Port,Server\n7946,10.0.0.1",
      "ip,note,gossip_port\n10.0.0.1,rack #3,7946 # a", "[a]\nb:7946 ansible_host=10.0.0.1",
      "host port\n10.0.0.1 7946.0",
    ], ["/hosts", "/hosts.json"])
  func port(content: String, name: String) async {
    #expect(await lookUp(content, name: name).found == ["10.0.0.1:7946"])
  }

  @Test("A path names a group of an inventory", arguments: [inventory, yamlInventory])
  func groups(content: String) async {
    #expect(await lookUp(content).found.sorted() == ["10.0.0.1", "10.0.0.2", "10.0.0.3"])
    #expect(await lookUp(content, path: "dkron").found.sorted() == ["10.0.0.1", "10.0.0.2"])
  }

  @Test(
    "Names are not mistaken for a title or for the names of a hosts file, and a guess causes a warning",
    arguments: [
      ("one two\nthree", "one two three", 0), ("servers\nagents", "servers agents", 0),
      ("server,agent", "server agent", 0),
      ("host, node2", "host node2", 0), ("name,role\nweb1,app", "web1", 0), ("name,address,port", "", 0),
      ("10.0.0.1:1 a\n10.0.0.2:2 b", "10.0.0.1:1 10.0.0.2:2", 0),
      ("one\n10.0.0.1", "10.0.0.1 one", 0), ("10.0.0.1, one\n10.0.0.2", "10.0.0.1 10.0.0.2 one", 0),
      ("[a]\nweb[08:10].example.\ndb-[a:b]", "web08.example. web09.example. web10.example. db-a db-b", 0),
      ("10.0.0.1 one", "10.0.0.1 one", 1), ("10.0.0.1\tone", "10.0.0.1", 0), ("Production\n10.0.0.1", "10.0.0.1", 1),
    ])
  func guesses(content: String, expected: String, warningCount: Int) async throws {
    let lookup = ProviderLookup(files: InMemoryFiles(["/hosts": content]))
    let pages = try await lookup.run("provider=file file=/hosts", ScriptedTransport())
    #expect((pages.addresses + pages.flatMap(\.hosts).map(\.description)).joined(separator: " ") == expected)
    #expect(pages.flatMap(\.warnings).count == warningCount)
  }

  @Test("A YAML list may have more values than a configuration file")
  func longYAML() async {
    let result = await lookUp(String(repeating: "- [~,~,~,~,~,~,~,~,~,10.0.0.1]\n", count: 10_000), name: "/a.yml")
    #expect(result.found.count == 10_000 && result.error == nil)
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
      ("10.0.0.1 8946\n10.0.0.2", "/hosts, line 1: '8946' is not a valid IP address"),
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
      ("[\n\"10.0.0.1\"\n\"10.0.0.2\"]", nil, "/hosts, line 3: missing ','"),
      (#"[{"host": "10.0.0.1", port:7946}]"#, nil, "/hosts, line 1: expected a key in double quotes"),
      ("[{host: 10.0.0.1, /* serf */ port: 7946}]", nil, "/hosts, line 1: YAML does not allow this kind of comment"),
      ("[{host: 10.0.0.1, port:7946}]", nil, "/hosts, line 1: the space after 'port:' is missing"),
      (#"["10.0.0.1" /* open]"#, nil, "/hosts, line 1: the comment has no end"),
      ("```json\n[\"a\"]\n```", nil, "/hosts begins with a code fence"),
      ("a\0\n\0", nil, "/hosts contains a NUL byte"),
      ("[dkron]\n", nil, "/hosts is a group without hosts"), ("[web]\na\n", "db", "/hosts has no group 'db'"),
      ("10.0.0.0/24", nil, "/hosts, line 1: '10.0.0.0/24' is a network, not a host"),
      ("this is no list!", nil, "/hosts, line 1: 'list!' is not a valid host name"),
      ("NAME  STATE  IP\na  10.0.0.1", nil, "/hosts, line 2: the row does not fit"),
      (#"{"a":{"hosts":{"b":"10.0.0.1"}}}"#, nil, "/hosts contains no address"),
      (#"{"a":{"hosts":{"b":{"addr":"10.0.0.1"}}}}"#, nil, "/hosts contains no address"),
      ("[a]\nb" + String(repeating: "[0:9]", count: 5), nil, "/hosts, line 2: "),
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

  @Test("A cancelled lookup reads no further line, and does not pass the lines so far off as the whole list")
  func cancelled() async throws {
    let lookup = ProviderLookup(files: InMemoryFiles(["/hosts": String(repeating: "10.0.0.1\n", count: 20_001)]))
    let query = try lookup.resolve("provider=file file=/hosts")
    let task = Task {
      var pages = 0
      let error = await #expect(throws: DiscoveryError.self) {
        try await query.provider.discover(query.options, in: lookup.context(ScriptedTransport())) { _ in
          pages += 1
          withUnsafeCurrentTask { $0?.cancel() }
        }
      }
      #expect(error?.code == .cancelled)
      #expect(pages == 1)
    }
    await task.value
  }
}
