import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import GossipCore
@testable import PeerGossip

@Suite("A dead server loses its vote only to a replacement")
struct ReplacementTests {
  enum Step: Sendable {
    case start(UInt8), stop(UInt8), forceLeave(UInt8)
    /// The server stops, and Dkron's own command removes its vote. The member stays failed.
    case removePeer(UInt8)
    case wait(minutes: Int)
    /// All sidecars restart, and forget what they have seen.
    case restartSidecars
    /// All Dkron nodes restart, so that gossip forgets the failed members.
    case forgetFailed
  }

  struct Story: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let steps: [Step]
    /// The servers that the sidecars remove, in order.
    let removed: [UInt8]
    var size: UInt8 = 5
    var expect: Int? = 3
    /// Whether the story also ends this way if no server tells its voters.
    var holdsWithGossip = true

    init(_ title: String, _ steps: [Step], removes removed: [UInt8] = [], _ change: (inout Story) -> Void = { _ in }) {
      testDescription = title
      self.steps = steps
      self.removed = removed
      change(&self)
    }
  }

  private static let stories = [
    Story("maintenance", [.stop(1), .stop(2), .wait(minutes: 90), .start(1), .start(2), .stop(3), .stop(4)]),
    Story("the new server comes first", [.start(6), .wait(minutes: 58), .stop(1)], removes: [1]),
    Story("the new server has come too early", [.start(6), .wait(minutes: 61), .stop(1)]),
    Story("the new server comes much later", [.stop(1), .wait(minutes: 600), .start(6)], removes: [1]),
    Story("one replacement for two dead servers", [.stop(2), .stop(1), .start(6)], removes: [2]),
    Story("two for two", [.stop(1), .stop(2), .start(6), .start(7)], removes: [1, 2]),
    Story("a replacement counts once", [.start(6), .stop(1), .stop(2)], removes: [1]),
    Story("the replacement is down too", [.start(6), .stop(6), .stop(1)]),
    Story("force-leave uses up a replacement", [.start(6), .forceLeave(1), .stop(2)]),
    Story("so does remove-peer", [.start(6), .removePeer(5), .stop(2)]) { $0.holdsWithGossip = false },
    Story("a replacement for a crash is used up too", [.stop(1), .start(6), .stop(2)], removes: [1]),
    Story("an earlier shrink does not", [.forceLeave(5), .start(6), .stop(1)], removes: [1]),
    Story("a former voter returns", [.forceLeave(5), .wait(minutes: 61), .start(5), .stop(1)]),
    Story("a server that only Raft knew returns", [.stop(5), .forgetFailed, .restartSidecars, .start(5), .stop(1)]) {
      $0.holdsWithGossip = false
    },
    Story("no sidecar has seen the join", [.start(6), .restartSidecars, .stop(1)]),
    Story("the sidecars have not seen the failure", [.stop(1), .restartSidecars, .start(6)], removes: [1]),
    Story("no size is assumed", [.start(3), .forceLeave(2), .start(4), .stop(1)], removes: [1]) {
      $0.size = 2
      $0.expect = nil
      $0.holdsWithGossip = false
    },
    Story(
      "all are replaced, one by one", [.start(4), .stop(1), .start(5), .stop(2), .start(6), .stop(3)],
      removes: [1, 2, 3]
    ) { $0.size = 3 },
    Story(
      "all crash, one by one", [.stop(1), .start(4), .stop(2), .start(5), .stop(3), .start(6)], removes: [1, 2, 3]
    ) { $0.size = 3 },
    Story(
      "all new servers come first", [.start(4), .start(5), .start(6), .stop(1), .stop(2), .stop(3)], removes: [1, 2, 3]
    ) {
      $0.size = 3
      $0.holdsWithGossip = false
    },
  ]

  /// Servers with a sidecar each. The entries find the running ones.
  private struct Cluster {
    let expect: Int?
    let tellsVoters: Bool
    var status: [UInt8: Member.Status] = [:]
    var voters: Set<UInt8> = []
    var sidecars: [UInt8: DeadServers] = [:]
    var removed: [UInt8] = []
    var now = Duration.zero

    init(_ story: Story, tellsVoters: Bool) {
      expect = story.expect
      self.tellsVoters = tellsVoters
      for host in 1...story.size { status[host] = .alive }
      voters = Set(1...story.size)
      play(.restartSidecars)
    }

    var live: [UInt8] { status.filter { $0.value == .alive }.keys.sorted() }

    func evidence(withVoters: Bool) -> DeadServers.Evidence? {
      let view = ClusterView(
        status.map { host, status in
          let address = PeerAddress.host(host).address
          return Member(
            name: "n\(host)", address: address, port: 8946, tags: Tags.dkron(expect: expect), status: status)
        })
      let leader = live.count(where: voters.contains) * 2 > voters.count ? live.first(where: voters.contains) : nil
      let answers = withVoters ? answers(of: live, voters: voters.sorted(), leader: leader) : [:]
      return ServerGroup.all(in: view).first.map {
        .init(Leadership($0, answers: answers), view: view, memory: .init())
      }
    }

    mutating func play(_ step: Step) {
      switch step {
      case .start(let host):
        sidecars[host] = DeadServers(delay: .seconds(30))
        if tellsVoters, status[host] == nil, !voters.contains(host) {
          sidecars[host]?.replacements.noteOwnArrival(as: "n\(host)", among: Set(voters.map { "n\($0)" }), at: now)
        }
        status[host] = .alive
        voters.insert(host)
      case .stop(let host): status[host] = .failed
      case .forceLeave(let host):
        status[host] = .left
        voters.remove(host)
      case .removePeer(let host):
        status[host] = .failed
        voters.remove(host)
      case .wait(let minutes): now += .seconds(60 * minutes)
      case .restartSidecars: for host in live { sidecars[host] = DeadServers(delay: .seconds(30)) }
      case .forgetFailed: status = status.filter { $0.value == .alive }
      }
      for _ in 1...3 { tick() }
    }

    /// Lets each sidecar remove what it may, after which 20 s pass.
    mutating func tick() {
      let found = Set(live.map { PeerAddress.host($0).endpoint })
      for host in live {
        let evidence = evidence(withVoters: tellsVoters)
        sidecars[host]?.update(evidence, at: now)
        guard let server = try? sidecars[host]?.choose(at: now, found: found) else { continue }
        let dead = server.address.bytes[3]
        removed.append(dead)
        status[dead] = .left
        voters.remove(dead)
      }
      now += .seconds(20)
    }
  }

  @Test(
    "The sidecars remove exactly the replaced servers",
    arguments: stories.map { ($0, true) } + stories.filter(\.holdsWithGossip).map { ($0, false) })
  func story(story: Story, tellsVoters: Bool) {
    var cluster = Cluster(story, tellsVoters: tellsVoters)
    for step in story.steps { cluster.play(step) }
    #expect(cluster.removed == story.removed)
  }

  @Test(
    "A sidecar does not count a new name that already has a vote in the first list that it gets",
    arguments: [false, true])
  func firstList(hasVote: Bool) throws {
    var cluster = Cluster(Self.stories[0], tellsVoters: false)
    cluster.status[6] = .alive
    cluster.status[1] = .failed
    if hasVote { cluster.voters.insert(6) }
    var replacements = try #require(cluster.sidecars[2]).replacements
    replacements.update(cluster.evidence(withVoters: false), at: cluster.now)
    #expect(replacements.replaced == ["n1"])
    replacements.update(cluster.evidence(withVoters: true), at: cluster.now)
    #expect(replacements.replaced == (hasVote ? [] : ["n1"]))
  }

  @Test("A server that appears after the sidecar has lost sight of the cluster may have joined long ago")
  func afterGap() throws {
    var cluster = Cluster(Self.stories[0], tellsVoters: true)
    var replacements = try #require(cluster.sidecars[2]).replacements
    replacements.update(nil, at: cluster.now)
    cluster.status[6] = .alive
    cluster.status[1] = .failed
    replacements.update(cluster.evidence(withVoters: true), at: cluster.now)
    #expect(replacements.replaced == [])
  }

  @Test("A removal uses up the live replacement, and not an earlier one that is down")
  func liveReplacementFirst() {
    var cluster = Cluster(Self.stories[0], tellsVoters: true)
    for step in [Step.start(6), .start(7)] { cluster.play(step) }
    cluster.status.merge([1: .failed, 6: .failed]) { $1 }
    for _ in 1...5 { cluster.tick() }
    #expect(cluster.removed == [1])
  }

  @Test("A sidecar that would have chosen another server does not use the replacement again")
  func otherOrder() throws {
    var cluster = Cluster(Self.stories[0], tellsVoters: true)
    var replacements = try #require(cluster.sidecars[3]).replacements
    cluster.status.merge([1: .failed, 2: .failed, 6: .alive]) { $1 }
    replacements.update(cluster.evidence(withVoters: true), at: cluster.now)
    #expect(replacements.replaced == ["n1"])
    cluster.status[2] = .left
    replacements.update(cluster.evidence(withVoters: true), at: cluster.now)
    #expect(replacements.replaced == [])
  }

  @Test(
    "A sidecar knows that its own server is new only if neither side knows its name",
    arguments: [
      ([], ["n11"], [], true), (["n1", "n11"], ["n11"], [], false), ([], ["n1", "n11"], [], false),
      ([], ["n11"], ["n1"], false), ([], [], [], false),
    ] as [([String], [String], [String], Bool)])
  func ownArrival(own: [String], others: [String], failed: [String], isNew: Bool) async throws {
    let cluster = members(11...13, Tags.dkron())
    let network = FakeNetwork(clusters: members(1...1, Tags.dkron()), cluster) {
      $0.interfaces.askServers = { servers in
        let names = servers[0].name == "n1" ? own : others
        return [servers[0].name: .success(names.map { Voter(name: $0, address: "", isLeader: false) })]
      }
    }
    network.hosts.change { $0[11] = FakeNode(cluster[0], Array(cluster.dropFirst())).withSerf(also: failed) }
    _ = await network.join(11)
    #expect(network.isJoined(to: 11))
    #expect(await (network.sidecar.arrival != nil) == isNew)
  }
}
