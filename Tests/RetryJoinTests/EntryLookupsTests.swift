import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import RetryJoin

@Suite("What the loop's lookups have found, for other readers")
struct EntryLookupsTests {
  @Test("The sample has the first seeds, and those of this machine")
  func sample() async {
    let seeds = (0..<KnownSeeds.limit + 9).map { Seed.host(2, port: UInt16(1000 + $0)) }
    let capabilities = DriverCapabilities(localAddresses: { LocalAddresses(interfaces: [Seed.host(9).address]) })
    let found = EntryLookups(
      [ScriptedSource("a", .seeds(seeds + [.host(9)]))], capabilities: capabilities)
    _ = await found.lookUp(0, demand: nil) { _ in }
    #expect(Set(found.sample) == Set(seeds.prefix(KnownSeeds.limit) + [.host(9)]))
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
    let found = EntryLookups(entries, capabilities: capabilities)
    for index in [0, 1, 0] { _ = await found.lookUp(index, demand: nil) { _ in } }
    #expect(forgotten.current == [])
    _ = await found.lookUp(0, demand: nil) { _ in }
    #expect(forgotten.current == [[Seed.host(2).address]])
  }
}
