import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import RetryJoin

@Suite("What the loop's lookups have found, for other readers")
struct FoundSeedsTests {
  private let clock = ManualClock()

  @Test(
    "A whole result counts once, and only if all entries are complete and current",
    arguments: [
      (ScriptedSource.Answer.seeds([.host(3)]), 29, true), (.seeds([.host(3)]), 30, false),
      (.partial([.host(3)]), 0, false), (.fails(.unreachable), 0, false),
    ])
  func wholeResults(answer: ScriptedSource.Answer, seconds: Int, counts: Bool) async {
    let found = FoundSeeds(sampleLimit: 0, clock: clock)
    let entries = [ScriptedSource("a", .seeds([.host(2)])), ScriptedSource("b", answer)]
    for source in found.recording(entries, DriverCapabilities()) {
      clock.advance(by: .seconds(seconds))
      #expect(found.takeWholeResults() == nil)
      _ = await source.lookUp(demand: nil) { _ in }
    }
    #expect(found.takeWholeResults().map(Set.init) == (counts ? [.host(2), .host(3)] : nil))
    #expect(found.takeWholeResults() == nil)
  }

  @Test("The sample has the first seeds, and those of this machine")
  func sample() async {
    let found = FoundSeeds(sampleLimit: 2, clock: clock)
    let capabilities = DriverCapabilities(localAddresses: { LocalAddresses(interfaces: [Seed.host(9).address]) })
    let entry = ScriptedSource("a", .seeds((2...9).map { .host($0) }))
    _ = await found.recording([entry], capabilities)[0].lookUp(demand: nil) { _ in }
    #expect(Set(found.sample) == [.host(2), .host(3), .host(9)])
    #expect(found.takeNews())
    #expect(!found.takeNews())
  }

  @Test("The driver forgets an address once no entry finds it, but not after a failure")
  func forgets() async {
    let forgotten = AwaitableValue<[Set<IPAddress>]>([])
    var capabilities = DriverCapabilities()
    capabilities.forget = { addresses in forgotten.change { $0.append(addresses) } }
    let entries = [
      ScriptedSource("a", .seeds([.host(2), .host(3)]), .fails(.unreachable), .seeds([])),
      ScriptedSource("b", .seeds([.host(3)])),
    ]
    let sources = FoundSeeds(sampleLimit: 8, clock: clock).recording(entries, capabilities)
    for index in [0, 1, 0] { _ = await sources[index].lookUp(demand: nil) { _ in } }
    #expect(forgotten.current == [])
    _ = await sources[0].lookUp(demand: nil) { _ in }
    #expect(forgotten.current == [[Seed.host(2).address]])
  }
}
