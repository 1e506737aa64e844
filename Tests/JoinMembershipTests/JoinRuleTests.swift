import Foundation
import JoinMembership
import JoinPrimitives
import Testing

let blue = servers(1, 2, 3)
let green = servers(11, 12, 13)
let worker = workers(5)
let single = servers(1, expect: 1)
let otherSingle = servers(11, expect: 1)

@Suite("The rules of the join decision")
struct JoinRuleTests {
  static let start: [Situation] = [
    .init("a cluster", .start, "join", own: worker, seed: blue),
    .init("a lone server", .start, "join", own: servers(1), seed: servers(2)),
    .init("another region", .start, "join", own: blue, seed: servers(11, 12, 13, region: "west")),
    .init("after the file of the package", .start, "join", own: workers(1), seed: green) { $0.remember(single) },
    .init("other seeds are read first", .start, "unreadSeeds", own: servers(1), seed: servers(2)) {
      $0.terms.mayPostpone = true
    },
    .init("a cluster before lone nodes", .start, "betterSeed", own: servers(1), seed: servers(2)) {
      $0.rivals = [green]
    },
    .init("the one that lists it", .start, "betterSeed", own: worker, seed: green) {
      $0.rivals = [single + failed(worker)]
    },
    .init("not one that lists a namesake", .start, "join", own: worker, seed: green) {
      $0.rivals = [single + moved(worker, to: 9)]
    },
    .init("nor a stranger whose namesake has died", .start, "join", own: servers(1), seed: servers(2, 3, 4)) {
      $0.remember(blue, strangers: green + moved(servers(1), to: 9))
      $0.rivals = [green + failed(moved(servers(1), to: 9))]
    },
    .init("also if that was a worker", .start, "join", own: worker, seed: blue) {
      $0.remember(blue, strangers: green + moved(worker, to: 9))
      $0.rivals = [green + failed(moved(worker, to: 9))]
    },
    .init("but a stranger that lists this very node", .start, "betterSeed", own: worker, seed: blue) {
      $0.remember(blue, strangers: green)
      $0.rivals = [green + failed(worker)]
    },
    .init("one that is no stranger", .start, "join", own: worker, seed: single) {
      $0.remember(strangers: green)
      $0.rivals = [green]
    },
    .init("its own servers at new addresses", .start, "betterSeed", own: worker, seed: green) {
      $0.remember(blue)
      $0.rivals = [moved(blue, to: 21)]
    },
    .init("the most servers", .start, "join", own: worker, seed: blue) { $0.rivals = [otherSingle] },
    .init("not the fewest", .start, "betterSeed", own: worker, seed: otherSingle) { $0.rivals = [blue] },
    .init("neither of equal ones", .start, "equalClusters", own: worker, seed: green) {
      $0.rivals = [servers(1, 2) + failed(servers(3))]
    },
    .init("three minutes after a meeting", .start, "join", own: servers(1, 2, expect: nil), seed: green) {
      $0.watch(for: 180)
    },
  ]

  static let onlyStranger: [Situation] = [
    stranger("at once", "join", own: worker) { _ in },
    stranger("one of its own is down", "join", own: worker) { $0.findDown(12) },
    stranger("another seed is down", "ownClusterMayReturn", own: worker, waited: 44) { $0.findDown(2) },
    stranger("a lookup has failed", "ownClusterMayReturn", own: worker) { $0.terms.lacksLookup = true },
    stranger("after 45 s", "join", own: worker, waited: 45) { $0.findDown(2) },
    stranger("a server waits for its own", "ownClusterMayReturn", own: servers(1), waited: 900) { $0.findDown(2) },
    stranger("but for no other seed", "join", own: servers(1), waited: 45) { $0.findDown(7) },
    stranger("before an unknown lone server", "join", own: servers(1)) { $0.rivals = [servers(7)] },
    stranger("not beside an own server", "twoClusters", own: servers(1)) { $0.rivals = [servers(2)] },
  ]

  static let givenUp: [Situation] = [
    givenUp("a Consul server prefers its own to those that its clients have followed", .onlyStranger, "twoClusters") {
      $0.rivals = [consul(servers(2))]
    },
    givenUp("but joins them if it finds nothing else", .onlyStranger, "join") { _ in },
    .init("a wiped Dkron server prefers the cluster", .start, "join", own: servers(1), seed: green + left(blue)) {
      $0.remember(blue)
      $0.rivals = [servers(2)]
    },
  ]

  private static func left(_ members: [Member]) -> [Member] { failed(members, as: .left) }

  private static func consul(_ members: [Member]) -> [Member] {
    members.map {
      let tags = ["role": $0.isServer ? "consul" : "node", "vsn": "2", "dc": "dc1", "expect": "3"]
      return Member(name: $0.name, address: $0.address, port: $0.port, tags: tags)
    }
  }

