import JoinMembership
import JoinPrimitives
import JoinTestKit
import Testing

@testable import GossipCore
@testable import PeerGossip

@Suite("A sidecar's join replays no earlier events", .timeLimit(.minutes(60)))
struct EarlierEventTests {
  private struct FakeAPI: ProgramAPI {
    /// Nil if the API does not answer.
    let name: String?
    var failure = MembershipError(.unavailable, "connection refused", remedy: "")
    let joins = AwaitableValue<[String]>([])

    func nodeName() throws -> String {
      guard let name else { throw failure }
      return name
    }

    func join(_ seed: HostPort) { joins.change { $0.append("\(seed)") } }
  }

  private static let client = ["role": "node", "vsn": "2", "dc": "east"]

  /// Returns the program at host 1 with its members, and a seed at host 11 that has some events.
  private func network(
    _ own: [NodeState] = members(1...1, [:]), seed: [NodeState] = members(11...12, [:]), events: [String?] = ["deploy"],
    api: FakeAPI, replaysEvents: Bool = false
  ) -> FakeNetwork {
    let network = FakeNetwork(clusters: own, seed) {
      $0.interfaces.serf = api
      $0.interfaces.consul = api
      $0.replaysEvents = replaysEvents
    }
    network.hosts.change { $0[11]?.addEvents(events) }
    return network
  }

  @Test(
    "The program joins by itself if the cluster has an event for which it would run a handler",
    arguments: [
      ([:], ["deploy"], true), ([:], [], false), (client, ["consul:new-leader", "consul:event:deploy"], true),
      (client, ["consul:new-leader", "consul:event:_rexec"], false), (Tags.worker, ["deploy"], false),
      ([:], [nil], true), (client, [nil, "consul:new-leader"], true),
    ] as [([String: String], [String?], Bool)])
  func builtInJoin(tags: [String: String], events: [String?], usesAPI: Bool) async {
    let api = FakeAPI(name: "n1")
    let network = network(members(1...1, tags), seed: members(11...12, tags), events: events, api: api)
    #expect(await network.join(11) == [.joined(name: "n11")])
    #expect(api.joins.current == (usesAPI ? ["10.0.0.11:8946"] : []))
  }

  @Test(
    "If the API does not answer or is another node's, only a program without members is held back",
    arguments: [nil, "other"], [1, 2] as [UInt8])
  func unusableAPI(name: String?, memberCount: UInt8) async throws {
    let api = FakeAPI(name: name)
    let network = network(members(1...memberCount, [:]), api: api)
    let isHeld = memberCount == 1
    #expect(try await network.faults(of: 11) == (isHeld ? [.earlierEvents] : []))
    let reason = await network.join(11).reasons
    #expect(network.receivers == (isHeld ? [] : [1, 11]) && api.joins.current == [])
    #expect(["serf-rpc-addr", "sidecar-replay-events"].allSatisfy(reason.contains) == isHeld)
  }

  @Test(
    "An API that answers with a refusal has its own remedy, and another failure points to the address",
    arguments: [(.denied, "own remedy"), (.rejected, "own remedy"), (.unavailable, "CONSUL_HTTP_ADDR")]
      as [(MembershipError.Code, String)])
  func remedy(code: MembershipError.Code, expected: String) async {
    let api = FakeAPI(name: nil, failure: MembershipError(code, "no", remedy: "own remedy"))
    let network = network(
      members(1...1, Self.client), seed: members(11...12, Self.client), events: ["consul:event:deploy"], api: api)
    let reason = await network.join(11).reasons
    #expect(["own remedy", "CONSUL_HTTP_ADDR", "TOKEN"].filter(reason.contains) == [expected])
  }

  @Test("Events that the seed has ignored hold a Serf agent back, but not a Consul", arguments: [[:], client])
  func ignoredEvents(tags: [String: String]) async {
    let network = network(members(1...1, tags), seed: members(11...12, tags), events: [nil], api: FakeAPI(name: nil))
    _ = await network.join(11)
    #expect(network.receivers == (tags.isEmpty ? [] : [1, 11]))
  }

  @Test("The user can accept the replay")
  func acceptedReplay() async {
    let network = network(api: FakeAPI(name: nil), replaysEvents: true)
    #expect(await network.join(11) == [.joined(name: "n11")])
  }

  @Test("The checks come first")
  func otherCluster() async {
    let api = FakeAPI(name: "n1")
    let network = network(
      members(1...3, Tags.consul()), seed: members(11...13, Tags.consul()), events: ["consul:event:deploy"], api: api)
    #expect(await network.join(11).reasons.hasPrefix("two clusters") && api.joins.current == [])
  }

  @Test("A program that the cluster lists gets the events that it has missed, unless it starts", arguments: [0, 1])
  func partition(starts: Int) async {
    let api = FakeAPI(name: "n1")
    let network = network(api: api)
    network.hosts.change {
      $0[1] = $0[1]?.withSerf(also: ["n11"])
      $0[11] = $0[11]?.withSerf(also: ["n1"])
      $0[11]?.addEvents(["deploy"])
    }
    var terms = JoinTerms()
    terms.run = ProgramRun(number: starts)
    #expect(await network.join(11, on: terms) == [.joined(name: "n11")] && api.joins.current.count == starts)
  }

  @Test("A client that has lost its servers joins a new one, whatever its events")
  func newServer() async {
    let own = members(1...1, Self.client) + members(2...2, Tags.consul(expect: 1), .dead)
    let network = network(own, seed: members(11...11, Tags.consul(expect: 1)), events: [], api: FakeAPI(name: "n1"))
    network.hosts.change { $0[1]?.addEvents(["consul:event:deploy"]) }
    network.hosts.change { $0[2] = FakeNode(.init("other", at: 2)) }
    #expect(await network.join(11) == [.joined(name: "n11")])
  }

  @Test(
    "A cluster with events leaves a new seed to join by itself, unless an operator asks",
    arguments: [(JoinTerms.Source.entry, 11, false), (.entry, 12, true), (.command, 11, true)]
      as [(JoinTerms.Source, UInt8, Bool)])
  func newSeed(source: JoinTerms.Source, lastMember: UInt8, isJoined: Bool) async {
    let network = network(
      members(1...2, [:]), seed: members(11...lastMember, [:]), events: [], api: FakeAPI(name: "n1"))
    network.hosts.change { $0[1]?.addEvents(["deploy"]) }
    _ = await network.join(11, on: JoinTerms(source: source))
    #expect(network.receivers == (isJoined ? [1, 11] : []))
  }
}
