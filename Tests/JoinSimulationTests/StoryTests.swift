import JoinSimulation
import Testing

@Suite("Random stories of one or two clusters", .serialized)
struct StoryTests {
  @Test("The referee finds stories in which only the own join is right", arguments: [70, 236, 612] as [UInt64])
  func worse(seed: UInt64) {
    #expect("\(Comparison(seed: seed).result)".contains("only the own join is right"))
  }
}