  private static func givenUp(
    _ description: String, _ rule: JoinRule, _ answer: String, change: (inout Situation) -> Void
  ) -> Situation {
    .init(description, rule, answer, own: consul(servers(1)), seed: consul(worker + green) + left(consul(blue))) {
      $0.remember(consul(blue))
      change(&$0)
    }
  }

  private static func stranger(
    _ description: String, _ answer: String, own: [Member], waited: Int = 0, change: (inout Situation) -> Void
  ) -> Situation {
    Situation(description, .onlyStranger, answer, own: own, seed: green) {
      $0.remember(blue, strangers: green)
      $0.terms.wait = (.onlyStranger, .seconds(waited))
      change(&$0)
    }
  }

  static let selfElected: [Situation] = [
    .init("the server that it replaces", .selfElected, "join", own: single, seed: otherSingle + worker),
    .init("servers without expect", .selfElected, "join", own: single, seed: servers(2, 3, expect: nil)),
    .init("no cluster that expects more", .selfElected, "twoClusters", own: single, seed: green),
    .init("unless that lists it", .selfElected, "join", own: single, seed: green + failed(single)),
    .init("nor a lesser one beside it", .selfElected, "twoClusters", own: single, seed: servers(2, expect: 1)) {
      $0.rivals = [green]
    },
    .init("no stranger", .selfElected, "twoClusters", own: single, seed: otherSingle) {
      $0.remember(strangers: otherSingle)
    },
    .init("none if it has had members", .selfElected, "twoClusters", own: single, seed: otherSingle) {
      $0.remember(single + worker)
    },
  ]

  static let running: [Situation] = [
    .init("another cluster", .running, "twoClusters", own: servers(1, 2) + failed(servers(3)), seed: green),
    .init("one with the same names", .running, "twoClusters", own: blue, seed: moved(blue, to: 21)),
    .init("one with its former worker", .running, "twoClusters", own: blue + failed(worker), seed: worker + green),
    .init("after its first attempt", .running, "twoClusters", own: single, seed: otherSingle) { $0.watch(for: 0) },
    .init("later after a meeting", .running, "twoClusters", own: servers(1, 2, expect: nil), seed: green) {
      $0.watch(for: 181)
    },
    .init("servers that were split off", .running, "twoClusters", own: single + worker, seed: otherSingle) {
      $0.remember(single + otherSingle)
    },
    .init("also after a failure", .running, "twoClusters", own: servers(1, 2) + failed(servers(3)), seed: green) {
      $0.remember(blue + green)
    },
    .init("or a leave", .running, "twoClusters", own: servers(1, 2) + failed(servers(3), as: .left), seed: green) {
      $0.remember(blue + green)
    },
    .init("a new server", .running, "newcomer", own: blue, seed: servers(11)),
    .init("a worker carries no server along", .running, "newcomer", own: worker + servers(1), seed: green),
    .init("a server waits for its own", .running, "newcomer", own: servers(1), seed: green) {
      $0.remember(blue)
      $0.findDown(2)
      $0.watch(for: 0)
    },
    .init("the rest of a partition", .running, "join", own: blue + failed(green), seed: green + failed(blue)),
    .init("a moved server", .running, "join", own: servers(1, 2) + failed(servers(3)), seed: moved(servers(3), to: 9)),
    .init("a new worker", .running, "join", own: blue, seed: worker),
    .init("one whose servers are dead", .running, "join", own: blue, seed: worker + failed(green)),
    .init("none of a stranger", .running, "twoClusters", own: blue, seed: worker) {
      $0.remember(blue, strangers: green + worker)
    },
  ]

  static let savedPeer: [Situation] = [
    saved("one that lists this node", .start, "join", seed: blue + failed(worker)),
    saved("one that does not", .savedPeer, "unknownNode", seed: blue),
    saved("unless a lookup has failed", .start, "join", seed: blue, lacksLookup: true),
    saved("another name", .savedPeer, "unknownNode", seed: blue + failed(worker), name: "n2"),
    saved("other servers", .savedPeer, "unknownNode", seed: workers(1) + green, lacksLookup: true),
    saved("an older file", .start, "join", seed: workers(2), name: nil, lacksLookup: true),
    saved("an older file, no known name", .savedPeer, "unknownNode", seed: workers(9), name: nil, lacksLookup: true),
  ]

  private static func saved(
    _ description: String, _ rule: JoinRule, _ answer: String, seed: [Member], name: String? = "n1",
    lacksLookup: Bool = false
  ) -> Situation {
    Situation("a saved peer: \(description)", rule, answer, own: worker, seed: seed) {
      $0.remember(blue)
      $0.terms.source = .memory
      $0.terms.name = name
      $0.terms.lacksLookup = lacksLookup
    }
  }

