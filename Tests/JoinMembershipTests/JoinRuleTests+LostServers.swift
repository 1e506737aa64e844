import JoinMembership
import JoinPrimitives
import Testing

// The rules for a node that has lost all its servers.
extension JoinRuleTests {
  static let serversLost: [Situation] = [
    .init("while they are listed", .serversLost, "silentServer", own: worker + blue, seed: green) { $0.silent = blue },
    .init("new servers", .serversLost, "join", own: worker + failed(blue), seed: green) { $0.stopped = blue },
    .init("no stranger", .serversLost, "twoClusters", own: worker + failed(blue), seed: green) {
      $0.remember(blue, strangers: green)
    },
    .init("with a former stranger among them", .serversLost, "join", own: worker + failed(blue), seed: green) {
      $0.remember(blue, strangers: otherSingle)
      $0.stopped = blue
    },
    .init("nor after they have left", .serversLost, "twoClusters", own: worker + failed(blue, as: .left), seed: green) {
      $0.remember(blue, strangers: green)
    },
    lost("the entries no longer find them", "join") { _ in },
    lost("they find one", "serversMayReturn", waited: 44) { $0.find(servers(2)) },
    lost("a lookup has failed", "serversMayReturn") { $0.terms.lacksLookup = true },
    lost("a list keeps them for 45 s", "join", waited: 45) { $0.find(blue) },
    lost("a cluster with their names", "serversMayReturn", seed: moved(blue, to: 21)) { $0.find(blue) },
    lost("one that lists this node", "join", seed: green + failed(worker)) { $0.find(blue) },
    lost("a lone server", "join", seed: servers(11)) { $0.find(blue) },
    lost("a replacement reuses the address", "join", seed: servers(11, 12) + moved(servers(13), to: 2)) {
      $0.find(servers(2))
    },
    lost("but not all addresses", "serversMayReturn", seed: servers(11, 12) + moved(servers(13), to: 2)) {
      $0.find(blue)
    },
    lost("any other node answers there", "join") {
      $0.find(servers(2))
      $0.rivals = [moved(workers(9), to: 2)]
    },
    lost("no second wait after that for a name", "join") {
      $0.find(blue)
      $0.terms.wait = (.nameConflict, .seconds(1))
    },
  ]

  private static func lost(
    _ description: String, _ answer: String, seed: [Member] = green, waited: Int = 0, change: (inout Situation) -> Void
  ) -> Situation {
    Situation(description, .serversLost, answer, own: worker + failed(blue), seed: seed) {
      $0.remember(blue)
      $0.stopped = blue
      $0.terms.wait = (.serversLost, .seconds(waited))
      change(&$0)
    }
  }

  static let evidence: [Situation] = [
    lost("silence is no evidence", "serversMayRun") { $0.stopped = [] },
    lost("not even after a long time", "serversMayRun", waited: 900) { $0.stopped = [] },
    lost("each server needs evidence", "serversMayRun") { $0.stopped = servers(1, 3) },
    lost("also for a lone server", "serversMayRun", seed: servers(11)) { $0.stopped = [] },
    lost("or one that lists this node", "serversMayRun", seed: green + failed(worker)) { $0.stopped = [] },
    lost("or a cluster with one old name", "serversMayRun", seed: servers(11, 12) + moved(servers(1), to: 13)) {
      $0.stopped = []
    },
    lost("a cloud no longer lists the silent one", "join") {
      $0.stopped = servers(1, 3)
      $0.terms.stoppedServers = [KnownNode(blue[1])]
    },
    lost("a running lookup may still bring evidence", "unreadSeeds") {
      $0.stopped = []
      $0.terms.lacksLookup = true
      $0.terms.mayPostpone = true
    },
    lost("old names need none", "join", seed: moved(blue, to: 21)) { $0.stopped = [] },
    lost("the option needs none", "join") {
      $0.stopped = []
      $0.terms.followsWithoutEvidence = true
    },
    lost("but keeps the wait", "serversMayReturn") {
      $0.find(blue)
      $0.terms.followsWithoutEvidence = true
    },
    .init("servers that have left need none", .serversLost, "join", own: worker + failed(blue, as: .left), seed: green)
    {
      $0.remember(blue + servers(4))
    },
    .init("forgotten servers do", .serversLost, "serversMayRun", own: worker, seed: green) { situation in
      var earlier = Situation("", .running, "", own: worker + blue, seed: green)
      earlier.watch(for: 0)
      situation.terms = earlier.terms
    },
  ]

  @Test("A command does not move a node away from servers that it still lists as alive")
  func earlyCommand() {
    let situation = Situation("", .serversLost, "", own: worker + blue, seed: green) {
      $0.silent = blue
      $0.terms.source = .command
    }
    #expect(situation.verdict.answer == .wait(.silentServer(KnownNode(blue[0]))))
  }

  @Test(
    "A node that follows gives up the failed members of its region, except those that the new cluster has",
    arguments: [
      (green, ["n1", "n2", "n3", "n6"]), (green + workers(6), ["n1", "n2", "n3"]), (moved(blue, to: 21), []),
    ], [JoinTerms.Source.entry, .command])
  func abandonedMembers(example: (seed: [Member], names: [String]), source: JoinTerms.Source) {
    let others = failed(workers(6) + servers(7, region: "west")) + failed(workers(8), as: .left) + workers(9)
    let situation = Situation("", .serversLost, "", own: worker + failed(blue) + others, seed: example.seed) {
      $0.stopped = source == .entry ? blue : []
      $0.terms.source = source
    }
    #expect(situation.verdict.answer == .join)
    #expect(situation.verdict.abandonedMembers == example.names)
  }

  @Test("A member of which only the name is left is given up unless it may be in another region", arguments: [0, 1])
  func onlyNames(otherRegions: Int) throws {
    var situation = Situation("", .serversLost, "", own: worker, seed: green)
    situation.remember(blue + servers(7, region: "west").prefix(otherRegions))
    situation.terms.source = .command
    let verdict = try JoinDecision.verdict(
      own: ClusterView(worker, otherNames: ["n1", "n6"], of: "n5"), seed: ClusterView(green, of: "n11"),
      terms: situation.terms, answers: [KnownNode(blue[0]): .silent])
    #expect(verdict.abandonedMembers == (otherRegions == 0 ? ["n1", "n6"] : ["n1"]))
  }

  @Test("Servers that have failed, and that a cloud no longer lists, are not pinged")
  func noPings() throws {
    var terms = JoinTerms()
    terms.stoppedServers = Set(blue.map(KnownNode.init))
    let verdict = try JoinDecision.verdict(
      own: ClusterView(worker + failed(blue), of: "n5"), seed: ClusterView(green, of: "n11"), terms: terms, answers: [:]
    )
    #expect(verdict.answer == .join)
  }

  @Test("Without evidence, the new servers do not become strangers, and no member is given up")
  func noEvidence() {
    let verdict = Self.evidence[0].verdict
    #expect(verdict.strangers == [] && verdict.abandonedMembers == [] && verdict.side == nil)
  }
}
