import JoinPrimitives
import Testing

@testable import AgentConfiguration
@testable import JoinDiscovery

@Suite("Precedence")
struct PrecedenceTests {
  /// The sources that set `retry-max`, and the expected value with its origin.
  struct Row: Sendable, CustomTestStringConvertible {
    var flag = false
    var variable = false
    var file = false
    let value: Int
    let origin: String

    var testDescription: String { origin }
  }

  static let rows: [Row] = [
    Row(value: 0, origin: "default"),
    Row(file: true, value: 3, origin: "dkron.yml:1:12"),
    Row(variable: true, value: 2, origin: "DKRON_RETRY_MAX"),
    Row(variable: true, file: true, value: 2, origin: "DKRON_RETRY_MAX"),
    Row(flag: true, value: 1, origin: "--retry-max"),
    Row(flag: true, file: true, value: 1, origin: "--retry-max"),
    Row(flag: true, variable: true, value: 1, origin: "--retry-max"),
    Row(flag: true, variable: true, file: true, value: 1, origin: "--retry-max"),
  ]

  @Test("Flags override variables, variables override the file, and the file overrides defaults", arguments: rows)
  func precedence(_ row: Row) throws {
    var machine = TestMachine.file(row.file ? "retry-max: 3\n" : "{}")
    if row.variable { machine.environment["DKRON_RETRY_MAX"] = "2" }
    if row.flag { machine.flags = [FlagValue("retry-max", ["1"])] }
    let loaded = try machine.load()
    #expect(loaded[Settings.retryMax] == row.value)
    #expect(loaded.origin(of: "retry-max").description == row.origin)
  }

  @Test("Without flags, variables and a file, the defaults apply")
  func defaults() throws {
    let configuration = try TestMachine().load()
    #expect(configuration[Settings.bindAddress] == nil)
    #expect(configuration[Settings.httpAddress] == ":8080")
    #expect(configuration[Settings.retryInterval] == .seconds(30))
    #expect(configuration[Settings.retryMax] == 0)
    #expect(configuration[Settings.retryDeadline] == .zero)
    #expect(configuration[Settings.retryExhausted] == .exit)
    #expect(configuration[Settings.leaveTimeout] == .seconds(12))
    #expect(configuration[Settings.profile] == .lan)
    #expect(configuration[Settings.membership] == .gossip)
    #expect(configuration[Settings.serfRPCAddress].description == "127.0.0.1:7373")
    #expect(configuration[Settings.nodeName] == "host-1")
    #expect(configuration[Settings.joinPort] == nil)
    #expect(
      configuration[Settings.retryJoin].isEmpty && configuration[Settings.joinOnce].isEmpty
        && configuration[Settings.tags].isEmpty)
    #expect(configuration.file == nil && configuration.warnings.isEmpty)
  }

  @Test("A variable replaces the whole list or mapping of the file")
  func wholeReplacement() throws {
    var machine = TestMachine.file("retry-join: [10.0.0.1, 10.0.0.2]\ntags: {a: 1, b: 2}\n")
    machine.environment = ["DKRON_RETRY_JOIN": "10.0.0.3", "DKRON_TAGS": "c=3"]
    let configuration = try machine.load()
    #expect(configuration[Settings.retryJoin].map(\.entry.description) == ["10.0.0.3"])
    #expect(configuration[Settings.tags] == ["c": "3"])
  }

  @Test("Each entry has its own origin")
  func entryOrigins() throws {
    let text = "retry-join:\n  - 10.0.0.1\n  - provider: aws\n    tag_key: dkron\n  - 10.0.0.2,10.0.0.3\n"
    let entries = try TestMachine.file(text).load()[Settings.retryJoin]
    #expect(
      entries.map { "\($0.origin) \($0.entry.redacted(using: ProviderRegistry([CloudProvider.self])))" } == [
        "dkron.yml:2:5 10.0.0.1", "dkron.yml:3:5 provider=aws tag_key=dkron", "dkron.yml:5:5 10.0.0.2",
        "dkron.yml:5:5 10.0.0.3",
      ])
  }

  @Test("join has an effect only without retry-join")
  func join() throws {
    let joinOnly = try TestMachine(flags: [FlagValue("join", ["10.0.0.1"])]).load()
    #expect(joinOnly.entries.map(\.entry.description) == ["10.0.0.1"] && joinOnly.warnings.isEmpty)
    let both = try TestMachine(flags: [FlagValue("join", ["10.0.0.1"]), FlagValue("retry-join", ["10.0.0.2"])]).load()
    #expect(both.entries.map(\.entry.description) == ["10.0.0.2"])
    #expect(both.warnings == ["--join: join has no effect, because retry-join is set"])
  }

  @Test("An entry can be a mapping that contains mappings")
  func nestedMapping() throws {
    let text = """
      retry-join:
        provider: aws
        tag_key: dkron
        tag: {role: server, "odd key": "a b"}
        addr_type: public_v4
      """
    let entries = try TestMachine.file(text).load()[Settings.retryJoin].map(\.entry.revealedText)
    #expect(
      entries == [#"provider=aws tag_key=dkron tag.role=server "tag.odd key"="a b" addr_type=public_v4"#])
  }
}