  static let otherVoters: [Situation] = [
    voting("an old server finds its successors", .otherVoters, "otherVoters", own: blue),
    voting("through one of their workers", .otherVoters, "otherVoters", own: blue, seed: worker + green),
    voting("a wiped server", .start, "join", own: []),
    voting("a server whose vote was removed", .start, "join", own: servers(1, 11, 12)),
    .init("servers that have no voters yet", .start, "join", own: servers(1), seed: green) { $0.voters.own = blue },
    .init("two that have elected themselves", .otherVoters, "twoClusters", own: single, seed: otherSingle + worker) {
      $0.voters = (single, otherSingle)
    },
    .init("another region", .start, "join", own: servers(1), seed: servers(11, 12, 13, region: "west")) {
      $0.voters = (blue, green)
    },
  ]

  private static func voting(
    _ description: String, _ rule: JoinRule, _ answer: String, own: [Member], seed: [Member] = green
  ) -> Situation {
    Situation(description, rule, answer, own: servers(1), seed: seed) { $0.voters = (own, green) }
  }

  static let others: [Situation] = [
    .init("any node", .noServers, "join", own: [member(1, ["role": "web"])], seed: [member(2, ["role": "web"])]),
    .init("no port", .unfinishedStart, "startingDkron", own: blue, seed: [member(5, ["port": nil])]),
    .init("one of the seed", .silentServer, "silentServer", own: servers(4), seed: blue) { $0.silent = servers(3) },
    .init("two workers", .nameConflict, "duplicateName", own: blue + worker, seed: moved(worker, to: 9)),
    .init("Consul", .otherProduct, "otherProduct", own: worker, seed: [member(2, ["role": "node", "vsn": "2"])]),
  ]

  static let all = Array(
    [start, onlyStranger, givenUp, selfElected, running, savedPeer, serversLost, evidence, otherVoters, others].joined()
  )

  @Test("Each situation has its rule and its answer", arguments: all)
  func verdict(situation: Situation) {
    let verdict = situation.verdict
    let answer = verdict.obstacle.map { String("\($0)".prefix { $0 != "(" }) } ?? "join"
    #expect(verdict.rule == situation.rule)
    #expect(answer == situation.answer)
    #expect(verdict.run == situation.terms.run.number)
  }

  @Test("There are at most twelve, each with a situation and a row in the manual")
  func names() throws {
    let page = URL(filePath: #filePath).appending(path: "../../../docs/internals/joining.md").standardized
    let manual = try String(contentsOf: page, encoding: .utf8)
    #expect(JoinRule.allCases.count <= 12)
    #expect(Set(Self.all.map(\.rule)) == Set(JoinRule.allCases))
    #expect(JoinRule.allCases.filter { !manual.contains("| `\($0.rawValue)` |") } == [])
  }

  @Test(
    "Where a refusal names dkron join, that joins",
    arguments: all.filter {
      $0.verdict.obstacle?.fault(side: "this node").explanation.remedy.contains("'dkron join") == true
    })
  func command(situation: Situation) {
    var situation = situation
    situation.terms.allowsMerge =
      situation.verdict.obstacle?.fault(side: "this node").explanation.remedy.contains("--merge") == true
    situation.terms.source = .command
    let verdict = situation.verdict
    #expect(verdict.answer == .join || situation.own[0].name == situation.seed[0].name && verdict.rule == .nameConflict)
  }

  @Test(
    "A command merges two clusters only if that is confirmed",
    arguments: [
      Situation("workers", .running, "twoClusters", own: worker + blue, seed: workers(15) + green),
      Situation("single servers", .running, "twoClusters", own: worker + single, seed: otherSingle),
      voting("a restarted server", .otherVoters, "otherVoters", own: blue),
    ])
  func merge(situation: Situation) {
    var situation = situation
    situation.terms.source = .command
    #expect(situation.verdict.obstacle.map { "\($0)".hasPrefix(situation.answer) } == true)
    situation.terms.allowsMerge = true
    #expect(situation.verdict.answer == .join && situation.verdict.abandonedMembers == [])
  }

  @Test("A worker between two servers that have elected themselves names bootstrap-expect")
  func selfElectedServers() throws {
    let situation = Situation("", .start, "", own: worker, seed: otherSingle) { $0.rivals = [single] }
    let obstacle = try #require(situation.verdict.obstacle)
    #expect(obstacle.fault(side: "").summary.contains("elected itself"))
    #expect(obstacle.fault(side: "this node").explanation.remedy.contains("bootstrap-expect"))
  }

  @Test(
    "Only a server that has elected itself beside another leader must lose its data",
    arguments: [
      (blue, green, "at the risk of their data"), (blue, otherSingle, "empty data-dir"),
      (single + worker, servers(11, 12, expect: nil), "on purpose with 'dkron join --merge 10.0.0.11:8946'"),
      (worker + failed(single), otherSingle, "gone for good, run 'dkron join 10.0.0.11:8946'"),
    ])
  func remedy(own: [Member], seed: [Member], words: String) throws {
    let situation = Situation("", .running, "", own: own, seed: seed) { $0.remember(strangers: seed) }
    let text = try #require(situation.verdict.obstacle).fault(side: "this node").explanation.description
    #expect(text.contains(words))
    #expect(text.contains("empty data-dir") != text.contains("dkron join"))
  }
}
