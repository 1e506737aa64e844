import JoinPrimitives
import LocalSystem
import Testing

@testable import JoinDiscovery

@Suite("Entry parsing")
struct JoinEntryTests {
  @Test("A value that ends with a comma has quotes in the entry's text, but not in that for stored digests")
  func finalComma() throws {
    let entry = try JoinEntry.parse(#"provider=a tag="b," zone=c"#)
    #expect(entry.revealedText == #"provider=a tag="b," zone=c"#)
    #expect(entry.identifyingText(using: ProviderRegistry([]), environment: [:]) == "provider=a tag=b, zone=c")
  }

  @Test(
    "A query consists of key=value pairs with optional quotes",
    arguments: [
      ("provider=aws", [("provider", "aws")]),
      ("provider=aws tag_key=a tag_value=b", [("provider", "aws"), ("tag_key", "a"), ("tag_value", "b")]),
      ("  provider = aws\ttag_key\n=\n a\r\n", [("provider", "aws"), ("tag_key", "a")]),
      ("tag_key=x provider=aws", [("tag_key", "x"), ("provider", "aws")]),
      (
        #"provider=k8s label_selector="app=dkron,component=server""#,
        [("provider", "k8s"), ("label_selector", "app=dkron,component=server")]
      ),
      ("provider=azure secret_access_key='abc+/='", [("provider", "azure"), ("secret_access_key", "abc+/=")]),
      (#"provider=x k='raw \n "quoted" \'"#, [("provider", "x"), ("k", #"raw \n "quoted" \"#)]),
      (#"provider=x k="""#, [("provider", "x"), ("k", "")]), ("provider=x k=''", [("provider", "x"), ("k", "")]),
      (#""provider"="x" 'a key'=v"#, [("provider", "x"), ("a key", "v")]),
      (#"provider=x k="\a\b\f\n\r\t\v\\\"""#, [("provider", "x"), ("k", "\u{7}\u{8}\u{C}\n\r\t\u{B}\\\"")]),
      (#"provider=x k="\x41\101\u00e9\U0001F600\xc3\xa9""#, [("provider", "x"), ("k", "AAé😀é")]),
      (#"provider=x k="it's""#, [("provider", "x"), ("k", "it's")]),
      ("provider=x k=\"two\nlines\"", [("provider", "x"), ("k", "two\nlines")]),
      ("provider=x k=é,;:/{}$!#%&()*+`~^|<>?", [("provider", "x"), ("k", "é,;:/{}$!#%&()*+`~^|<>?")]),
      ("provider=x k={{y}}", [("provider", "x"), ("k", "{{y}}")]),
      ("provider=x k=@env:NAME", [("provider", "x"), ("k", "@env:NAME")]),
      ("provider=x tag.a=1 tag.b=2", [("provider", "x"), ("tag.a", "1"), ("tag.b", "2")]),
      // The short form for the output of a program.
      (#"exec=/bin/list --tag a=b "c d""#, [("provider", "exec"), ("command", #"/bin/list --tag a=b "c d""#)]),
      ("exec=docker ps --format {{.Names}}", [("provider", "exec"), ("command", "docker ps --format {{.Names}}")]),
      ("provider=exec command='echo {{.Names}}'", [("provider", "exec"), ("command", "echo {{.Names}}")]),
    ] as [(String, [(String, String)])])
  func queries(text: String, pairs: [(String, String)]) throws {
    let entry = try JoinEntry.parse(text)
    let provider = try #require(pairs.first { $0.0 == "provider" }).1
    #expect(entry.kind == .query(provider: provider, pairs: pairs.map { EntryPair(key: $0.0, value: $0.1) }))
    #expect(entry["provider"] == provider)
    #expect(entry["nothing"] == nil)
  }

  @Test(
    "An address or name, with or without a port, is a host",
    arguments: [
      ("10.0.0.5", "10.0.0.5"), (" 10.0.0.5:8946\n", "10.0.0.5:8946"), ("DB.example", "db.example"),
      ("[2001:DB8::1]:8946", "[2001:db8::1]:8946"), ("fe80::1%eth0", "fe80::1%eth0"), ("provider", "provider"),
      ("provider.example:80", "provider.example:80"),
    ])
  func hosts(text: String, canonicalText: String) throws {
    let entry = try JoinEntry.parse(text)
    #expect(entry.kind == .host(try HostPort(parsing: canonicalText)))
    #expect(entry.revealedText == canonicalText)
    #expect(entry.pairs.isEmpty)
  }

  @Test(
    "An entry with {{ }} is a template unless it is a query",
    arguments: [
      "{{ GetPrivateIP }}", "{{ GetPrivateIP }}:8946", #"{{ $x := "a=b" }}10.0.0.5"#,
      #"{{ GetAllInterfaces | include "type" "ipv4" | attr "address" }}"#,
    ])
  func templates(text: String) throws {
    #expect(try JoinEntry.parse(" \(text) ").kind == .template(text))
  }

  @Test("A mapping becomes a query: lists are joined with commas, and nested keys with dots")
  func mapping() throws {
    let entry = try JoinEntry(
      mapping: [
        (key: "provider", value: .text("dummy")), (key: "zones", value: .list(["a", "b,c", #"d\e"#])),
        (key: "tag", value: .mapping([(key: "role", value: .text("x y")), (key: "env", value: .text(""))])),
      ])
    #expect(entry.revealedText == #"provider=dummy zones="a,b\\,c,d\\\\e" tag.role="x y" tag.env="""#)
    #expect(ListValue.split(entry["zones"] ?? "") == ["a", "b,c", #"d\e"#])
    #expect(entry["tag.role"] == "x y")
  }

  @Test(
    "A mapping that is not a valid query is an error",
    arguments: [
      ([(key: "tag_key", value: MappingValue.text("x"))], "the entry has keys and values but no provider"),
      ([(key: "provider", value: .text("a")), (key: "", value: .text("x"))], "a key is empty"),
      (
        [
          (key: "provider", value: .text("a")), (key: "tag.a", value: .text("x")),
          (key: "tag", value: .mapping([(key: "a", value: .text("y"))])),
        ], "tag.a is given twice"
      ),
      (
        [(key: "provider", value: .text("dummy")), (key: "tag_key", value: .list(["a", "b"]))],
        "tag_key takes a single value, not a list"
      ),
      (
        // 50 nested mappings.
        (0..<50).reduce([]) { fields, _ in [(key: "a", value: .mapping(fields))] },
        "the mapping is nested more than 8 levels deep"
      ),
    ])
  func invalidMappings(fields: [(key: String, value: MappingValue)], message: String) throws {
    let error = try #require(throws: EntryError.self) { try JoinEntry(mapping: fields, using: .test) }
    #expect(error.message == message)
  }

  @Test("Parsing the canonical form of a query returns the same pairs")
  func canonicalForm() throws {
    var generator = SeededGenerator(seed: 20_261_123)
    let alphabet: [Unicode.Scalar] = Array(
      "ab1=  \"'\\\t\n\r,{}@-é日😀\u{301}\u{200D}\u{202E}\u{A0}\u{0}\u{7F}\u{85}\u{2028}\u{FEFF}provider".unicodeScalars)
    func randomString(length: ClosedRange<Int>) -> String {
      var string = String.UnicodeScalarView()
      for _ in 0..<Int.random(in: length, using: &generator) {
        string.append(alphabet[Int.random(in: 0..<alphabet.count, using: &generator)])
      }
      return String(string)
    }
    // Unicode scalars show differences that the comparison of strings ignores, such as "é" and "e\u{301}".
    func scalars(_ pairs: [EntryPair]) -> [[Unicode.Scalar]] {
      pairs.flatMap { [Array($0.key.unicodeScalars), Array($0.value.unicodeScalars)] }
    }
    for round in 0..<4000 {
      var keys: Set<String> = ["provider"]
      var pairs = [EntryPair(key: "provider", value: randomString(length: 1...6))]
      for _ in 0..<Int.random(in: 0...5, using: &generator) {
        let key = randomString(length: 1...6)
        if keys.insert(key).inserted { pairs.append(EntryPair(key: key, value: randomString(length: 0...12))) }
      }
      pairs.shuffle(using: &generator)
      let entry = JoinEntry(.query(provider: "a", pairs: pairs))
      #expect(scalars(try JoinEntry.parse(entry.revealedText).pairs) == scalars(pairs), "round \(round)")
    }
  }

  @Test("No string crashes the parser or the redaction")
  func anyText() {
    var generator = SeededGenerator(seed: 5)
    let parts = [
      "provider", "=", " ", "dummy", "\"", "'", "\\", "{{", "}}", "secret_access_key", "\n", "@", ":", ",", "x",
      "\\u12",
    ]
    for _ in 0..<5000 {
      let text = (0..<Int.random(in: 1...14, using: &generator))
        .map { _ in parts[Int.random(in: 0..<parts.count, using: &generator)] }.joined()
      do throws(EntryError) {
        let entry = try JoinEntry.parse(text, using: .test)
        #expect(try JoinEntry.parse(entry.revealedText) == entry, "\(text)")
      } catch {
        #expect(!error.message.isEmpty && !error.remedy.isEmpty)
        #expect((error.column ?? 1) >= 1)
      }
      #expect(!RedactedEntry(text, using: .test).text.contains("\n"))
    }
  }
}
