import GossipCore
import JoinMembership
import JoinPrimitives

/// Judges one play by the member lists of the programs, and by what the story knows.
final class Referee {
  /// What has happened to one host.
  struct Past {
    /// The election whose data a server has.
    var election: Int?
    /// The servers that its program has listed since its start, from the time at which they were complete.
    var servers: [(name: String, endpoint: HostPort)] = []
    /// What its last lookup has found.
    var found: Set<HostPort> = []
    /// Its entry at that moment.
    var entry: World.Entry?
    /// The time of that lookup; nil once `doctor` was asked about it.
    var lastLookup: GossipInstant?
    /// When its entry has first found a running node since the start of its program.
    var firstFind: GossipInstant?
    /// What its present entry has ever found, and the members since it has that entry.
    var wanted: Set<HostPort> = []
    /// The last change of its members.
    var lastChange: GossipInstant = .init()
  }

  unowned let world: World
  /// The first breach of what must always hold. It ends the play.
  private(set) var violation: String?
  /// How often servers have elected a first leader.
  private(set) var elections: Int = 0
  /// The last fault.
  private(set) var lastChange: GossipInstant = .init()
  var mergeWarnings: Int = 0
  /// The joins that an exception may excuse, the earliest first.
  var wrongJoins: [WrongJoin] = []
  /// The hosts that had not finished their start when the last partition began.
  var startingAtPartition: [Host] = []
  /// The cluster in which those have elected a second leader.
  var splitAtStart: Int?
  /// Whether the only Dkron server of a cluster has run beside its replacement.
  var hasSelfElectedReplacement: Bool = false

  init(of world: World) {
    self.world = world
  }

  func noteChange() { lastChange = world.now }

  func fail(_ text: String) {
    if world.joiner == .agents { violation = violation ?? text }
  }

  /// Returns the running hosts that a host lists as alive, including itself.
  func listed(by host: Host) -> [Host] {
    let node: GossipNode = world.node(of: host)
    return world.running.filter { other in
      node.member(other.name).map { $0.isLive && $0.endpoint == other.address.endpoint } == true
    }
  }

  func membersChanged(at host: Host) {
    host.past.lastChange = world.now
    guard world.isRunning(host) else { return }
    host.past.wanted.formUnion(world.node(of: host).members.filter(\.isLive).map(\.endpoint))
    let servers: [Host] = listed(by: host).filter(\.isServer)
    if servers.count >= servers.compactMap(\.expect).max() ?? 2 || !host.past.servers.isEmpty {
      host.past.servers += servers.map { ($0.name, $0.address.endpoint) }.filter { new in
        !host.past.servers.contains { $0 == new }
      }
    }
    guard host.isServer, servers.contains(where: { $0.past.election == nil }) else { return }
    // Dkron collects the events of a second before it acts on them.
    world.after(.seconds(1)) { [unowned self] in holdElection(at: host) }
  }

  /// Lets servers elect a leader or get a vote, as Raft would. Dkron counts only those that have finished their start.
  private func holdElection(at host: Host) {
    let servers: [Host] = listed(by: host).filter {
      $0.isServer && world.node(of: host).member($0.name)?.tags == $0.tags
    }
    guard servers.contains(host) else { return }
    let isFirst: Bool = servers.allSatisfy { $0.past.election == nil } && servers.count >= host.expect ?? .max
    if isFirst { elect(host) }
    for other in servers where other.past.election == nil {
      other.past.election = servers.compactMap(\.past.election).min()
    }
  }

  func elect(_ host: Host) {
    world.tell("\(host.label) holds a first election")
    noteException(ofElectionAt: host)
    elections += 1
    host.past.election = elections
  }

  // MARK: - The right ending

  /// What is not as the operator wants it; nil if each cluster is whole, has one leader, and is apart from the other.
  var fault: String? { lastingFault ?? gap }

  var judged: [Host] { world.running.filter { $0.role != .stray && $0.role != .foreign } }

  /// A fault that no join can mend.
  var lastingFault: String? {
    for host in judged {
      if let other = listed(by: host).first(where: { $0.home != host.home || $0.role == .foreign }) {
        return "\(host.label) lists \(other.label)"
      }
    }
    let servers: [Int: [Host]] = Dictionary(grouping: judged.filter { $0.past.election != nil }, by: \.home)
    return servers.keys.sorted().first { Set(servers[$0, default: []].map(\.past.election)).count > 1 }
      .map(twoLeaders)
  }

  func twoLeaders(in home: Int) -> String { "cluster \(home) has two leaders" }

  func stillStarts(_ host: Host) -> Bool { host.tags["port"] != world.node(of: host).localMember.tags["port"] }

  var gap: String? {
    let hosts: [Host] = judged
    for host in hosts {
      if stillStarts(host) { return "\(host.label) still starts" }
      let listed: [Host] = listed(by: host)
      if let other = hosts.first(where: { $0.home == host.home && !listed.contains($0) }) {
        return "\(host.label) does not list \(other.label)"
      }
      // Serf keeps trying a failed member for a day, so this merge is only a matter of time.
      let failed: [HostPort] = world.node(of: host).members.filter { $0.status == .failed }.map(\.endpoint)
      if let other = hosts.first(where: { $0.home != host.home && failed.contains($0.address.endpoint) }) {
        return "\(host.label) will reconnect to \(other.label)"
      }
    }
    return nil
  }
}
