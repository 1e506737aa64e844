import JoinDiscovery
import JoinPrimitives
import Testing

@testable import RetryJoin

@Suite("A lookup that must find everything")
struct CompleteLookupTests {
  private let lookup = CompleteLookup()
  private let first = ScriptedSource("a", .seeds([.host(2), .host(3, port: 9)]))

  @Test("It returns the seeds of all entries, with the join port where they have none")
  func complete() async throws {
    let found = try await lookup.run([first, ScriptedSource("b", .seeds([.host(4)]))], joinPort: 7)
    #expect(found == Set([Seed.host(2, port: 7), .host(3, port: 9), .host(4, port: 7)].map(\.endpoint)))
  }

  @Test(
    "One entry that fails or is cut short spoils it, and a refused password is not tried again",
    arguments: [(ScriptedSource.Answer.fails(.unreachable), 2), (.partial([.host(4)]), 2), (.fails(.denied), 1)])
  func incomplete(answer: ScriptedSource.Answer, lookups: Int) async {
    let second = ScriptedSource("b", answer)
    for _ in 1...2 {
      let failure = await #expect(throws: Explanation.self) {
        try await lookup.run([first, second], joinPort: 7)
      }
      #expect(failure?.description.hasPrefix("b: ") == true)
    }
    #expect(second.lookupCount == lookups)
    await lookup.reload()
    _ = try? await lookup.run([second], joinPort: 7)
    #expect(second.lookupCount == lookups + 1)
  }

  @Test("A partial result is not complete")
  func partial() async {
    let failure = await #expect(throws: Explanation.self) {
      try await lookup.run([ScriptedSource("a", .partial([.host(4)]))], joinPort: 7)
    }
    #expect(failure?.cause == "a: the results may be incomplete")
  }
}
