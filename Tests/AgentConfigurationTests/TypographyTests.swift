import JoinDiscovery
import Testing

@testable import AgentConfiguration

@Suite("Characters and quotes that change a value")
struct TypographyTests {
  private static func flag(_ key: String, _ value: String) -> TestMachine {
    TestMachine(flags: [FlagValue(key, [value])])
  }

  private static func secret(_ value: String) -> TestMachine {
    TestMachine(files: ["/secret": value], flags: [FlagValue("serf-rpc-auth", ["@file:/secret"])])
  }

  private static let strayCharacters: [(TestMachine, String)] = [
    (flag("data-dir", "“/var/lib/a”"), "the typographic quote “"), (flag("cluster-label", "blue”"), "quote ”"),
    (flag("cluster-label", "blue\u{200B}"), "the invisible character U+200B"), (flag("tags", "a=„b c“"), "quote „"),
    (flag("node-name", "web–1"), "'–' (U+2013)"), (flag("retry-max", "1\u{AD}0"), #"'1\u{00AD}0'"#),
    (flag("bind-addr", "10.0.\u{200B}0.5"), "U+200B"), (flag("retry-join", "10.0.0.5\u{202C}"), "U+202C"),
    (flag("serf-rpc-auth", "‘canary’"), "quote ‘"), (secret("“canary”\n"), "/secret is in typographic quotes"),
    (TestMachine(environment: ["DKRON_TAGS": "a=“b c” d=e"]), "quote “"),
    (TestMachine(environment: ["DKRON_DATA_DIR": "\"/a”"]), "quote ”"), (.file("data-dir: «/a»"), "quote «"),
    (.file("tags:\n  a: “canary #1”"), "quote “"), (.file("tags: {a: «canary»}"), #"as a list of name="value""#),
    (.file("tags:\n  a: “canary”"), "quote “"), (.file("tags:\n  “a”: b"), "quote “"),
    (.file(#"{"cluster-label": "“a”"}"#, at: "dkron.json"), "quote “"), (.file("data-dir: \"/a”"), "quote ”"),
    (.file("retry-join: [{provider: aws, tag_key: “a”}]"), "tag_key begins or ends with the typographic quote “"),
    (.file("retry-join: [{provider: aws, tag_key: a, secret_access_key: ‘canary’}]"), "quote ‘"),
    (.file("retry-join\u{200B}: a"), #"'retry-join\u{200B}'"#), (.file("data-dir: a\u{1}"), "U+0001"),
    (.file("{\"retry-max\": 1\u{200B}}", at: "dkron.json"), "U+200B"),
    (
      TestMachine(environment: ["A": "“canary”", "DKRON_RETRY_JOIN": "provider=aws tag_key=@env:A"]),
      "the variable A is in typographic quotes"
    ),
  ]

  private static let missingQuotes: [(TestMachine, String)] = [
    (.file("retry-join:\n  - [2001:db8::1]:8946"), "'[' of an address"), (.file("bind-addr: [::]:8946"), "'['"),
    (.file("retry-join: [a, [fd00::1]:8946]"), "'['"), (.file("bind-addr: [fd00::1]"), "the brackets make a list"),
    (.file("retry-join:\n  - [fd00::1]"), "the brackets make a list"),
    (.file("bind-addr: {{ GetPrivateIP }}:8946"), "in quotes"), (.file("serf-rpc-auth: %canary"), "begin with '%'"),
    (.file("retry-join:\n  - provider=aws tag_key=\"canary #1\""), "' #' as a comment; put the whole value in single"),
    (.file("retry-join:\n  - provider=aws tag_key=\"canary: b\""), "before ': ' as a key"),
    (.file("retry-join: provider=aws tag_key=\"a: b\""), "before ': ' as a key"),
    (.file("tags:\n  - note='a #1'"), "as a comment"), (.file("tags:\r\n  - note=\"a: b\"\r\n"), "as a key"),
    (.file("tags: [\(String(repeating: "é=b, ", count: 20_000))c=\"d,e\"]"), "at the comma"),
    (.file("retry-join: [provider=aws tag_key=\"a,b\"]"), "at the comma"),
    (.file("retry-join: [provider=aws tag_key=a region=eu-1,eu-2]"), "at the comma"),
  ]

  @Test("An error names the character, and shows no secret", arguments: strayCharacters + missingQuotes)
  func refused(machine: TestMachine, cause: String) {
    let error = machine.errorText
    #expect(error.contains(cause) && !error.contains("canary"), "\(error)")
  }

  @Test(
    "Such characters can be a part of a tag",
    arguments: [("Kim’s", "Kim’s"), ("the Smiths’", "the Smiths’"), ("say “hi”", "say “hi”"), ("\"“a”\"", "“a”")])
  func tag(text: String, value: String) throws {
    #expect(try Self.flag("tags", "note=\(text)").load()[Settings.tags] == ["note": value])
  }

  @Test(
    "Secrets may contain such characters, and comments and commas keep their meaning",
    arguments: [
      secret("«a"), secret("a»"), flag("serf-rpc-auth", "a“b”c"), flag("retry-join", "provider=aws tag_key=\"“a”\""),
      .file("retry-join:\n  - provider=aws tag_key=\"a\" # \"b\""), .file("tags:\n  owner: Kim's # it's her"),
      .file("retry-join:\n  - 'provider=aws tag_key=\"a #1: b\"'"), .file("retry-join: [provider=aws tag_key=a, b]"),
      .file("tags: {team: \"«Nord» site\"}"), .file("tags:\n  city: ’s-Hertogenbosch"), .file("tags:\n  - a=\"«b»\""),
      .file("retry-join: [provider=aws tag_key=a,10.0.0.5]"), .file("retry-join: [fd00::1]"),
    ])
  func accepted(machine: TestMachine) {
    #expect(machine.errorText == "")
  }
}
