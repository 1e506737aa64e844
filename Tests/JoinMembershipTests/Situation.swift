import JoinMembership
import JoinPrimitives
import Testing

/// Returns Dkron servers, named `n` and their host.
func servers(_ hosts: UInt8..., expect: Int? = 3, region: String = "global") -> [Member] {
  hosts.map { member($0, ["server": "true", "expect": expect.map(String.init), "region": region]) }
}

func workers(_ hosts: UInt8...) -> [Member] { hosts.map { member($0, [:]) } }

/// Returns a Dkron worker, except for some tags. Nil removes a tag.
func member(_ host: UInt8, _ changes: [String: String?], name: String? = nil) -> Member {
  let tags = changes.merging(["role": "dkron", "port": "6868", "region": "global"]) { change, _ in change }
  let address = IPAddress(bytes: [10, 0, 0, host]) ?? .loopbackV4
  return Member(name: name ?? "n\(host)", address: address, port: 8946, tags: tags.compactMapValues(\.self))
}

func failed(_ members: [Member], as status: Member.Status = .failed) -> [Member] {
  members.map { Member(name: $0.name, address: $0.address, port: $0.port, tags: $0.tags, status: status) }
}

/// Returns the same members at other addresses.
func moved(_ members: [Member], to first: UInt8) -> [Member] {
  zip(members, first...).map { member($1, $0.tags, name: $0.name) }
}

/// What the decision gets. The first member of each side is the node that tells of it.
struct Situation: Sendable, CustomTestStringConvertible {
  let testDescription: String
  let rule: JoinRule
  /// `join`, or the name of the obstacle.
  let answer: String
  let own: [Member]
  let seed: [Member]
  var terms = JoinTerms()
  /// The sides of other seeds.
  var rivals: [[Member]] = []
  /// The members that are listed as alive, but do not answer.
  var silent: [Member] = []
  /// The members whose ports refuse connections. All others that do not run are silent.
  var stopped: [Member] = []
  /// The Raft voters that the servers of both sides tell.
  var voters: (own: [Member], seed: [Member]) = ([], [])

  /// The program has just started if it lists only itself.
  init(
    _ description: String, _ rule: JoinRule, _ answer: String, own: [Member], seed: [Member],
    change: (inout Situation) -> Void = { _ in }
  ) {
    testDescription = "\(rule.rawValue): \(description)"
    self.rule = rule
    self.answer = answer
    self.own = own
    self.seed = seed
    terms.run = ProgramRun(number: own.count == 1 ? 1 : 0)
    change(&self)
  }

  mutating func remember(_ members: [Member] = [], strangers: [Member] = []) {
    terms.memory.names.add(members.map { ($0.name, 0) })
    terms.memory.servers.add(members.filter(\.isServer).map { (KnownNode($0), 0) })
    terms.memory.strangers.add(strangers.filter(\.isServer).map { (KnownNode($0), 0) })
    terms.memory.strangeWorkers.add(strangers.filter { !$0.isServer }.map { (KnownNode($0), 0) })
  }

  /// Lets an entry find hosts, which are not dialed yet.
  mutating func find(_ members: [Member]) {
    terms.survey.findServers(of: terms.memory) { members.map(\.endpoint).contains($0.endpoint) }
  }

  mutating func findDown(_ host: UInt8) {
    terms.survey.record(ExchangeResult(.refused), of: workers(host)[0].endpoint, memory: terms.memory)
  }

  /// Lets the node start, and then have its members for some seconds.
  mutating func watch(for seconds: Int64) {
    var run = ProgramRun(number: 1)
    run.isFirstAttempt = false
    let census = Census(local: own[0], others: LiveMembers(among: Array(own[1...])))
    for time in [0, seconds] { _ = terms.memory.observe(census, during: &run, at: time) }
    terms.run = run
  }

  var verdict: JoinVerdict {
    var terms = terms
    for rival in rivals {
      var first = verdict(about: rival, on: self.terms)
      first.answer = .wait(.unreadSeeds)
      terms.survey.record(ExchangeResult(.notNeeded, first), of: rival[0].endpoint, memory: terms.memory)
    }
    return verdict(about: seed, on: terms)
  }

  private func verdict(about seed: [Member], on terms: JoinTerms) -> JoinVerdict {
    let running = (own + self.seed + rivals.joined()).filter { $0.isLive && !silent.contains($0) }.map(KnownNode.init)
    var answers: [KnownNode: PingResult] = [:]
    var ownView = ClusterView(own, of: own[0].name)
    var seedView = ClusterView(seed, of: seed[0].name)
    ownView.raftVoters = Set(voters.own.map(\.name))
    seedView.raftVoters = Set(voters.seed.map(\.name))
    while true {
      do {
        return try JoinDecision.verdict(own: ownView, seed: seedView, terms: terms, answers: answers)
      } catch {
        for node in error.nodes {
          answers[node] =
            running.contains(node) ? .answered : stopped.map(KnownNode.init).contains(node) ? .stopped : .silent
        }
      }
    }
  }
}
