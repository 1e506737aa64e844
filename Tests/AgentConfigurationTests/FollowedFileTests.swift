import JoinPrimitives
import Testing

@testable import AgentConfiguration

@Suite("Dkron's file while its sidecar runs")
struct FollowedFileTests {
  private static let oldKey = "MDEyMzQ1Njc4OWFiY2RlZg=="
  private static let newKey = "YWJjZGVmMDEyMzQ1Njc4OQ=="
  private static let old = "server: true\nencrypt: \(oldKey)\nbind-addr: ':1'"
  private static let new = "server: true\nencrypt: \(newKey)\nbind-addr: ':2'"

  private func machine(_ own: String = "", dkron: String?) -> TestMachine {
    var machine = TestMachine.file("membership: sidecar\nsidecar-dkron-config: theirs.yml\n\(own)")
    machine.files["theirs.yml"] = dkron
    return machine
  }

  private func values(of configuration: AgentConfiguration) -> [String?] {
    [configuration[Settings.encrypt]?.reveal(), configuration[Settings.sidecarAddress]]
  }

  @Test(
    "A value can be added, replaced or removed, but an empty file changes nothing",
    arguments: [
      ("server: true", new, [newKey, ":2"]), (old, new, [newKey, ":2"]), (old, "server: true", [nil, nil]),
      (old, "encrypt: ''\nbind-addr: ':1'", [nil, ":1"]), (old, "", [oldKey, ":1"]), (old, "# a\n", [oldKey, ":1"]),
      (old, "{}", [oldKey, ":1"]),
    ] as [(String, String, [String?])])
  func changes(before: String, after: String, expected: [String?]) throws {
    let running = try machine(dkron: before).load()
    #expect(values(of: try machine(dkron: after).readDkronFile(of: running)) == expected)
  }

  @Test(
    "The sidecar's own settings still come first, and are not read again",
    arguments: [
      ("encrypt: \(oldKey)", [oldKey, ":2"]), ("encrypt:", [newKey, ":2"]), ("sidecar-addr: ':3'", [newKey, ":3"]),
      ("bind-addr: ':3'", [newKey, ":3"]),
    ] as [(String, [String?])])
  func precedence(own: String, expected: [String?]) throws {
    let running = try machine(own, dkron: Self.old).load()
    #expect(values(of: try machine("[", dkron: Self.new).readDkronFile(of: running)) == expected)
  }

  @Test("A sidecar that has both settings itself keeps them, but notices that its next start would lack the file")
  func unusedFile() throws {
    let own = "encrypt: \(Self.oldKey)\nsidecar-addr: ':3'"
    let running = try machine(own, dkron: Self.old).load()
    #expect(values(of: try machine(dkron: Self.new).readDkronFile(of: running)) == [Self.oldKey, ":3"])
    #expect(throws: ConfigurationProblem.self) { try machine(dkron: nil).readDkronFile(of: running) }
    #expect(throws: (any Error).self) { try machine(own, dkron: nil).load() }
  }

  @Test(
    "The service's copy takes the place of a file only if the sidecar may not read that",
    arguments: [(old, true, [newKey, ":2"]), (old, false, [oldKey, ":1"]), (nil, false, nil)]
      as [(String?, Bool, [String?]?)])
  func copy(dkron: String?, isDenied: Bool, expected: [String?]?) throws {
    let path = "/etc/dkron/dkron.yml"
    var machine = TestMachine.file("membership: sidecar\nsidecar-dkron-config: \(path)")
    machine.files[path] = "server: true"
    let running = try machine.load()
    machine.files[path] = dkron
    machine.files["/run/dkron-sidecar\(path)/copy"] = Self.new
    machine.denied = isDenied ? [path] : []
    #expect((try? machine.load()).map(values) == expected)
    #expect((try? machine.readDkronFile(of: running)).map(values) == expected)
  }

  @Test("A configuration file that is also Dkron's is followed", arguments: ["", "dkron.yml"])
  func sharedFile(named: String) throws {
    var machine = TestMachine.file(Self.old)
    machine.environment = ["DKRON_MEMBERSHIP": "sidecar", "DKRON_SIDECAR_DKRON_CONFIG": named]
    let running = try machine.load()
    machine.files["dkron.yml"] = Self.new
    let followed = try machine.readDkronFile(of: running)
    #expect(values(of: followed) == [Self.newKey, ":2"])
    #expect(followed.changes(to: try machine.load()).isEmpty)
  }

  @Test(
    "A missing or invalid file is an error without the key",
    arguments: [
      (nil, "theirs.yml does not exist"), ("encrypt: canary", "theirs.yml:1:10: "),
      ("encrypt: \"canary", "theirs.yml:1:"), ("bind-addr: ':99999'", "theirs.yml:1:12: "),
      ("bind-addr: 127.0.0.1:7001\n  canary0123456789abcdeQ==", "theirs.yml:1:12: "),
    ] as [(String?, String)])
  func mistakes(dkron: String?, expected: String) throws {
    let running = try machine(dkron: Self.old).load()
    let error = try #require(throws: ConfigurationProblem.self) { try machine(dkron: dkron).readDkronFile(of: running) }
    #expect(error.description.contains(expected))
    #expect(!error.description.contains("canary"))
  }

  @Test(
    "At a reload, only the sidecar's own new values need a restart",
    arguments: [("", [], "encrypt"), ("encrypt: \(newKey)", ["encrypt"], "keeps its sidecar-addr until")]
      as [(String, [String], String)])
  func reload(own: String, changed: [String], warning: String) throws {
    let running = try machine(dkron: Self.old).load()
    let stored = try machine(own, dkron: Self.new).load()
    #expect(running.changes(to: stored.withDkronValues(of: running)).map(\.key) == changed)
    #expect(stored.warningAboutDkronValues(unusedBy: running)?.description.contains(warning) == true)
  }

  @Test("Another path to Dkron's file needs a restart")
  func otherPath() throws {
    let running = try machine(dkron: Self.old).load()
    var other = TestMachine.file("membership: sidecar\nsidecar-dkron-config: other.yml")
    other.files["other.yml"] = Self.new
    #expect(running.reloading(try other.load()).dkronFile?.path == "theirs.yml")
  }
}
