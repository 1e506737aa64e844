import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

/// Tests the edges of the syntax of host lists, and long lists.
@Suite struct HostListSyntaxTests {
  /// Returns the addresses and then the names, or only the message of an error.
  private func lookUp(_ content: String, options: String = "") async -> [String] {
    let lookup = ProviderLookup(files: InMemoryFiles(["/hosts": content]))
    do {
      let pages = try await lookup.run("provider=file file=/hosts \(options)", ScriptedTransport())
      return pages.addresses + pages.flatMap(\.hosts).map(\.description)
    } catch {
      return [error.message]
    }
  }

  @Test(
    "A range stands for its values",
    arguments: [
      ("w[9:10]", "w9 w10"), ("w[009:10]", "w009 w010"), ("w[0:5:2]", "w0 w2 w4"), ("w[1:30:20]", "w1 w21"),
      ("w[99999:99999]", "w99999"), ("[x:z]", "x y z"), ("[a:z:25]", "a z"),
      ("[a:b]-[1:2].x", "a-1.x a-2.x b-1.x b-2.x"),
      ("w[1:2]:80", "w1:80 w2:80"),
    ])
  func range(pattern: String, expected: String) async {
    #expect(await lookUp("[web]\n\(pattern)").joined(separator: " ") == expected)
  }

  @Test(
    "Any other text in brackets is an invalid host",
    arguments: [
      "w[2:1]", "w[1:a]", "w[a:1]", "w[A:B]", "w[aa:b]", "w[1:]", "w[:1]", "w[1]", "w[+1:2]", "w[1:100000]", "w[1:2:0]",
      "w[1:2:01]", "w[1:2:100]", "w[1:2:]", "w[1:2:1:1]", "w[1:2", "w[2:1][1:2]",
    ])
  func notARange(pattern: String) async {
    let result = await lookUp("[web]\n\(pattern)")
    #expect(result.first?.hasPrefix("/hosts, line 2: ") == true, "\(result)")
  }

  @Test(
    "A line begins a group only if it has a name, a known kind, and at most a comment after it",
    arguments: [
      ("[b]", true), ("[é_1.b-c]", true), ("[b:vars]", true), ("[b:children]", true), (" [b] ; c", true),
      ("[b];", true), ("[b] # c", true), ("[]", false), ("[b c]", false), ("[b:]", false), ("[b:var]", false),
      ("[:vars]", false), ("[b", false), ("[b] c", false), ("[b]]", false), ("[10.0.0.1]", false),
    ])
  func section(line: String, isSection: Bool) async {
    let result = await lookUp("[a]\none\n\(line)\ntwo", options: "path=a")
    #expect((result == ["one"]) == isSection, "\(result)")
  }

  @Test(
    "A variable of Ansible makes a text an inventory, and may give the address",
    arguments: [
      ("a ansible_host=b", "b"), ("a\tansible_ssh_host='b'", "b"), (#"a ansible_host="b" ansible_host=c"#, "b"),
      ("a ansible_hosts=b", "a"), ("a ansible_user= my_ansible_host=b", "a"), ("a x='y ansible_host=b'", "a"),
      ("a ansible_host=b\na ansible_host=c\na", "c"), ("a ansible_host=localhost\nb", "b"), ("a ansible_=b", nil),
      ("a ansible_x-y=b", nil), ("a my_ansible_x=b", nil), ("ansible_x=b a", nil),
    ] as [(String, String?)])
  func variable(content: String, expected: String?) async {
    let result = await lookUp(content)
    #expect(result.count == 1)
    #expect(result.first?.hasPrefix(expected ?? "/hosts, line 1: ") == true, "\(result)")
  }

  @Test(
    "A hosts file is read without the lines that every machine has",
    arguments: [
      ("localhost", true), ("LocalHost4", true), ("localhost6.localdomain6", true), ("broadcasthost", true),
      ("localhost5", false), ("localhost46", false), ("a.localhost", false), ("broadcasthost.example", false),
    ])
  func ownName(name: String, isOwn: Bool) async {
    #expect(await lookUp("10.0.0.1 a\n10.0.0.2 b \(name)") == (isOwn ? ["10.0.0.1"] : ["10.0.0.1", "10.0.0.2"]))
  }

  @Test(
    "A port may end in a point and zeros",
    arguments: [("80", true), ("80.0", true), ("80.000", true), ("80.", false), ("80.10", false), ("80.0.0", false)])
  func port(text: String, isValid: Bool) async {
    #expect((await lookUp("ip,port\n10.0.0.1,\(text)") == ["10.0.0.1:80"]) == isValid)
  }

  @Test(
    "Each line break counts once, also after a line without hosts",
    arguments: [
      ("\n\n", 3), ("\r\n\r\n", 3), ("\n\r", 3), ("\r\r\n\n", 4), ("\r \n", 3), ("\u{B}\u{C}\u{85}\u{2028}\u{2029}", 6),
      (" # é😀\r\n\t; a\n-= +|\"\n", 4), (" /**/\n/*/ a\n*/", 3),
    ])
  func lineNumber(gap: String, line: Int) async {
    #expect(await lookUp("10.0.0.1\(gap)a!") == ["/hosts, line \(line): 'a!' is not a valid host name"])
  }

  @Test(
    "A long list has all its hosts in their order",
    arguments: [
      ("", "@\n\n# a\n", "", ""), ("", "@,", "", ""), ("", "@ w%.example w%\n", "", ""),
      ("NAME  IP\n", "w%   @\n", "", ""), ("name,ip\n", "'a, %',@\n", "", ""),
      ("[", #"{"IP":"@","up":true},"#, "]", ""),
      ("[web]\n", "w% ansible_user=ops ansible_host=@\n", "", "path=web"),
      ("[top:children]\n", "g%\n[g%]\n@\n[g%:vars]\na=b\n[g%:children]\n", "top", "path=top"),
      ("top:\n  children:\n", "    g%: {hosts: {w%: {ansible_host: @}}}\n", "", "path=top"),
    ])
  func longList(head: String, row: String, tail: String, options: String) async {
    let addresses = (0..<12_000).map { "10.0.\($0 / 250).\($0 % 250 + 1)" }
    let rows = addresses.enumerated().flatMap { index, address in
      row.flatMap { $0 == "@" ? address : $0 == "%" ? String(index) : String($0) }
    }
    let result = await lookUp(head + String(rows) + tail, options: options)
    let isComplete = result == addresses
    #expect(isComplete, "\(result.count) hosts: \(result.prefix(3))")
  }

  @Test("An inventory ends at the limit of hosts, however large its ranges are")
  func largeRanges() async {
    #expect(await lookUp("[a]\nw[0:99999]-[0:99999]") == ["/hosts has more than 250000 hosts"])
  }
}
