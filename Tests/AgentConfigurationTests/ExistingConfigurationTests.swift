import JoinPrimitives
import Testing

@testable import AgentConfiguration
@testable import JoinDiscovery

@Suite("Existing Dkron configurations")
struct ExistingConfigurationTests {
  struct Outcome: Equatable {
    var entries: [String] = []
    var tags: [String: String] = [:]
  }

  static let files: [(String, Outcome)] = [
    (
      "Server: true\nRetry-Join: [10.0.0.1]\nTAGS: {worker: cron}\n",
      Outcome(entries: ["10.0.0.1"], tags: ["worker": "cron"])
    ),
    (
      "x-peers: &peers [10.0.0.1, 10.0.0.2]\nretry-join: *peers\ntags: &t {a: b}\nx-more: {<<: *t}\n",
      Outcome(entries: ["10.0.0.1", "10.0.0.2"], tags: ["a": "b"])
    ),
    (
      #"{"bootstrap-expect":"3","retry-join":"[\"provider=aws tag_key='a b'\"]","enable-prometheus":"true"}"#,
      Outcome(entries: [#"provider=aws tag_key="a b""#])
    ),
    ("tags:\n  - worker: cron\n  - rack: 7\n", Outcome(tags: ["worker": "cron", "rack": "7"])),
    ("tags: [worker=cron, rack=7]\n", Outcome(tags: ["worker": "cron", "rack": "7"])),
    ("retry-interval: 250ms\nretry-join: 10.0.0.1,10.0.0.2\n", Outcome(entries: ["10.0.0.1", "10.0.0.2"])),
    (
      "retry-join: |\n  provider=aws\n  tag_key=a\nlog-level: ''\nretry-interval: ''\n",
      Outcome(entries: ["provider=aws tag_key=a"])
    ),
    ("x-tags: &t {a: b}\ntags: *t\n", Outcome(tags: ["a": "b"])),
    ("jobs: 3\nlogs: x\ntasks: {a: b}\ntag: 'a=1 b=2'\n", Outcome(tags: ["a": "1", "b": "2"])),
    ("tag: []\ntags: {a: b}\njoin: []\nretry-join: 10.0.0.1\n", Outcome(entries: ["10.0.0.1"], tags: ["a": "b"])),
    (#"tags: '["a=b"]'"#, Outcome(tags: ["a": "b"])),
    (#"tags: ["\"a=b\""]"#, Outcome(tags: ["a": "b"])),
    ("tags: {a: b}\ntag: {c: d}\n", Outcome(tags: ["c": "d"])),
    ("tag: {c: d}\ntags: {a: b}\n", Outcome(tags: ["c": "d"])),
    ("retryJoin: 10.0.0.1\nSerfReconnectTimeout: 5s\nBootstrapExpect: 3\n", Outcome(entries: ["10.0.0.1"])),
    (
      "mail-password: !vault x\nretry-join: |\n  - \"10.0.0.1\"\n  - 10.0.0.2\n",
      Outcome(entries: ["10.0.0.1", "10.0.0.2"])
    ),
    (
      "retry-join: ['provider=aws tag_key=a,b.example']\n", Outcome(entries: ["provider=aws tag_key=a,b.example"])
    ),
  ]

  @Test("Entries and tags in a file can have many forms", arguments: files)
  func file(_ text: String, outcome: Outcome) throws {
    #expect(try Self.outcome(of: .file(text)) == outcome)
  }

  static let quoted: [([String], [String])] = [
    ([#""provider=aws tag_key=""app=jobs"" region=""eu""""#], [#"provider=aws tag_key="app=jobs" region=eu"#]),
    ([#""provider=aws tag_key=\"app=jobs\"""#], [#"provider=aws tag_key="app=jobs""#]),
    ([#""provider=aws tag_key="app=jobs"""#], [#"provider=aws tag_key="app=jobs""#]),
    (["'provider=aws tag_key=a'"], ["provider=aws tag_key=a"]),
    (
      [#""10.0.0.1","10.0.0.2""#, #"10.0.0.3,"provider=aws tag_key=a""#],
      ["10.0.0.1", "10.0.0.2", "10.0.0.3", "provider=aws tag_key=a"]
    ),
    ([#""provider"="aws" "tag_key"="a b""#], [#"provider=aws tag_key="a b""#]),
    ([#""10.0.0.1", '10.0.0.2'"#, #""10.0.0.3" "10.0.0.4""#], ["10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4"]),
  ]

  @Test("Quotes for a shell or a CSV reader are removed from entries", arguments: quoted)
  func quotes(_ texts: [String], entries: [String]) throws {
    #expect(try Self.outcome(of: TestMachine(flags: [FlagValue("retry-join", texts)])).entries == entries)
  }

  @Test("Quotes are also removed from tags and single values, in flags and variables")
  func quotedValues() throws {
    let machine = TestMachine(
      environment: ["DKRON_RETRY_JOIN": #""provider=aws tag_key=a""#, "DKRON_LOG_LEVEL": "'debug'"],
      flags: [FlagValue("tags", [#""agent=true""#, #""note=a,b","x=1""#]), FlagValue("node-name", [#""web-1""#])])
    let loaded = try machine.load()
    #expect(loaded[Settings.tags] == ["agent": "true", "note": "a,b", "x": "1"])
    #expect(loaded[Settings.nodeName] == "web-1" && loaded[Settings.logLevel] == .debug)
    #expect(loaded[Settings.retryJoin].count == 1)
  }

  static let tagLists: [(String, [String: String])] = [
    (#"{"role": "web", "n": 3, "t": true}"#, ["role": "web", "n": "3", "t": "true"]),
    ("'a=b','c=d'", ["a": "b", "c": "d"]), (#""a=b" "c=d""#, ["a": "b", "c": "d"]),
    (#"a="true",b="x,y""#, ["a": "true", "b": "x,y"]), ("a=it's,b=c", ["a": "it's", "b": "c"]),
    ("a='x,b=c", ["a": "'x", "b": "c"]), ("motd=hi,'there'", ["motd": "hi,'there'"]),
    (#"["\"a=b\""]"#, ["a": "b"]),
  ]

  @Test("In each form of a list, quotes around tags are removed, and other quotes are kept", arguments: tagLists)
  func tagList(_ text: String, tags: [String: String]) throws {
    #expect(try TestMachine(environment: ["DKRON_TAGS": text]).load()[Settings.tags] == tags)
  }

  @Test("Whitespace around a value in a file is ignored")
  func whiteSpace() throws {
    let loaded = try TestMachine.file("bind-addr: '10.0.4.7 '\nencrypt: |\n  MDEyMzQ1Njc4OWFiY2RlZg==\n").load()
    #expect(loaded[Settings.bindAddress] == "10.0.4.7")
    #expect(loaded[Settings.encrypt]?.reveal() == "MDEyMzQ1Njc4OWFiY2RlZg==")
  }

  @Test("A warning shows only the part of an invalid key that cannot contain a secret")
  func shownKey() throws {
    let warnings = try TestMachine.file("mail-password:hidden: x\nprovider=aws secret_access_key=hidden: x\n").load()
      .warnings
    #expect(warnings == ["dkron.yml: ignored settings: mail-password:… (line 1), provider=… (line 2)"])
    let missingSpace = TestMachine.file("{server: true, retry-join:10.0.0.1}")
    #expect(
      try missingSpace.load().warnings.first == "dkron.yml: ignored settings: server (line 1), retry-join:… (line 1)")
  }

  @Test("The schema for editors and keys for YAML anchors cause no warning")
  func keysForOthers() throws {
    let text = #"{"$schema": "dkron.schema.json", "x-peers": ["10.0.0.1"], "retry-join": "10.0.0.1"}"#
    #expect(try TestMachine.file(text).load().warnings == [])
  }

  @Test("The key encrypt without a value is harmless if a variable has the key")
  func missingKey() throws {
    var machine = TestMachine.file("encrypt:\n")
    machine.environment = ["DKRON_ENCRYPT": "MDEyMzQ1Njc4OWFiY2RlZg=="]
    #expect(try machine.load().warnings == [])
  }

  @Test("An address that has become a part of a tag causes a warning in a variable, a flag and a file")
  func hostInValue() throws {
    let entry = "provider=aws tag.c=d,10.0.0.5 tag_key=a"
    let machines = [
      TestMachine(environment: ["DKRON_RETRY_JOIN": entry]), TestMachine(flags: [FlagValue("retry-join", [entry])]),
      TestMachine.file("retry-join: \(entry)\n"), TestMachine.file("retry-join: ['\(entry)']\n"),
    ]
    for machine in machines {
      #expect(try machine.load().warnings.map { $0.contains("'10.0.0.5' after the comma") } == [true])
    }
  }

  @Test("If a tag is given twice, the last value counts, and DKRON_TAG overrides DKRON_TAGS")
  func repeatedTag() throws {
    #expect(try TestMachine(flags: [FlagValue("tags", ["a=1", "a=2"])]).load()[Settings.tags] == ["a": "2"])
    let machine = TestMachine(environment: ["DKRON_TAG": "a=1", "DKRON_TAGS": #"{"b": "2"}"#])
    #expect(try machine.load()[Settings.tags] == ["a": "1"])
  }

  @Test("A missing file causes only a warning if a flag or variable contains entries")
  func missingFile() throws {
    var machine = TestMachine(flags: [FlagValue("retry-join", ["10.0.0.1"])], configFile: "/etc/dkron/dkron.yaml")
    let warning = "--config: /etc/dkron/dkron.yaml does not exist; using only flags and variables"
    #expect(try machine.load().warnings == [warning])
    machine.flags = [FlagValue("retry-join", [""])]
    #expect(machine.errorText == "--config: /etc/dkron/dkron.yaml does not exist; correct the path")
    machine.environment = ["DKRON_JOIN": "10.0.0.1"]
    #expect(try machine.load().warnings == [warning])
  }

  @Test("With skipsReferences, references may be missing, but everything else is checked")
  func skippedReferences() throws {
    var machine = TestMachine.file(
      "encrypt: '@file:/run/key'\nretry-join: ['provider=aws tag_key=a secret_access_key=@env:GONE access_key_id=b']\n")
    #expect(machine.errorText.contains("/run/key") && machine.errorText.contains("GONE"))
    machine.skipsReferences = true
    #expect(try machine.load()[Settings.retryJoin].count == 1)
    machine.files["dkron.yml"] = "retry-join: ['provider=aws tag_key=@env:GONE regoin=x']\n"
    #expect(machine.errorText.contains("regoin"))
    machine.files["dkron.yml"] = "encrypt: '@flie:/run/key'\n"
    #expect(machine.errorText.contains("encrypt: the value begins with '@' but is not a reference"))
  }

  private static func outcome(of machine: TestMachine) throws -> Outcome {
    let configuration = try machine.load()
    return Outcome(
      entries: configuration[Settings.retryJoin].map(\.entry.revealedText), tags: configuration[Settings.tags])
  }
}
