import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import AgentConfiguration

@Suite("Secrets")
struct SecretTests {
  private static let canary = "c4n4ry-7f3a"

  @Test("A reference gives the secret without the final newline, and serf-rpc-auth is read again for each use")
  func references() throws {
    var machine = TestMachine.file("serf-rpc-auth: '@file:/run/secrets/serf'\nencrypt: '@env:KEY'\n")
    machine.files["/run/secrets/serf"] = "hush\n"
    machine.environment["KEY"] = "MDEyMzQ1Njc4OWFiY2RlZg=="
    let configuration = try machine.load()
    let reference = try #require(configuration[Settings.serfRPCAuth])
    let files = InMemoryFiles(["/run/secrets/serf": "changed since\n"])
    #expect(try reference.resolved(environment: [:], files: files).reveal() == "changed since")
    #expect(configuration[Settings.encrypt]?.reveal() == "MDEyMzQ1Njc4OWFiY2RlZg==")
  }

  @Test("The error for a URL in another setting shows no path", arguments: ["http-allow", "serf-rpc-addr", "profile"])
  func misplacedURL(key: String) {
    let errors = TestMachine.file("\(key): https://a.example:1/canary").errorText
    #expect(errors.contains("'https://a.example:1/…'") && !errors.contains("canary"), "\(errors)")
  }

  @Test("Secrets on the command line cause one warning that names the flags")
  func exposed() throws {
    let machine = TestMachine(flags: [
      FlagValue("membership", ["serf"]), FlagValue("serf-rpc-auth", [Self.canary]),
      FlagValue("retry-join", ["provider=aws tag_key=a access_key_id=b secret_access_key=\(Self.canary)"]),
    ])
    #expect(
      try machine.load().warnings == [
        "--serf-rpc-auth, --retry-join (secret_access_key): every user of this machine can read secrets on the "
          + "command line; use @file:/path or @env:NAME instead"
      ])
  }

  static let keys: [(String, String)] = [
    ("MDEyMzQ1Njc4OWFiY2RlZg==", ""),
    ("MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3", ""),
    ("MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=", ""),
    ("MDEyMzQ1", "the key has 6 bytes instead of 16, 24 or 32"),
    ("not base64!", "the key is not base64"),
  ]

  @Test("A gossip key is 16, 24 or 32 bytes in base64", arguments: keys)
  func encryptionKey(_ key: String, message: String) {
    let errorText = TestMachine(environment: ["DKRON_ENCRYPT": key]).errorText
    #expect(message.isEmpty ? errorText.isEmpty : errorText.hasPrefix("DKRON_ENCRYPT: \(message); copy the key"))
  }

  @Test("An empty string for encrypt is an error in a file or flag, because gossip would not be encrypted")
  func emptyKey() {
    let machines = [TestMachine.file("encrypt: ''\n"), TestMachine(flags: [FlagValue("encrypt", [""])])]
    for machine in machines { #expect(machine.errorText.contains("the value is empty")) }
  }

  @Test("A DKRON_ENCRYPT with only white space or quotes is an error", arguments: [" ", "\n", #""""#])
  func blankVariable(value: String) {
    #expect(TestMachine(environment: ["DKRON_ENCRYPT": value]).errorText.hasPrefix("DKRON_ENCRYPT: "))
  }

  @Test("An empty DKRON_ENCRYPT does not override the key in the file")
  func emptyVariable() throws {
    var machine = TestMachine(environment: ["DKRON_ENCRYPT": ""])
    #expect(try machine.load()[Settings.encrypt] == nil)
    machine.files["config/dkron.yml"] = "encrypt: Dw4NDAsKCQgHBgUEAwIBAA=="
    #expect(try machine.load()[Settings.encrypt]?.reveal() == "Dw4NDAsKCQgHBgUEAwIBAA==")
    #expect(try machine.load().warnings == [])
  }

  /// Valid and invalid configurations that contain the canary as a secret.
  static let machines: [TestMachine] = [
    TestMachine.file(
      """
      serf-rpc-auth: \(canary)
      mail-password: \(canary)
      cronitor-endpoint: https://cronitor.example/\(canary)
      webhook-endpoint: https://hooks.example/\(canary)
      webhook-headers: ["Authorization: \(canary)"]
      retry-join:
        - provider=aws tag_key=a access_key_id=b secret_access_key=\(canary)
        - {provider: aws, tag_key: a, secret_access_key: \(canary)}
      """),
    TestMachine.file("encrypt: \(canary)\nmail-password: [\(canary)]\nserf-rpc-auth: {a: \(canary)}\n"),
    TestMachine.file("retry-join: provider=aws secret_access_key=\(canary) nonsense\n"),
    TestMachine.file("retry-join: {provider: aws, secret_acces_key: \(canary)}\n"),
    TestMachine.file("retry-join: [{provider: awz, secret_access_key: \(canary)}]\n"),
    TestMachine.file("retry-join: [{provider: aws, secret_access_key=\(canary)}]\n"),
    TestMachine.file("retry-join: 'provider=aws tag_key=a secret_access_key=\"\(canary)'\n"),
    TestMachine.file("encrypt: \"\(canary)\nretry-max: 1\n"),
    TestMachine.file(#"{"encrypt": "\#(canary)", oops}"#, at: "dkron.json"),
    TestMachine(flags: [FlagValue("encrypt", [canary]), FlagValue("retry-join", ["secret_access_key=\(canary)"])]),
    TestMachine(environment: ["DKRON_SERF_RPC_AUTH": canary, "DKRON_RETRY_JOIN": "[\"secret_access_key=\(canary)\""]),
  ]

  @Test("No output or error contains a secret", arguments: machines.indices)
  func canary(_ index: Int) {
    let machine = Self.machines[index]
    var output: String
    do {
      let loaded = try machine.load()
      output = ConfigurationPrinter.render(loaded) + "\(loaded)\(loaded.warnings)"
      dump(loaded, to: &output)
      dump(machine.flags, to: &output)
    } catch {
      output = "\(error)"
      dump(error, to: &output)
    }
    #expect(!output.isEmpty)
    #expect(!output.contains(Self.canary))
  }

  @Test("A printed field contains neither its key nor its value")
  func printedField() {
    let origin = SettingOrigin.variable("DKRON_TAGS")
    let field = ConfigField(key: Self.canary, keyOrigin: origin, value: ConfigNode(.scalar(Self.canary), at: origin))
    var output = "\(field) \(String(reflecting: field))"
    dump(field, to: &output)
    #expect(!output.contains(Self.canary))
  }
}
