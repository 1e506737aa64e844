import JoinPrimitives
import Testing

@testable import AgentConfiguration

@Suite("The settings of a sidecar")
struct SidecarTests {
  private static let key = "MDEyMzQ1Njc4OWFiY2RlZg=="
  private static let dkron = """
    server: true
    Encrypt: \(key)
    bind-addr: "{{ GetPrivateIP }}:9000"
    data-dir: /var/lib/dkron
    http-addr: ":8080"
    tags: {role: dkron}
    """

  private func machine(_ own: String, dkron: String? = dkron) -> TestMachine {
    var machine = TestMachine.file("membership: sidecar\nsidecar-dkron-config: theirs.yml\n\(own)")
    machine.files["theirs.yml"] = dkron
    return machine
  }

  @Test("Of Dkron's file, only the key and the address count, also with --config", arguments: [false, true])
  func dkronFile(isShared: Bool) throws {
    var shared = TestMachine.file(Self.dkron)
    shared.environment = ["DKRON_MEMBERSHIP": "sidecar"]
    #expect(try shared.loadDataDirectory() == nil)
    let configuration = try (isShared ? shared : machine("encrypt:")).load()
    #expect(configuration[Settings.encrypt]?.reveal() == Self.key)
    #expect(configuration[Settings.sidecarAddress] == "{{ GetPrivateIP }}:9000")
    #expect(configuration[Settings.httpAddress] == ":8947" && configuration[Settings.dataDirectory] == "dkron.data")
    #expect(configuration.tags == [:] && !configuration.isForDkronServer)
    #expect(configuration.warnings.count { $0.contains("because this is Dkron's file") } == (isShared ? 2 : 0))
    #expect(!configuration.warnings.contains { $0.contains("runs no jobs") })
  }

  @Test(
    "A configuration file that is also Dkron's, under any path, gives everything but the port and the folder",
    arguments: ["/etc/dkron/dkron.yml", "/mount/..data/dkron.yml"], [nil, "/etc/dkron/dkron.yml"])
  func sharedFile(path: String, configFile: String?) throws {
    let text = "encrypt: \(Self.key)\nbind-addr: ':9000'\ndata-dir: theirs\nhttp-addr: ':8080'\nretry-join: [10.0.0.9]"
    var machine = TestMachine(files: ["/etc/dkron/dkron.yml": text])
    machine.files[path] = text
    machine.configFile = configFile
    machine.environment = ["DKRON_MEMBERSHIP": "sidecar", "DKRON_SIDECAR_DKRON_CONFIG": path]
    let configuration = try machine.load()
    #expect(configuration[Settings.encrypt]?.reveal() == Self.key && configuration[Settings.sidecarAddress] == ":9000")
    #expect(configuration[Settings.httpAddress] == ":8947" && configuration[Settings.dataDirectory] == "dkron.data")
    #expect(try machine.loadDataDirectory() == nil)
    #expect(configuration.entries.count == 1)
  }

  @Test("Commands find the sidecar's folder although they may not read Dkron's file", arguments: ["", "mine"])
  func deniedFile(folder: String) throws {
    var machine = machine("data-dir: \(folder)")
    machine.denied = ["theirs.yml"]
    #expect(try machine.loadDataDirectory() == (folder.isEmpty ? nil : folder))
  }

  @Test("The sidecar's own settings come first")
  func precedence() throws {
    let own = "YWJjZGVmMDEyMzQ1Njc4OQ=="
    let configuration = try machine("encrypt: \(own)\nsidecar-addr: ':1'\nhttp-addr: off\ndata-dir: mine").load()
    #expect(configuration[Settings.encrypt]?.reveal() == own && configuration[Settings.sidecarAddress] == ":1")
    #expect(configuration[Settings.httpAddress] == nil && configuration[Settings.dataDirectory] == "mine")
  }

  @Test("Dkron's file may have no key", arguments: ["", "# encrypt: KEY\n", "encrypt: ''\nretry-jion: 5\n"])
  func withoutKey(dkron: String) throws {
    #expect(try machine("", dkron: dkron).load()[Settings.encrypt] == nil)
  }

  @Test(
    "Dkron's file may repeat a key that the sidecar does not read, in YAML with a warning",
    arguments: [
      ("yml", "encrypt: \(key)\nserver: true\nserver: false", "theirs.yml:3:1: 'server' is already set on line 2"),
      (
        "yml", "encrypt: \(key)\ntags:\n  encrypt: a\n  encrypt: b",
        "theirs.yml:4:3: 'encrypt' is already set on line 3"
      ),
      ("json", #"{"server": true, "encrypt": "\#(key)", "server": false, "tags": {"a": "1", "a": "2"}}"#, nil),
    ] as [(String, String, String?)])
  func repeatedKey(format: String, dkron: String, warning: String?) throws {
    var machine = TestMachine.file("membership: sidecar\nsidecar-dkron-config: theirs.\(format)")
    machine.files["theirs.\(format)"] = dkron
    let configuration = try machine.load()
    #expect(configuration[Settings.encrypt]?.reveal() == Self.key)
    let expected =
      warning.map {
        ["\($0); write it once, and put several values into one list, or Dkron 3.2 and later ignore the whole file"]
      } ?? []
    #expect(configuration.warnings.filter { $0.hasPrefix("theirs") } == expected)
  }

  @Test(
    "A mistake in Dkron's file is an error with its place",
    arguments: [
      (nil, "dkron.yml:2:23: theirs.yml does not exist; correct sidecar-dkron-config"),
      ("encrypt: canary!", "theirs.yml:1:10: "), ("- a", "theirs.yml:1:1: expected keys with values"),
      ("encrypt: canary\nencrypt: canary", "theirs.yml:2:1: 'encrypt' is already set on line 1"),
      ("a: 1\na: 2\nBind-Addr: a\nBind-Addr: b", "theirs.yml:4:1: 'Bind-Addr' is already set on line 3"),
    ] as [(String?, String)])
  func mistakes(dkron: String?, expected: String) {
    let error = machine("", dkron: dkron).errorText
    #expect(error.contains(expected) && !error.contains("canary"), "\(error)")
  }
}
