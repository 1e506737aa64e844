import JoinMembership
import JoinTestKit
import Testing

@testable import GossipCore

@Suite("A node sends its state to no stranger, and no node its name at another address")
struct StrangerTests {
  private static let serf = SerfMessage.state(SerfState(time: 1, eventTime: 1, queryTime: 1)).encoded
  private static let tags = ["role": "dkron", "server": "true", "expect": "3", "port": "6868"]
  private var test = TestNode()
  /// The names to which no node answers.
  private var silent: Set<String> = []
  /// What happens to a ping for such a name, and then to a ping for any name.
  private var failures: [StreamEvent] = [.closed, .message(.ack(Ack(sequence: 0)))]

  private func cluster(_ hosts: ClosedRange<UInt8>, tags: [String: String] = tags) throws -> PushPull {
    let nodes = try hosts.map { host in
      var record = TestNode.record(host)
      record.meta = try MemberTags.encode(tags)
      return record
    }
    return PushPull(isJoin: false, nodes: nodes, userState: Self.serf)
  }

  /// Begins a join, and lets the seed answer the read. Returns the stream on which the node announces itself, if any.
  private mutating func read(_ state: PushPull, at host: UInt8, _ terms: JoinTerms = JoinTerms()) throws -> StreamID? {
    test.step(.join(JoinID(UInt64(host)), TestNode.peerAddress(host), terms))
    test.effects = []
    while let (id, stream) = test.node.streams.outgoing.max(by: { $0.key.number < $1.key.number }) {
      switch stream.purpose {
      case .joinRead: test.step(.stream(id, .message(.pushPull(state))))
      case .joinPing(_, let node):
        test.step(.stream(id, silent.contains(node.name) ? failures[0] : .message(.ack(Ack(sequence: 0)))))
      case .joinGreeting: test.step(.stream(id, failures[1]))
      case .joinAnnounce(JoinID(UInt64(host))): return id
      default: return nil
      }
    }
    return nil
  }

  private var reason: String {
    for case .joinFinished(_, let result) in test.effects {
      return result.failureReason ?? result.otherClusterReason ?? ""
    }
    return ""
  }

  @Test("The address of a failed member gets the state only if that member answers", arguments: [true, false])
  mutating func reconnect(isMember: Bool) throws {
    test.addMembers(2)
    test.receive(.dead(Accusation(incarnation: 1, node: "n2", from: "n3")))
    while test.openedStreams.isEmpty { test.advance(by: .seconds(1)) }
    let check = try #require(test.openedStreams.last).id
    test.step(.stream(check, .opened))
    #expect(try test.sentMessage(on: check) == .ping(test.node.ping("n2", 0)))
    test.effects = []
    test.step(.stream(check, isMember ? .message(.ack(Ack(sequence: 0))) : .closed))
    #expect(test.openedStreams.map(\.to) == (isMember ? [TestNode.peerAddress(2)] : []))
    for stream in test.openedStreams {
      test.step(.stream(stream.id, .opened))
      #expect(try test.sentMessage(on: stream.id)?.pushPull?.nodes.count == 2)
    }
  }

  @Test(
    "A second cluster with its own servers is joined only on a confirmed request",
    arguments: [
      (JoinTerms(), false), (JoinTerms(source: .command), false), (JoinTerms(source: .command), true),
      (JoinTerms(savedNames: ["n12"]), false),
    ])
  mutating func twoClusters(terms: JoinTerms, isJoined: Bool) throws {
    var terms = terms
    terms.allowsMerge = isJoined
    _ = try test.receiveOnStream(.pushPull(cluster(2...4)))
    let announcement = try read(cluster(11...13), at: 11, terms)
    #expect((announcement != nil) == isJoined && reason.hasPrefix("two clusters: ") != isJoined)
  }

  @Test("Other servers are joined only after all own ones have failed", arguments: 1...3)
  mutating func failedServers(count: Int) throws {
    _ = try test.receiveOnStream(.pushPull(cluster(2...4)))
    for name in ["n2", "n3", "n4"].prefix(count) {
      silent.insert(name)
      test.receive(.dead(Accusation(incarnation: 1, node: name, from: "x")))
    }
    #expect((try read(cluster(11...13), at: 11) != nil) == (count == 3))
  }

