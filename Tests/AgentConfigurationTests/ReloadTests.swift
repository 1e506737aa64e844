import Foundation
import Testing

@testable import AgentConfiguration
@testable import JoinDiscovery

@Suite("Reload")
struct ReloadTests {
  private static func key(_ byte: UInt8) -> String { Data(repeating: byte, count: 32).base64EncodedString() }

  private func change(_ old: String, to new: String) throws -> (changes: [SettingChange], after: AgentConfiguration) {
    let (old, new) = (try TestMachine.file(old).load(), try TestMachine.file(new).load())
    return (old.changes(to: new), old.reloading(new))
  }

  @Test("A reload applies only settings that need no restart")
  func applies() throws {
    let (changes, after) = try change(
      "retry-join: [10.0.0.1]\nleave-timeout: 5s\nlog-level: info\n",
      to: "retry-join: [10.0.0.2]\nleave-timeout: 6s\nlog-level: debug\ntags: {a: b}\n")
    #expect(
      changes.map(\.description) == ["retry-join", "tags", "leave-timeout (5s → 6s)", "log-level (info → debug)"])
    #expect(changes.filter(\.needsRestart).map(\.key) == ["leave-timeout"])
    #expect(after[Settings.leaveTimeout] == .seconds(5))
    #expect(after[Settings.logLevel] == .debug)
    #expect(after[Settings.tags] == ["a": "b"])
    #expect(after[Settings.retryJoin].map(\.entry.revealedText) == ["10.0.0.2"])
    #expect(ConfigurationPrinter.render(after).contains("leave-timeout: 5s "))
  }

  @Test(
    "The change of a secret shows only the key of the setting, and the same secret is not a change",
    arguments: [
      ("encrypt: \(key(1))", "encrypt: \(key(2))", "encrypt"),
      (
        "retry-join: ['provider=aws tag_key=a access_key_id=k secret_access_key=canary-1']",
        "retry-join: ['provider=aws tag_key=a access_key_id=k secret_access_key=canary-2']",
        "retry-join"
      ),
    ])
  func secrets(old: String, new: String, key: String) throws {
    let changes = try change(old, to: new).changes
    #expect(changes.map(\.description) == [key])
    #expect(!"\(changes)".contains("canary"))
    #expect(try change(new, to: new).changes.isEmpty)
  }
}
