import FoundationEssentials
import Testing

@testable import DkronAgent

@Suite("Commands that a text suggests")
struct SuggestedCommandsTests {
  @Test(
    "Those for an agent get its folder",
    arguments: [
      ("run 'dkron reload', or 'dkron join'", "run 'dkron reload --data-dir /a', or 'dkron join --data-dir /a'"),
      ("'dkron-sidecar keys use 1'", "'dkron-sidecar keys use 1 --data-dir /a'"),
      (#"'dkron force-leave it\'s' there"#, #"'dkron force-leave it\'s --data-dir /a' there"#),
      ("'dkron doctor --data-dir /b'", nil), ("Dkron's own 'dkron raft list-peers'", nil), ("'dkron discover'", nil),
      ("the node 'dkron-0'", nil), ("the node 'dkron'", nil), ("'dkron reload", nil),
    ] as [(String, String?)])
  func folder(text: String, expected: String?) {
    #expect(SuggestedCommands(folder: "/a").completing(text) == expected ?? text)
  }

  @Test("A JSON document stays valid")
  func json() throws {
    let json = SuggestedCommands(folder: "/a b", needsSudo: true).completing(json: #"["run 'dkron reload'"]"#)
    let texts = try JSONDecoder().decode([String].self, from: Data(json.utf8))
    #expect(texts == [#"run 'sudo dkron reload --data-dir "/a b"'"#])
  }

  @Test("An agent names its folder unless that is a usual one", arguments: ["dkron.data", "/var/lib/dkron", "/a", "a"])
  func ofAgent(folder: String) {
    let absolute = ["/a": "/a", "a": FileManager.default.currentDirectoryPath + "/a"][folder]
    let flag = absolute.map { " " + LocalAgent.flag(for: $0) } ?? ""
    #expect(SuggestedCommands(ofAgentIn: folder).completing("'dkron reload'") == "'dkron reload\(flag)'")
  }
}
