import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

/// Tests plain lists, hosts files, and what all formats share.
@Suite struct HostListTests {
  @Test(
    "A plain list is one line, one host on each line, or only addresses",
    arguments: [
      ("@1 @2:8946\n\n[2001:db8::1]:8946,fe80::1%eth0\r\n", "@1 @2:8946 [2001:db8::1]:8946 fe80::1%eth0"),
      ("# servers\n@1 # first, ip\ndb.example", "@1 db.example"), ("[2001:db8::1]:8946", "[2001:db8::1]:8946"),
      (#""@1" "2001:db8::1""#, "@1 2001:db8::1"), ("@1/24 @2/32", "@1 @2"), ("@1;@2", "@1 @2"), ("@1 one", "@1 one"),
      ("server,agent", "server agent"), ("servers\nagents,\n", "servers agents"), ("\u{FEFF}@1 \r@2", "@1 @2"),
      ("@1\t@2\tNone\n@3\n", "@1 @2 @3"), ("@1\nnull\n0.0.0.0\n", "@1"), ("# no hosts yet\n", ""),
      ("// servers\n@1 // old one\n/* not\nthis */ @2\n; nor this", "@1 @2"),
      ("# the ip of each\n@1,@2\n@3", "@1 @2 @3"),
      ("; from /a /*.conf\n@1\n; and /b/*/c\n@2", "@1 @2"), ("@1\n=====\n@2", "@1 @2"),
      ("@1\ndb.example # no fixed IP\nweb2  # IP\n@2", "@1 @2 db.example web2"),
    ])
  func plainList(text: String, hosts: String) async {
    await ListResult(text).expect(hosts)
  }

  @Test(
    "A hosts file has one address on each line, and its lines for the machine itself are left out",
    arguments: [
      "127.0.0.1 localhost\n127.0.1.1 me\n@1 one.example one\n@2\ttwo\nfe00::0 ip6-localnet\nff02::1 ipv6-allnodes",
      "one @1\ntwo @2", "@1 ip6-a\n@2", "# IP\thostname\n@1\ta\n@2\tb\n@3\tLocalHost4",
      "@1 localhost5\n@2 a.localhost\n@3 b localhost6.localdomain6\n255.255.255.255 broadcasthost",
    ])
  func hostsFile(text: String) async {
    await ListResult(text).expect("@1 @2")
  }

  @Test("A single line is a hosts file only if its words stand in columns", arguments: ["@1\tone", "@1  one"])
  func singleLine(text: String) async {
    await ListResult(text).expect("@1")
  }

  @Test(
    "A line that does not fit is an error, but the valid hosts are found",
    arguments: [
      ("@1\n@300 @2", "@1 @2", "line 2: '10.0.0.300' is not a valid IP address"),
      ("web1,@300,@2", "@2 web1", "line 1: '10.0.0.300' is not"),
      ("My servers\n@1\n@2", "@1 @2", "line 1: expected one"),
      ("Public IP\n@1", "@1", "line 1: expected one host"),
      ("web1\nweb2 (old)\nweb3", "web1 web3", "line 2: expected one host"),
      ("@1 8946\n@2", "@2", "line 1: expected one"),
      ("@1 @2\nweb3", "@1 @2", "line 2: expected only addresses"),
      ("@1 a\n@300 b\n@3 c", "@1 @3", "line 2: '10.0.0.300'"),
      ("pve1\n  web1 @1\n  web2 @2", "@1 @2", "line 1: expected an address with its names"),
      ("@1 a\n@2 @9", "@1", "line 2: expected an address"), ("@1 255.255.255.0", "@1", "is a netmask"),
      ("@1 # a\r\n\r@2\u{A0}@3", "@1", "line 3: '10.0.0.2\\u{00A0}10.0.0.3' is not a valid"),
      (
        "@1 a\n@2\u{A0}b", "@1", "line 2: expected an address with its names, as in a hosts file, but the line contains"
      ),
      ("@1\n\u{A0}\n", "@1", "the special space U+00A0"), ("@1\n“@2”", "@1", "the typographic quote “"),
      ("@1\nweb\u{1B}1", "@1", "the invisible character U+001B"), ("@1\nhttp://web1", "@1", "line 2: "),
    ])
  func mistake(text: String, hosts: String, problem: String) async {
    await ListResult(text).expect(hosts, problem: problem)
  }

  @Test(
    "A text that fits no format has no hosts",
    arguments: [
      (" \n", "/hosts: it is empty"), ("<html>Log in</html>", "it is a web page or XML"),
      ("PK\u{3}\u{4}\0", "it has a NUL byte; save it as CSV"), ("one two\nthree four", "line 1: expected one host"),
      ("curl: (7) Failed to connect to @9 port 80", "line 1: "), ("no ip found!", "line 1: 'found!' is not"),
      ("@0/24", "line 1: '10.0.0.0/24' is a network"), ("Host a\n  HostName @5", "Host may be the hypervisor"),
      ("a @1 @11\nb @2 @12", "line 1: expected one host"), ("null\n", "it has no address"),
      (";@1\n;@2", "no column has a title"), ("[db.example]\n", "this group is empty, or a list lacks quotes"),
    ])
  func noFormat(text: String, problem: String) async {
    await ListResult(text).expect("", problem: problem)
  }

  @Test(
    "Each line break counts once, also after a line without hosts",
    arguments: [
      ("\n\n", 3), ("\r\n\r\n", 3), ("\n\r", 3), ("\r\r\n\n", 4), ("\r \n", 3), (" # é😀\r\n\t; a\n-= +|\"\n", 4),
      (" /**/\n/*/ a\n*/", 3),
    ])
  func lineNumber(gap: String, line: Int) async {
    await ListResult("@1\(gap)a!").expect("@1", problem: "/hosts, line \(line): 'a!' is not a valid host name")
  }

  @Test(
    "A long list has all its hosts in their order",
    arguments: [
      ("", "$\n\n# a\n", "", ""), ("", "$,", "", ""), ("", "$ w%.example w%\n", "", ""),
      ("NAME  IP\n", "w%   $\n", "", ""), ("name,ip\n", "\"a, %\",$\n", "", ""),
      ("[", #"{"IP":"$","up":true},"#, "]", ""), ("", "- [~,~,~,~,~,~,~,~,~,$]\n", "", ""),
      ("[web]\n", "w% ansible_user=ops ansible_host=$\n", "", "path=web"),
      ("[top:children]\n", "g%\n[g%]\n$\n[g%:vars]\na=b\n[g%:children]\n", "top", "path=top"),
      ("top:\n  children:\n", "    g%: {hosts: {w%: {ansible_host: $}}}\n", "", "path=top"),
    ])
  func longList(head: String, row: String, tail: String, options: String) async {
    let addresses = (0..<LongTests.size(1000, long: 12_000)).map { "10.1.\($0 / 250).\($0 % 250 + 1)" }
    let rows = addresses.enumerated().flatMap { index, address in
      row.flatMap { $0 == "$" ? address : $0 == "%" ? String(index) : String($0) }
    }
    let result = await ListResult(head + String(rows) + tail, options)
    let isComplete = result.pages.addresses == addresses
    #expect(isComplete && result.error == nil, "\(result.pages.addresses.count) hosts: \(result.problem)")
  }

  @Test(
    "A list with too many hosts is an error, even if they have no address", .slow,
    arguments: [("", "null,", "null"), ("[", "null,", #""a"]"#), ("[a]\nw[0:99999]-[0:99999]", "", "")])
  func tooLong(head: String, row: String, tail: String) async {
    let result = await ListResult(head + String(repeating: row, count: 250_000) + tail)
    #expect(result.error?.message == "/hosts: it has more than 250000 hosts")
  }

  @Test("A long list is reported in pages, so that a lookup can end before the rest is read")
  func pages() async {
    #expect(await ListResult(String(repeating: "@1\n", count: 20_001)).pages.map(\.rowCount) == [10_000, 10_000, 1])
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
