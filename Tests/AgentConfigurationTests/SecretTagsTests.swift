import Testing

@testable import AgentConfiguration

@Suite("Secret options that have slipped into tags")
struct SecretTagsTests {
  private static let key = "Y2FuYXJ5Y2FuYXJ5Y2FuYQ=="

  static let mistakes: [TestMachine] = [
    .file("tags:\n  rack: r7\n  encrypt: \(key)\n"), .file("tags:\n  - rack=r7\n  - Encrypt: \(key)\n"),
    .file("tags: |\n  rack=r7\n  encrypt: \(key)\n"), .file("tags:\n  rack: r7\n  gossip_key: \(key)\n"),
    .file("tags:\n  rack: r7\n  serf_rpc_auth: \(key)\n"), .file("tags:\n  rack: r7\n  mail-password: \(key)\n"),
    .file("tags:\n  rack: r7\n  retry-join: provider=cloud password=\(key)\n"),
    .file("tags:\n  rack: r7\n  retry-join: provider=http url=https://me:\(key)@a.example/\n"),
    .file(#"{"tags": {"rack": "r7", "encrypt": "\#(key)"}}"#, at: "dkron.json"),
    TestMachine(environment: ["DKRON_TAGS": "rack=r7 DKRON_ENCRYPT=\(key)"]),
    TestMachine(flags: [FlagValue("tags", ["rack=r7", "note=a encrypt=\(key)"])]),
  ]

  @Test("The secret is neither sent nor shown, and causes a warning", arguments: mistakes)
  func notSent(_ machine: TestMachine) throws {
    let loaded = try machine.load()
    #expect(loaded[Settings.tags] == ["rack": "r7"])
    #expect(loaded.warnings.count { $0.contains("ignored the secret option") } == 1)
    #expect(!(loaded.warnings.joined() + ConfigurationPrinter.render(loaded)).contains("Y2Fu"))
  }

  @Test("An error about a tag without a value does not show the secret")
  func invalidTag() {
    let error = TestMachine.file("tags: |\n  rack=r7\n  encrypt: Y2FuYXJ5\n").errorText
    #expect(error.contains("'encrypt:…' has no '='") && !error.contains("Y2Fu"))
  }

  @Test(
    "Tags that only resemble a secret option are sent",
    arguments: ["encryption=on", "key=a", "use=encrypt", "kind=token:a", "join=late"])
  func similar(tag: String) throws {
    let loaded = try TestMachine(flags: [FlagValue("tags", [tag])]).load()
    #expect(loaded[Settings.tags].count == 1 && loaded.warnings.isEmpty)
  }
}
