import JoinMembership
import Testing

@Suite("The warning that clusters have merged")
struct MergeWarningTests {
  private static func plain(_ hosts: UInt8...) -> [Member] { hosts.map { member($0, ["role": "web"]) } }

  private static let sides: [(own: [Member], seed: [Member], warnings: Int)] = [
    (servers(1, 2, 3), servers(11, 12, 13), 1), (servers(1, expect: 1), servers(11, expect: 1), 1),
    (plain(1, 2, 3), plain(11, 12, 13), 1), (plain(1, 2), plain(11, 12, 13), 0),
    (plain(1, 2, 3) + failed(plain(11)), plain(11, 12, 13), 0), (servers(1, 2, 3), servers(11), 0),
    (servers(1), servers(11, 12, 13), 0), (workers(1, 2, 3), servers(11, 12, 13), 0),
    (servers(1, 2, 3) + failed(servers(11, 12, 13)), servers(11, 12, 13), 0),
  ]

  @Test("It comes once, whether the members or the result of the join come first", arguments: sides, [true, false])
  func warning(sides: (own: [Member], seed: [Member], warnings: Int), listsFirst: Bool) {
    var situation = Situation("", .running, "", own: sides.own, seed: sides.seed) { $0.watch(for: 0) }
    situation.terms.source = .command
    var memory = situation.terms.memory
    var run = situation.terms.run
    let census = Census(local: sides.own[0], others: LiveMembers(among: Array(sides.own[1...]) + sides.seed))
    var warnings = listsFirst ? [memory.observe(census, during: &run, at: 1)] : []
    memory.learn(from: ExchangeResult(.joined(name: nil), situation.verdict), during: &run, at: 1)
    warnings += [1, 2].map { memory.observe(census, during: &run, at: $0) }
    #expect(warnings.count { $0?.min()?.name == "n11" } == sides.warnings)
    #expect(memory.strangers.all.isEmpty && memory.strangeWorkers.all.isEmpty)
  }
}
