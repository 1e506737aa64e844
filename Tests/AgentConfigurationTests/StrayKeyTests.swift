import JoinPrimitives
import Testing

@testable import AgentConfiguration

@Suite("A gossip key in the wrong place")
struct StrayKeyTests {
  static let keys = [
    "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NT/+",
    "MDEyMzQ1Njc4OWFiY2RlZg==", "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3", "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=",
  ]

  /// Returns the errors, or else the warnings and the printed configuration.
  private func output(of machine: TestMachine) -> String {
    guard let loaded = try? machine.load() else { return machine.errorText }
    return "\(loaded.warnings)\(ConfigurationPrinter.render(loaded))"
  }

  @Test("On a line of its own below a setting, it is an error that does not show it", arguments: keys)
  func belowSetting(key: String) {
    for setting in Settings.all where setting.kind != .entries && setting.kind != .tags {
      let errors = TestMachine.file("\(setting.key): a=b\n  \(key)\n").errorText
      let cause = setting.kind == .keys ? "the key begins with" : "the value seems to contain a gossip key"
      #expect(errors.contains("\(setting.key): \(cause)"), "\(errors)")
      #expect(!errors.contains(key.prefix(16)))
    }
  }

  @Test(
    "No error, warning or printed configuration shows it",
    arguments: [
      "log-level: KEY", "retry-max: KEY", "bind-addr: 127.0.0.1:KEY", "http-allow: KEY", "KEY:", "tags: KEY",
      "retry-join:\n  KEY", "tags: {KEY: a}", "tags:\n  role: web\n    KEY", "tags:\n- a=b\n  KEY",
      "cluster-label: \"blue\n  encrypt: KEY\"", "retry-join:\n- 10.0.0.5\n  KEY",
      "retry-join:\n- provider=aws tag_key=a addr_type=\n  KEY", "retry-join: [{provider: aws, KEY}]",
      "retry-join:\n- provider: aws\n  tag_key: a\n    KEY", "retry-join:\n- provider: aws\n  addr_type: a\n    KEY",
    ], keys)
  func hidden(text: String, key: String) {
    let output = output(of: .file(text.replacing("KEY", with: key)))
    #expect(!output.isEmpty)
    #expect(!output.lowercased().contains(key.prefix(16).lowercased()), "\(output)")
  }

  @Test("Below a tag, it is not sent, and causes a warning", arguments: ["role: web", "- role=web", "role=web"], keys)
  func belowTag(tag: String, key: String) throws {
    let loaded = try TestMachine.file("tags:\n  \(tag)\n    \(key)\n").load()
    #expect(!"\(loaded[Settings.tags])".contains(key.prefix(16)))
    #expect(loaded.warnings.contains { $0.contains("ignored a tag that seems to contain a gossip key") })
  }

  @Test("The whole value of a tag may look like one, as a public key does", arguments: keys)
  func publicKey(key: String) throws {
    for text in ["tags: {wireguard: \(key)}", "tags: role=web wireguard=\(key)"] {
      #expect(try TestMachine.file(text).load()[Settings.tags]["wireguard"] == key)
    }
  }

  @Test(
    "Ordinary words stay",
    arguments: [
      "", "a = b ==", "0123456789abcdef0123456789abcdef", "/srv/my data/Cluster01/production/agents",
    ])
  func ordinary(text: String) {
    #expect(Secret.withoutGossipKeys(text) == text)
  }
}
