import GossipCore
import JoinMembership
import JoinPrimitives
import RetryJoin
import SimulationKit

/// Knows to which Raft cluster each host belongs, and checks what must always hold. The numbers in its messages are
/// those of the list in `docs/architecture.md`.
final class Referee {
  /// What has happened to one host.
  struct Past {
    /// The Raft cluster whose data a server has, or whose servers a worker has listed last.
    var cluster: Int?
    /// The servers of that cluster that its agent has had time to save.
    var servers: Set<HostPort> = []
    /// The servers of the clusters that its agent has reported as others, and has had time to save.
    var strangers: Set<HostPort> = []
    var strangeNames: Set<String> = []
    /// The names of all members that it has ever listed.
    var names: Set<String> = []
    /// Whether it has reported servers as strangers of whose members it had never heard.
    var hasMetUnknown: Bool = false
    /// What its last lookup has found.
    var found: Set<HostPort> = []
    /// What its present entry has ever found, and the members since it has that entry.
    var wanted: Set<HostPort> = []
    /// The last change of its members.
    var lastChange: GossipInstant = .init()
  }

  unowned let world: World
  var ending: Story.Ending?
  /// The home of each Raft cluster.
  private(set) var clusters: [Int] = []
  /// Whether the hosts of one home have always been able to find and reach each other.
  var isOrderly: Bool = true
  /// Whether groups may exist that have never met.
  var mayHaveStrangers: Bool = true
  private(set) var mergeWarnings: Int = 0
  /// The last fault.
  private(set) var lastChange: GossipInstant = .init()
  private var isMergeRequested: Bool = false

  init(of world: World) {
    self.world = world
  }

  func noteChange() { lastChange = world.now }

  func fail(_ text: String) { ending = ending ?? .violation(text) }

  /// Returns the running hosts that a host lists as alive, including itself.
  func listed(by host: Host) -> [Host] {
    let node: GossipNode = world.node(of: host)
    return world.running.filter { other in
      node.member(other.name).map { $0.isLive && $0.endpoint == other.address.endpoint } == true
    }
  }

  func servers(of cluster: Int?) -> [Host] { world.running.filter { $0.role == .server && $0.past.cluster == cluster } }

  /// Lets servers elect a leader or get a vote, as Raft would.
  func membersChanged(at host: Host) {
    host.past.lastChange = world.now
    guard world.isRunning(host), !isMergeRequested else { return }
    host.past.wanted.formUnion(world.node(of: host).members.filter(\.isLive).map(\.endpoint))
    host.past.names.formUnion(world.node(of: host).members.map(\.name))
    let servers: [Host] = listed(by: host).filter { $0.role == .server }
    var found: Set<Int> = Set(servers.compactMap(\.past.cluster))
    if found.count > 1 { return ending = ending ?? .mergedByGossip }
    if found.isEmpty, let expected = servers.compactMap({ $0.tags["expect"].flatMap(Int.init) }).max(),
      servers.count >= expected
    {
      world.tell("\(servers.map(\.label).joined(separator: ", ")) elect a leader")
      if clusters.indices.contains(where: { clusters[$0] == host.home && !self.servers(of: $0).isEmpty }) {
        if isOrderly { fail("2: new servers have elected a leader beside the old ones") }
        ending = ending ?? .secondElection
      }
      found = [clusters.count]
      clusters.append(host.home)
    }
    guard let cluster = found.first else { return }
    for other in servers + [host] { assign(other, to: cluster) }
    let isComplete: Bool = servers.compactMap { world.node(of: host).member($0.name) }.formCluster
    guard isComplete || !host.past.servers.isEmpty else { return }
    host.agent?.after(.seconds(4)) { [unowned self] agent in
      guard host.past.cluster == cluster, agent.loop.isJoined else { return }
      let lasting: [Host] = listed(by: host).filter { other in servers.contains { $0 === other } }
      if lasting.count == servers.count { host.past.servers.formUnion(lasting.map(\.address.endpoint)) }
    }
  }

  func assign(_ host: Host, to cluster: Int) {
    guard exchange(&host.past.cluster, with: cluster) != cluster else { return }
    (host.past.servers, host.past.strangers) = ([], [])
  }

  // MARK: - Joins

  /// Checks the answer of a decision, before anything is sent.
  func check(_ answer: JoinVerdict.Answer, of dial: Dial, by host: Host) {
    guard let seed = world.host(at: dial.seed.endpoint), !isMergeRequested else { return }
    let pair: String = "\(host.label) and \(seed.label)"
    // No decision can know what happens while it is made.
    let isQuiet: Bool = lastChange < dial.start && max(host.past.lastChange, seed.past.lastChange) < dial.start
    if isQuiet {
      checkDoctor(answer, dial, host, seed)
      checkReport(answer, dial, host, seed)
    }
    if case .refuse(.twoClusters) = answer {
      if isOrderly, host.past.cluster != nil, host.past.cluster == seed.past.cluster {
        fail("2: \(pair) are one cluster, but count as two")
      }
      let strangers: [HostPort] = listed(by: seed).filter { $0 === seed || $0.role == .server && $0.zone == host.zone }
        .map(\.address.endpoint)
      if host.past.names.isDisjoint(with: world.node(of: seed).members.map(\.name)) { host.past.hasMetUnknown = true }
      host.past.strangeNames.formUnion(listed(by: seed).map(\.name))
      if !host.past.strangers.contains(dial.seed.endpoint) { world.tell("\(host.label) refuses \(seed.label)") }
      host.agent?.after(.seconds(seed.role == .server ? 2 : 11)) { [cluster = host.past.cluster] _ in
        if host.past.cluster == cluster { host.past.strangers.formUnion(strangers) }
      }
    }
    guard answer == .join else { return }
    if !listed(by: host).contains(where: { $0 === seed }) { world.tell("\(host.label) joins \(seed.label)") }
    if dial.terms.source != .command, !host.past.wanted.contains(dial.seed.endpoint) {
      fail("4: \(pair) are joined because of a removed entry")
    }
    if lastChange < dial.start { checkHandedOn(host, seed, dial) }
    if host.past.cluster == nil, seed.past.cluster != nil, lastChange < dial.start { checkChoice(of: host, seed) }
    checkClusters(host, seed, dial)
    host.past.lastChange = world.now
  }

