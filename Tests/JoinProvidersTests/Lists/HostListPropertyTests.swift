import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@Suite struct HostListPropertyTests {
  @Test(
    "A random inventory gives exactly its hosts, or an error and no other host",
    arguments: RandomInventory.Format.allCases)
  func exactOrError(format: RandomInventory.Format) async {
    var errorCount = 0
    let seeds = LongTests.sample(0..<300 as Range<UInt64>, step: 7)
    for seed in seeds {
      var inventory = RandomInventory(seed: seed)
      let text = inventory.text(as: format)
      let result = await ListResult(text, inventory.options)
      let found = result.pages.addresses + result.pages.flatMap(\.hosts).map(\.description)
      let context: Comment = "seed \(seed), \(inventory.options): \(found), \(result.problem)\n\(text)"
      if result.error == nil {
        #expect(found == inventory.addresses, context)
      } else {
        errorCount += 1
        #expect(!inventory.isValid && Set(found).isSubset(of: inventory.addresses), context)
        // The error names a line, a host or a value, or else asks for the column.
        #expect(result.problem.contains(/line \d+: |host \d+: |'.+' is |path=/), context)
      }
      #expect(result.pages.flatMap(\.warnings) == [], context)
    }
    #expect((10...90).contains(100 * errorCount / seeds.count), "the lists should have both outcomes")
  }
}