  @Test(
    "New servers are followed, and the old ones marked as left, only if another node answers",
    arguments: [
      ([.failed(.refused)], false), ([.closed, .message(.ack(Ack(sequence: 0)))], true), ([.failed(.timedOut)], false),
      ([.failed(.failed(reason: "no route to the host"))], false), ([.closed, .closed], false),
    ] as [([StreamEvent], Bool)])
  mutating func evidence(failures: [StreamEvent], follows: Bool) throws {
    self.failures = failures
    silent = ["n2", "n3", "n4"]
    _ = try test.receiveOnStream(.pushPull(cluster(2...4)))
    for name in silent { test.receive(.dead(Accusation(incarnation: 1, node: name, from: "x"))) }
    #expect((try read(cluster(11...13), at: 11) != nil) == follows)
    #expect(silent.allSatisfy { test.node.member($0)?.status == (follows ? .left : .failed) })
  }

  @Test(
    "No dead server, starting Dkron or other product is handed on",
    arguments: [
      (tags, "the server 'n2' at 10.0.0.2:8946 is listed as alive"),
      (["role": "dkron", "version": "4"], "lacks the tag port"),
      (["role": "node", "vsn": "2"], "a node of Consul, not of Dkron"),
    ])
  mutating func handedOn(tags: [String: String], cause: String) throws {
    _ = try test.receiveOnStream(.pushPull(cluster(2...2)))
    silent = ["n2"]
    #expect(try read(cluster(11...11, tags: tags), at: 11) == nil)
    #expect(reason.contains(cause))
  }

  @Test("Agents that only share Dkron's role join each other")
  mutating func sharedRole() throws {
    test.step(.setTags(["role": "dkron"]))
    #expect(try read(cluster(11...11, tags: ["role": "dkron"]), at: 11) != nil)
  }

  @Test("Two joins at the same time do not unite two clusters")
  mutating func bridge() throws {
    #expect(try read(cluster(2...4), at: 2) != nil)
    #expect(try read(cluster(2...4), at: 3) != nil)
    #expect(try read(cluster(11...13), at: 11) == nil && reason.hasPrefix("two clusters: "))
  }

  @Test("A saved address gets nothing if its node knows none of the saved names", arguments: ["gone", "n12"])
  mutating func savedAddress(name: String) throws {
    var terms = JoinTerms(source: .memory, savedNames: [name])
    terms.lacksLookup = true
    let announcement = try read(cluster(11...12, tags: [:]), at: 11, terms)
    #expect((announcement == nil) == (name == "gone"))
  }

  @Test("A seed with too few servers waits for the other seeds", arguments: [12, 13] as [UInt8])
  mutating func postponed(last: UInt8) throws {
    var terms = JoinTerms()
    terms.mayPostpone = true
    #expect((try read(cluster(11...last), at: 11, terms) == nil) == (last == 12))
    #expect(reason.hasPrefix("other seeds are read first") == (last == 12))
  }

  // MARK: - Names

  private let replacement = PushPull(isJoin: true, nodes: [TestNode.record(9, name: "n2")])

  @Test("A replacement is not joined before the member with its name has failed", arguments: [true, false])
  mutating func replaced(hasFailed: Bool) throws {
    test.addMembers(2, 3)
    if hasFailed { test.receive(.dead(Accusation(incarnation: 1, node: "n2", from: "n3"))) }
    #expect((try read(replacement, at: 9, JoinTerms(source: .command)) != nil) == hasFailed)
    #expect(
      reason.hasPrefix("name conflict: this node lists 'n2' at 10.0.0.2:8946, and the seed at 10.0.0.9") != hasFailed)
  }

  @Test("Neither is it while a join with the cluster that lists that member runs")
  mutating func replacedInOtherJoin() throws {
    #expect(try read(cluster(2...3, tags: [:]), at: 3) != nil)
    #expect(try read(replacement, at: 9) == nil && reason.hasPrefix("name conflict"))
  }

  @Test("A record that arrives in the middle of a join is not sent")
  mutating func lateRecord() throws {
    let announcement = try #require(try read(replacement, at: 9))
    test.addMembers(2, 3)
    test.step(.stream(announcement, .opened))
    #expect(try test.sentMessage(on: announcement)?.pushPull?.nodes.map(\.name).sorted() == ["local", "n3"])
  }

  @Test("A Serf agent that joins does not get its name at another address", arguments: [0, 1] as [UInt64])
  mutating func reply(origin: UInt64) throws {
    test.addMembers(2, 3)
    var request = replacement
    request.origin = origin
    let names = try test.receiveOnStream(.pushPull(request))?.pushPull?.nodes.map(\.name).sorted()
    #expect(names == (origin == 0 ? ["local", "n3"] : ["local", "n2", "n3"]))
  }
}
