import JoinPrimitives
import Testing

@testable import AgentConfiguration

@Suite("Signs that a gossip key was meant")
struct LostKeyTests {
  private static let key = "bWFkZS11cCBrZXkgZm9yIHRoZXNlIHRlc3RzLCAwMDE="
  private static let entry = FlagValue("retry-join", ["10.0.0.1"])
  private static let chart = "/etc/dkron/dkron.yaml"

  private static func variable(_ name: String, _ value: String) -> TestMachine {
    TestMachine(files: ["/key": key, "/a.yml": "encrypt: \(key)"], environment: [name: value])
  }

  /// Each machine has the place that its first sign names.
  static let signs: [(TestMachine, String)] = [
    (.file("encrypt:\nlog-level: info"), "dkron.yml:1:"),
    (.file("tags:\n  role: web\n  encrypt: \(key)"), "dkron.yml:3:3"),
    (.file("gossip:\n  encrypt: \(key)"), "dkron.yml:2:3: 'encrypt' is inside 'gossip'"),
    (.file("secret-key: \(key)"), "dkron.yml:1:1: the agent does not read a key from 'secret-key'"),
    (.file("keys: [\(key)]"), "dkron.yml:1:1"),
    (.file("x-key: &key \(key)"), "dkron.yml:1:1"),
    (.file("dog-statsd-tags:\n  encrypt: \(key)"), "dkron.yml:2:3"),
    (.file("tags:\n  encrypt: '@file:/missing'"), "dkron.yml:2:3"),
    (.file("gossip:\n  encrypt: ${KEY}"), "dkron.yml:2:3"),
    (.file("serf:\n  - { key: \(key) }"), "dkron.yml:2:7"),
    (.file("encrpyt:"), "dkron.yml:1:1"),
    (.file("keyring-file: /var/lib/serf/keyring"), "keyring-file"),
    (.file(#"{"agent": {"encrypt": "\#(key)"}}"#, at: "a.json"), "a.json:1:12"),
    (TestMachine(files: ["a.yml": "shared: '@file:/key'", "/key": key], configFile: "a.yml"), "a.yml:1:1"),
    (
      TestMachine(files: ["a.yml": "encrypt: \(key)"], flags: [FlagValue("sidecar-dkron-config", ["a.yml"])]),
      "--sidecar"
    ),
    (TestMachine(flags: [FlagValue("tags", ["encrypt=\(key)"])]), "--tag"),
    (variable("DKRON_ENCRYPT", ""), "DKRON_ENCRYPT: encrypt is empty"),
    (variable("DKRON_ENCRYPT_KEY", key), "DKRON_ENCRYPT_KEY"),
    (variable("DKRON_ENCRYPT_FILE", "/key"), "DKRON_ENCRYPT_FILE"),
    (variable("DKRON_ENCRPYT", ""), "DKRON_ENCRPYT"),
    (variable("dkron_encrypt", key), "dkron_encrypt"),
    (variable("DKORN_ENCRYPT", key), "DKORN_ENCRYPT"),
    (variable("DKRON_GOSSIP_KEY", key), "DKRON_GOSSIP_KEY"),
    (variable("DKRON_CONFIG", "/a.yml"), "DKRON_CONFIG: /a.yml may have encrypt"),
    (TestMachine(flags: [entry], configFile: "/etc/dkron/typo.yml"), "--config: /etc/dkron/typo.yml is empty or"),
    (TestMachine(files: ["a.yml": "# none"], flags: [entry], configFile: "a.yml"), "--config: a.yml is empty"),
    (TestMachine(flags: [FlagValue("config", [""])]), "--config: the path is empty"),
    (
      TestMachine(
        files: ["a.yml": "encrypt: \(key)", "b.yml": "profile: wan"], flags: [FlagValue("config", ["a.yml"])],
        configFile: "b.yml"), "--config: a.yml"
    ),
    (TestMachine(files: ["/etc/dkron/dkron.yml": "encrypt: \(key)"], flags: [entry], configFile: chart), "dkron.yml"),
    (TestMachine(files: ["config/dkron.json": "{}", "config/dkron.yml": "encrypt: \(key)"]), "config/dkron.yml"),
    (TestMachine(files: ["/etc/dkron/dkron.yml": "{}", "config/dkron.toml": "encrypt = 'x'"]), "config/dkron.toml"),
    (TestMachine(files: ["config/dkron.json": "{}"], denied: ["config/dkron.yml"]), "config/dkron.yml"),
    (TestMachine(files: ["/etc/dkron/config.yml": "encrypt: \(key)"]), "/etc/dkron/config.yml"),
    (TestMachine(files: ["./dkron.yml": "encrypt: \(key)"], flags: [entry]), "./dkron.yml"),
  ]

  @Test("A member without a key has a sign, which does not show the key", arguments: signs)
  func sign(machine: TestMachine, place: String) throws {
    let sign = try #require(try machine.load().signsOfKey.first).description
    #expect(sign.contains(place) && !sign.contains(Self.key), "\(sign)")
  }

  @Test(
    "There is no sign with a key, or for an agent that is no member", arguments: signs.map(\.0),
    [FlagValue("encrypt", [key]), FlagValue("membership", ["sidecar"]), FlagValue("membership", ["stub"])])
  func noNeed(machine: TestMachine, flag: FlagValue) throws {
    var machine = machine
    machine.flags.append(flag)
    #expect(try machine.load().signsOfKey.isEmpty)
  }

  @Test(
    "Settings that only resemble a key are no sign",
    arguments: [
      TestMachine(), .file("retry-join:\n# encrypt: \(key)"), .file("tags: { encryption: 'on', public-key: \(key) }"),
      .file("mail-password: \(key)"), .file("storage: { encrypt: false }"),
      .file("build: 0123456789abcdef0123456789abcdef"), variable("APP_SECRET_KEY", key),
      variable("DKRON_ENCRYPT_SERVICE_HOST", "10.0.0.1"), variable("DKRON_KEY_FILE", "/a.yml"),
      variable("DKRON_CONFIG_HASH", "abc123"), variable("DKRON_DB_ENCRYPTED", "false"),
      variable("DKRON_TAGS", "encrypt=false"), variable("SERF_RPC_AUTH", key),
      variable("CONSUL_GOSSIP_KEY", key), variable("ENCRYPT_KEY", key), variable("SERF_ENCRYPT", key),
      variable("DKRON_INVENTORY_TOKEN", key), variable("DKRON_BACKUP_ENCRYPTION", "aes256"),
      variable("DKRON_ENCRYPTION", "false"), variable("DKRON_TAGS", "encrypt=luks"),
      .file("tags: { secret-key: \(key) }"), .file("backup: { encryption: aes256 }"), .file("cluster-label: \(key)"),
      TestMachine(
        environment: ["DKRON_ENCRYPTED_TAG": "a"],
        flags: [FlagValue("retry-join", ["provider=aws tag_key=@env:DKRON_ENCRYPTED_TAG"])]),
      TestMachine(flags: [entry], configFile: chart),
      TestMachine(files: ["config/dkron.json": "{}", "config/dkron.yml": "profile: wan"]),
      TestMachine(files: ["/etc/dkron/dkron.yml": "encrypt: \(key)", "a.yml": "profile: wan"], configFile: "a.yml"),
      TestMachine(files: ["/etc/dkron/dkron.yml": "{}"], environment: ["HOME": "/h"], denied: ["/h/.dkron/dkron.yml"]),
    ])
  func noSign(machine: TestMachine) throws {
    #expect(try machine.load().signsOfKey.isEmpty)
  }

  @Test("A key that has slipped into another variable is an error")
  func twoVariablesInOne() {
    let error = Self.variable("DKRON_CLUSTER_LABEL", "blue DKRON_ENCRYPT=\(Self.key)").errorText
    #expect(error.contains("seems to contain a gossip key") && !error.contains(Self.key))
  }

  private static let second = "MDEyMzQ1Njc4OWFiY2RlZg=="

  @Test(
    "encrypt accepts several keys, and its printed value shows none",
    arguments: [
      "[\(key), \(second)]", "\(key),\(second)", "'@file:/both'", "['@file:/first', '@env:SECOND']",
      "'@file:/first,@env:SECOND'", "|\n  \(key)\n  \(second)",
    ])
  func severalKeys(value: String) throws {
    let files = ["a.yml": "encrypt: \(value)", "/first": Self.key, "/both": "\(Self.key)\n\(Self.second)\n"]
    let configuration = try TestMachine(files: files, environment: ["SECOND": Self.second], configFile: "a.yml").load()
    #expect(configuration[Settings.encrypt] == Secret("\(Self.key),\(Self.second)"))
    let printed = ConfigurationPrinter.render(configuration)
    #expect(!printed.contains(Self.key) && !printed.contains(Self.second))
  }

  @Test("The remedy for a missing key file is to copy the key, not to create one")
  func missingFile() {
    let error = TestMachine.file("encrypt: '@file:/etc/key'").errorText
    #expect(error.contains("copy the key that the other members use") && !error.contains("create"))
  }
}
