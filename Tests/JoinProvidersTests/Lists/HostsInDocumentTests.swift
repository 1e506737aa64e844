import JoinDiscovery
import Testing

@Suite("Hosts in JSON and YAML") struct HostsInDocumentTests {
  @Test(
    "The hosts are strings, or objects with one key of addresses",
    arguments: [
      #" ["@1", "@2"]"#, "// hosts\n[\"@1\", # one\n/* \"a\", */ \" @2/16 \",]", "['@1', '@2']", "[@1, @2]",
      #"[{"ip":"@1","note":"cut \ud83d"},"@2"]"#, #"[{"Host":"@1"},{"host":"@2","Port":""}]"#,
      #"[{"ip":"@1","host":"@11"},{"ip":"@2","host":"@11"},{"ip":null,"host":"@11"},{"name":"c"},null]"#,
      #"[{"PrivateIpAddress":"@1","PublicIpAddress":"@11"},{"private_ip_address":"@2"}]"#, "---\n- @1\n- @2\n---\n",
      #"[{"targets":["@1:9100","@2:9100"],"labels":{"job":"a"}},{"targets":[]}]"#, "- targets: ['@1:9100', @2]",
      "targets:\n  - @1:9100\n  - @2:9100",
    ])
  func hosts(text: String) async {
    await ListResult(text).expect("@1 @2")
  }

  @Test("An empty list has no hosts", arguments: ["[]", "[ ]\n", "# none\n[]"])
  func empty(text: String) async {
    await ListResult(text).expect("")
  }

  @Test("A file whose name ends in .yml or .yaml is YAML", arguments: ["/hosts.yml", "/hosts.YAML"])
  func yaml(name: String) async {
    await ListResult("ip: @1\nport: 7946", name: name).expect("@1:7946")
  }

  @Test(
    "A path leads to the hosts, through lists and with * for any key",
    arguments: [
      ("data.nodes.address", #"{"data":{"nodes":[{"address":"@1","port":80},{"address":"@2"}]}}"#),
      ("nodes", #"{"nodes":[{"host":"@1"},"@2"]}"#), ("items.*.ip", #"{"items":{"b":{"ip":["@2"]},"a":{"ip":"@1"}}}"#),
      ("items.*.ip", #"{"items":[{"ip":"@1"},{"ip":"@2"}]}"#), ("targets", #"[{"targets":["@1:9100","@2:9100"]}]"#),
      ("privateip", #"[{"ip":"@11","Private-IP":"@1"},{"ip":"@12","Private-IP":"@2"}]"#),
      ("ip", "count: 2\nip: [@1, @2]"), ("nodes", "version: 1\nnodes:\n  - @1\n  - @2"),
    ])
  func path(path: String, text: String) async {
    await ListResult(text, "path=\(path)").expect("@1 @2")
  }

  @Test(
    "A port is the gossip port, unless the entry sets one",
    arguments: [("7946", true), (#""7946""#, true), ("7946.0", true), ("22", false), ("0", false), ("[7946]", false)])
  func port(port: String, isValid: Bool) async {
    let text = #"[{"Host": "@1", /* serf */ "Port": \#(port)}]"#
    await ListResult(text).expect(isValid ? "@1:7946" : "", problem: isValid ? nil : "set port= to ignore")
    await ListResult(text, "port=8946").expect("@1")
  }

  @Test(
    "An address of the wrong type is an error, but the valid hosts are found",
    arguments: [
      (#"{"address":"@2"}"#, "a mapping"), (#"["@2"]"#, "a list"), ("true", "a number or a Boolean"),
      ("167772162", "a number"), ("@2", "an invalid value"), (#""""#, "the host is empty"),
    ])
  func wrongType(value: String, kind: String) async {
    let result = await ListResult(#"[{"ip":"@1"},{"ip":\#(value)}]"#)
    result.expect("@1", problem: kind)
    #expect(result.problem.hasPrefix("/hosts: host 2: "))
  }

  @Test("A mapping without an address is not skipped where the other hosts are strings")
  func unknownMapping() async {
    await ListResult(#"[{"lan":"@1"},{"lan":{"v4":"@2"}}]"#, "path=lan").expect("@1", problem: "the keys 'v4'")
  }

  @Test(
    "An error explains a list whose hosts are not certain",
    arguments: [
      (#"[{"ip":"@1","address":"@11"}]"#, "", "'address', 'ip'; choose one of path=address, path=ip"),
      (#"{"a":[{"ip":"@1","host":"@11"},{"host":"@11"}]}"#, "path=a", "path=a.host, path=a.ip"),
      (#"[{"ip":"@1","IP":"@11"}]"#, "", "several keys"), (#"[{"name":"a","lan":"@1"}]"#, "", "keys 'lan', 'name'"),
      (#"{"nodes":["@1"]}"#, "", "the keys 'nodes'; set path="), (#"{"nodes":["@1"]}"#, "path=node", "'nodes'"),
      (#"[{"net":"@1"}]"#, "path=net.ip", "host 1: the path meets a string"), ("- ip: false", "", "a Boolean"),
      ("[\n\"@1\"\n\"@2\"]", "", "line 3: missing ','"), (#"["@1" /* open]"#, "", "line 1: the comment has no end"),
      (#"[{"host": "@1", port:7946}]"#, "", "line 1: expected a key in double quotes"),
      ("[{host: @1, /* serf */ port: 7946}]", "", "line 1: YAML does not allow this kind of comment"),
      ("[{host: @1, port:7946}]", "", "line 1: the space after 'port:' is missing"),
      ("[\"@1\",\u{A0}\"@2\"]", "", "the special space U+00A0"), ("[]", "path=a[0].b", "is not a list of keys"),
    ])
  func uncertain(text: String, options: String, problem: String) async {
    await ListResult(text, options).expect("", problem: problem)
  }

  @Test(
    "A list that names a next page is incomplete",
    arguments: [
      #""next":$"#, #""links":{"next":$}"#, #""_links":{"next":{"href":$}}"#, #""\u0040odata.nextLink":$"#,
      #""nextLink":$"#, #""nextPageToken":$"#, #""next_page_token":$"#, #""NextToken":$"#,
      #""links":{"pages":{"next":$}}"#, #""metadata":{"continue":$}"#,
    ], [(#""abc""#, true), (#""""#, false), ("null", false)])
  func nextPage(field: String, next: (value: String, isPartial: Bool)) async {
    let result = await ListResult(#"{"items":["@1"],\#(field.replacing("$", with: next.value))}"#, "path=items")
    #expect(result.found == "@1" && result.error == nil)
    #expect(result.pages.contains { $0.isPartial && !$0.warnings.isEmpty } == next.isPartial)
  }
}
