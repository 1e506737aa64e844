import Testing

@testable import JoinDiscovery

@Suite("Entry lists")
struct EntryListTests {
  @Test(
    "Commas separate entries, but after a cloud query or template only if another query follows",
    arguments: [
      ("10.0.0.5", ["10.0.0.5"]),
      ("10.0.0.5,10.0.0.6:8946", ["10.0.0.5", "10.0.0.6:8946"]),
      (" a , b ,c", ["a", "b", "c"]),
      ("a,,b", ["a", "", "b"]),
      ("", [""]),
      ("provider=k8s label_selector=\"a,b\"", ["provider=k8s label_selector=\"a,b\""]),
      ("a,provider=k8s zones=b,c,provider = aws", ["a", "provider=k8s zones=b,c", "provider = aws"]),
      ("provider=k8s label_selector=\"a,provider=b\"", ["provider=k8s label_selector=\"a,provider=b\""]),
      ("provider=k8s zones=a,b", ["provider=k8s zones=a,b"]),
      ("provider = k8s zones=a,b", ["provider = k8s zones=a,b"]),
      ("providr=k8s zones=a,b", ["providr=k8s zones=a,b"]),
      ("{{ GetInterfaceIP \"eth0,eth1\" }}", ["{{ GetInterfaceIP \"eth0,eth1\" }}"]),
      ("{{ a }},{{ b }}", ["{{ a }},{{ b }}"]),
      ("provider=dummy tag_key=a,10.0.0.1", ["provider=dummy tag_key=a,10.0.0.1"]),
      ("tag_key=a,b provider=dummy", ["tag_key=a,b provider=dummy"]),
      (#"provider=dummy tag_key="a\" , provider=b""#, [#"provider=dummy tag_key="a\" , provider=b""#]),
      ("'a,b'", ["'a,b'"]),
    ])
  func commas(value: String, entries: [String]) throws {
    #expect(try EntryList.parse(value, using: .test) == entries)
  }

  @Test(
    "In a flag, an address after a query is a separate entry unless the last option of the query takes a list or a secret",
    arguments: [
      ("provider=dummy tag_key=a,10.0.0.1, c.example:1", ["provider=dummy tag_key=a", "10.0.0.1", "c.example:1"]),
      ("provider=dummy port=8946,10.0.0.1:1", ["provider=dummy port=8946", "10.0.0.1:1"]),
      ("provider=dummy tag_key=http://a:1/x,10.0.0.5", ["provider=dummy tag_key=http://a:1/x", "10.0.0.5"]),
      ("provider=dummy tag_key=a,[fd00::1]", ["provider=dummy tag_key=a", "[fd00::1]"]),
      ("provider=dummy,c.example", ["provider=dummy", "c.example"]),
      (#"provider=dummy tag_key="a=b",dkron-1, dkron-2"#, [#"provider=dummy tag_key="a=b""#, "dkron-1", "dkron-2"]),
      (#"provider=dummy tag_key="a",b"#, [#"provider=dummy tag_key="a""#, "b"]),
      ("provider=dummy tag_key=a,", ["provider=dummy tag_key=a", ""]),
      ("provider=dummy label_selector='a=b,c',d=e", ["provider=dummy label_selector='a=b,c',d=e"]),
      ("provider=dummy zones=a,10.0.0.1", ["provider=dummy zones=a,10.0.0.1"]),
      ("provider=dummy secret_access_key=a,b.c", ["provider=dummy secret_access_key=a,b.c"]),
      ("provider=dummy tag_key=a,b.c region=d", ["provider=dummy tag_key=a,b.c region=d"]),
    ])
  func flags(value: String, entries: [String]) throws {
    #expect(try EntryList.parse(value, using: .test, splitsTrailingHosts: true) == entries)
  }

  @Test(
    "In a flag, text after a comma that may continue the last value is refused, with both spellings",
    arguments: [
      ("us-central1-a", "us-central1-b"), ("a.example", "b.example"), ("a", "b,10.0.0.1"), ("10.0.0.1", "10.0.0.2"),
      ("a:1", "b:2"), ("web", "db:5432"), ("server", "seed1"), ("a", "b"), ("a", "b.example:8946"),
    ])
  func ambiguousComma(value: String, rest: String) throws {
    func parse(_ text: String) throws -> [String] { try EntryList.parse(text, using: .test, splitsTrailingHosts: true) }
    let error = try #require(throws: EntryError.self) { try parse("provider=dummy tag_key=\(value),\(rest)") }
    let quoted = "tag_key=\"\(value),\(rest)\""
    #expect(error.remedy.contains(quoted) && error.remedy.contains("\(rest),provider="))
    #expect(try parse("provider=dummy \(quoted)").count == 1)
    #expect(try parse("\(rest),provider=dummy tag_key=\(value)").last == "provider=dummy tag_key=\(value)")
  }

  @Test(
    "A list is a JSON array, or a string with line breaks or commas between entries",
    arguments: [
      ("10.0.0.5", ["10.0.0.5"]),
      ("10.0.0.5,10.0.0.6", ["10.0.0.5", "10.0.0.6"]),
      (
        "10.0.0.5,10.0.0.6\nprovider=aws zones=a,b\r\n\n  db.example \n",
        ["10.0.0.5", "10.0.0.6", "provider=aws zones=a,b", "db.example"]
      ),
      ("exec=/bin/list a,b\n10.0.0.5", ["exec=/bin/list a,b", "10.0.0.5"]),
      (#"["10.0.0.5", "provider=aws tag_value=\"a b\""]"#, ["10.0.0.5", #"provider=aws tag_value="a b""#]),
      (" [ ] ", []),
      ("[::1]:8946", ["[::1]:8946"]),
      ("[::1]:8946,[::2]:8946", ["[::1]:8946", "[::2]:8946"]),
      // A line with pairs but without a provider continues the query.
      ("provider=aws\n  tag_key=role\n  tag_value=cron\n", ["provider=aws\n  tag_key=role\n  tag_value=cron"]),
      ("", [""]),
      (" \n \n", [""]),
    ])
  func lists(value: String, entries: [String]) throws {
    #expect(try EntryList.parse(value) == entries)
  }

  @Test(
    "The error for an invalid JSON array does not show the secrets in it",
    arguments: [
      #"["a", "provider=x token=\#(canary)"#, #"["a", 5]"#, #"[{"provider": "\#(canary)"}]"#, #"["a"] "\#(canary)""#,
    ])
  func invalidArrays(value: String) throws {
    let error = try #require(throws: EntryError.self) { try EntryList.parse(value) }
    #expect(error.code == .malformed)
    #expect(!error.description.contains(canary))
  }

  @Test(
    "The error for an array with missing or wrong quotes contains a corrected array",
    arguments: [
      ("['10.0.0.1', '10.0.0.2']", "single quotes", #"["10.0.0.1", "10.0.0.2"]"#),
      ("[10.0.0.1, 10.0.0.2]", "not a JSON array", #"["10.0.0.1", "10.0.0.2"]"#),
      ("[10.0.0.1 10.0.0.2]", "not a JSON array", #"["10.0.0.1", "10.0.0.2"]"#),
      // The corrected placeholder has no spaces, so that it is a single word.
      (
        #"["provider=dummy zones="a" tag_key={{ .Values.key }}"]"#, "{{ .Values.key }} was not filled in",
        #"["provider=dummy zones=\"a\" tag_key={{.Values.key}}"]"#
      ),
    ])
  func correctedArrays(value: String, cause: String, corrected: String) throws {
    let error = try #require(throws: EntryError.self) { try EntryList.parse(value, using: .test) }
    #expect(error.message.contains(cause))
    #expect(error.corrected == corrected)
  }
}
