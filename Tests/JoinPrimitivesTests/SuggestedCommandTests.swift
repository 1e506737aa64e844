import JoinPrimitives
import Testing

@Suite("Commands that a remedy suggests")
struct SuggestedCommandTests {
  @Test(
    "A command has what it needs to reach its agent",
    arguments: [
      (.init(), "'dkron reload'"), (.init(needsSudo: true), "'sudo dkron reload'"),
      (.init(dataDirectory: "/a b"), #"'dkron reload --data-dir "/a b"'"#),
    ] as [(SuggestedCommand.Target, String)])
  func target(target: SuggestedCommand.Target, text: String) {
    #expect(target.command("reload") == text)
  }
}
