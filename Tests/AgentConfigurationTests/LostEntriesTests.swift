import Testing

@testable import AgentConfiguration

@Suite("Signs that entries were meant")
struct LostEntriesTests {
  private static let entries = "retry-join: [10.1.0.1]"

  private static func variable(_ name: String, _ value: String) -> TestMachine {
    TestMachine(files: ["/a.yml": entries], environment: [name: value])
  }

  /// Each machine has the start of its only sign.
  static let signs: [(TestMachine, String)] = [
    (.file("tags:\n  dc: east\n  retry-join: 10.1.0.1\n"), "dkron.yml:3:3: 'retry-join' is inside 'tags'"),
    (.file("agent:\n  cluster:\n    retry-join: [10.1.0.1]\n"), "dkron.yml:3:5: 'retry-join' is inside 'agent'"),
    (.file("server:\n  retryJoin: 10.1.0.1\n"), "dkron.yml:2:3: 'retryJoin' is inside 'server'"),
    (.file("retry-join: []\nagent:\n  retry-join: a\n"), "dkron.yml:3:3: 'retry-join' is inside 'agent'"),
    (.file(#"{"server_join": {"retry_join": ["a"]}}"#, at: "a.json"), "a.json:1:18: 'retry_join' is inside"),
    (.file("retry-join: ''"), "dkron.yml:1:1: retry-join is empty"),
    (.file("retry-join:\n  -\n  - ''"), "dkron.yml:1:1: retry-join is empty"),
    (TestMachine(flags: [FlagValue("retry-join", [""])]), "--retry-join: retry-join is empty"),
    (variable("DKRON_RETRY_JOIN", ""), "DKRON_RETRY_JOIN: retry-join is empty"),
    (variable("DKRON_RETRY_JOIN", " , "), "DKRON_RETRY_JOIN: retry-join is empty"),
    (variable("DKRON_RETRY_JOIN", #"[""]"#), "DKRON_RETRY_JOIN: retry-join is empty"),
    (variable("DKRON_RETRYJOIN", "a"), "DKRON_RETRYJOIN: the agent does not read"),
    (variable("DKRON_RETRY_JION", "a"), "DKRON_RETRY_JION: the agent does not read"),
    (variable("DKRON_RETRY_JOIN_0", "a"), "DKRON_RETRY_JOIN_0: the agent does not read"),
    (variable("DKRON_TAGS", "dc=east retry-join=a"), "DKRON_TAGS: 'retry-join' is inside 'tags'"),
    (variable("DKRON_CONFIG", "/a.yml"), "DKRON_CONFIG: /a.yml may have retry-join"),
    (TestMachine(files: ["./dkron.yml": entries]), "./dkron.yml may have retry-join"),
    (TestMachine(files: ["/etc/dkron/dkron.yml": "retry-join:", "config/dkron.yml": entries]), "config/dkron.yml may"),
  ]

  @Test("An agent without entries has one sign for each slip", arguments: signs)
  func sign(_ machine: TestMachine, start: String) throws {
    let signs = try machine.load().signsOfEntries.map(\.description)
    #expect(signs.map { $0.hasPrefix(start) && $0.contains("would run alone") } == [true], "\(signs)")
  }

  @Test("There is no sign if the agent ends up with entries", arguments: signs.map(\.0))
  func withEntries(_ machine: TestMachine) throws {
    var machine = machine
    machine.flags.append(FlagValue("join", ["10.1.0.2"]))
    #expect(try machine.load().signsOfEntries.isEmpty)
  }

  @Test(
    "An agent may have no entries on purpose",
    arguments: [
      TestMachine(), .file("retry-join: []"), .file("retry-join:\n  # - a"), .file("{}"),
      variable("DKRON_RETRY_JOIN", "[]"), TestMachine(flags: [FlagValue("retry-join", ["'[ ]'"])]),
      .file("x-shared:\n  retry-join: a"), .file("agent:\n  x-shared:\n    retry-join: a"),
      .file("agent:\n  retry-join: []"), .file("tags:\n  retry-join: not now"), variable("CONSUL_RETRY_JOIN", "a"),
      variable("DKRON_RETRY_MAX", "3"), variable("DKRON_RETRY_JOIN_SERVICE_HOST", "10.0.0.1"),
      TestMachine(files: ["./dkron.yml": entries, "my.yml": "{}"], configFile: "my.yml"),
      TestMachine(files: ["./dkron.yml": entries], environment: ["DKRON_RETRY_JOIN": "[]"]),
      TestMachine(files: ["./dkron.yml": "retry-join:"]), TestMachine(files: ["/etc/dkron/dkron.yml": ""]),
      TestMachine(
        files: ["./dkron.yml": entries],
        flags: [FlagValue("membership", ["sidecar"]), FlagValue("sidecar-dkron-config", ["./dkron.yml"])]),
    ])
  func noSign(_ machine: TestMachine) throws {
    #expect(try machine.load().signsOfEntries.isEmpty)
  }

  @Test("An empty file counts as a missing one", arguments: ["", "\n# nothing\n", "---\n", "null"], ["yml", "json"])
  func emptyFile(text: String, type: String) throws {
    var named = TestMachine.file(text, at: "a.\(type)")
    #expect(named.errorText == "--config: a.\(type) contains no settings; write them, or {} for none")
    named.flags = [FlagValue("retry-join", ["a"])]
    #expect(try named.load().file == nil)
    let found = try TestMachine(files: ["/etc/dkron/dkron.\(type)": text, "config/dkron.yml": Self.entries]).load()
    #expect(found.file == "config/dkron.yml")
  }

  @Test("The error for a list of entries below the tags names the key")
  func listInTags() {
    #expect(
      TestMachine.file("tags:\n  dc: east\n  retry-join:\n    - 10.1.0.1\n").errorText
        == "dkron.yml:3:3: tags: retry-join is inside the tags, and a tag cannot be a list; "
        + "move it to the top level of the file")
  }

  @Test("The remedy for a secret in the tags does not depend on indentation")
  func secretInTags() throws {
    let loaded = try TestMachine.file(#"{"tags": {"encrypt": "a"}}"#, at: "dkron.json").load()
    #expect(loaded.warnings.first?.hasSuffix("; move it out of tags, or rename the tag") == true)
  }
}