  /// A new node must not guess if its entry finds two healthy clusters.
  private func checkChoice(of host: Host, _ seed: Host) {
    let found: [Host] = world.running.filter { $0.role == .server && host.past.found.contains($0.address.endpoint) }
    guard isOrderly, host.tags["region"] == nil, world.node(of: seed).member(host.name) == nil,
      world.node(of: host).members.count == 1,
      found.allSatisfy({ $0 === host || $0.past.lastChange.duration(to: world.now) > .seconds(5) })
    else { return }
    if Set(found.compactMap(\.past.cluster)).count > 1 { fail("1: \(host.label) guesses which cluster is meant") }
  }

  private func checkHandedOn(_ host: Host, _ seed: Host, _ dial: Dial) {
    if seed.role == .foreign {
      if host.role == .member, world.node(of: host).members.allSatisfy({ $0.tags["role"] == nil }) {
        ending = .unknowable
      }
      fail("3: \(host.label) joins another product")
    }
    for (giver, taker) in [(host, seed), (seed, host)] {
      if giver.tags["port"] != nil, world.node(of: giver).localMember.tags["port"] == nil {
        fail("3: \(giver.label) is joined before the end of its start")
      }
      let (given, taken): (ClusterView, ClusterView) = (world.node(of: giver).view, world.node(of: taker).view)
      guard max(giver.past.lastChange, taker.past.lastChange) < dial.start else { continue }
      for member in given.live.values
      where taken.lists(member.name, elsewhereThan: member.endpoint)
        && (host.role != .member || member.name != host.name)
      {
        fail("3: \(giver.label) and \(taker.label) are joined, although \(member.name) is live at two addresses")
      }
      for server in given.servers.filter({ taken.servers[$0.key] != nil }).values.joined()
      where !given.suspects.contains(server.name) && taken.live[server.name] == nil
        && world.host(at: server.endpoint).map(world.isRunning) != true
      {
        fail("3: \(giver.label) tells \(taker.label) that the dead server \(server.name) is alive")
      }
    }
  }

  func requestMerge(of host: Host, with seed: Host, isPlain: Bool) {
    isMergeRequested = true
    world.after(.seconds(3)) { [unowned self, mergeWarnings] in
      if isPlain, self.mergeWarnings == mergeWarnings { fail("6: \(host.label) merges two clusters without a warning") }
      ending = ending ?? .mergedOnRequest
    }
  }

  /// Decides as `doctor` does: with the peers file and one lookup, but without the state of the loop.
  private func checkDoctor(_ answer: JoinVerdict.Answer, _ dial: Dial, _ host: Host, _ seed: Host) {
    guard let agent = host.agent, dial.terms.source == .entry, dial.terms.name == nil,
      dial.terms.memory.strangers == agent.loop.memory.strangers,
      host.past.lastChange.duration(to: world.now) > .seconds(12) || world.node(of: host).members.count == 1
    else { return }
    if case .wait = answer { return }
    var terms = JoinTerms(memory: agent.savedMemory)
    // The file has a new stranger a second later.
    let recently: Int64 = world.now.offset.components.seconds - 1
    if dial.terms.memory.strangers.times.contains(where: { $1 >= recently && !terms.memory.strangers.contains($0) }) {
      return
    }
    terms.found = dial.terms.found.map { _ in host.past.found }
    terms.candidates = dial.terms.candidates
    let states: [ClusterView] = [host, seed].map { side in
      guard side !== host || host.role != .member,
        case .pushPull(var state) = world.gossip.send(.pushPull(.empty), to: side.machine, from: host.address)
      else { return world.node(of: side).view }
      if host.role == .member { state.nodes.removeAll { $0.name == host.name && $0.address != host.address } }
      return state.view(of: side.name)
    }
    var answers: [KnownNode: Bool] = [:]
    while true {
      do {
        let told = try JoinDecision.verdict(own: states[0], seed: states[1], terms: terms, answers: answers).answer
        guard (told == .join) != (answer == .join) else { return }
        return fail("5: for \(host.label) and \(seed.label), doctor says \(told), and the agent \(answer)")
      } catch {
        for node in error.nodes { answers[node] = world.connect(from: host, to: node.endpoint).host?.name == node.name }
      }
    }
  }

  // MARK: - What the agent says

  func checkJoined(_ host: Host) {
    let isListed: Bool = world.gossip.machines.contains {
      $0.address != host.address && $0.node.member(host.name)?.endpoint == host.address.endpoint
    }
    if !isListed { fail("6: \(host.label) says joined, but no member lists it there") }
  }

  func checkMergeWarning(of host: Host) {
    mergeWarnings += 1
    if mayHaveStrangers { return }
    if host.past.hasMetUnknown { return ending = ending ?? .mistakenForMerge }
    fail("6: \(host.label) says that clusters have merged, but there is only one")
  }
}
