import JoinSimulation
import Testing

@Suite("Random stories of one or two clusters", .serialized)
struct StoryTests {
  @Test("Nothing that must always hold is violated", arguments: Array(0..<20) as [UInt64])
  func story(seed: UInt64) {
    let (ending, lines) = Story.run(seed: seed)
    if case .violation(let rule) = ending { Issue.record("seed \(seed): \(rule)\n\(lines.joined(separator: "\n"))") }
  }

  @Test("A seed gives the same story each time")
  func repeatable() {
    let lines = Story.run(seed: 1).lines
    #expect(lines == Story.run(seed: 1).lines && lines != Story.run(seed: 2).lines)
  }
}
