internal import JoinDrivers
internal import JoinMembership
internal import JoinPrimitives
internal import NIOCore
internal import PeerDiscovery
internal import PeerGossip

/// Asks the servers for their Raft leader and voters, and tests the RPC ports of members. `LeadershipWatch` and
/// `RPCWatch` decide when these checks are due; this type performs the network calls.
struct ServerChecks: Sendable {
  /// What an earlier run of this agent saved about the cluster. It shows which of the failed members were servers.
  private let saved: ClusterMemory
  private var votes: LeadershipWatch = .init()
  private var ports: RPCWatch = .init()
  private var mixedVersions: Finding?
  /// Whether the list of members could be read. While this is false, the checks report nothing.
  private var hasMembers: Bool = false

  init(saved: ClusterMemory) {
    self.saved = saved
  }

  var leaderships: [Leadership] { hasMembers ? votes.leaderships : [] }
  var changingLeaders: [RaftGroup: [String]] { hasMembers ? votes.changingLeaders : [:] }
  var findings: [Finding] { hasMembers ? ports.findings + [mixedVersions].compactMap(\.self) : [] }

  mutating func update(_ view: ClusterView?) {
    hasMembers = view != nil
    guard let view else { return }
    votes.update(view, memory: saved)
    ports.update(view)
    mixedVersions = view.node?.isDkronServer == true ? .mixedVersions(in: view) : nil
  }

  /// If the program beside the sidecar is the only server, asks it for its Raft leader and voters right away.
  mutating func askSingleServer(beside sidecar: SidecarMembership, connectTimeout: Duration, at now: Duration) async {
    guard let view = await sidecar.view, let group = view.node.flatMap(RaftGroup.init(of:)), view.hasLoneLeader(group)
    else { return }
    update(view)
    await ask(votes.leaderships.map(\.servers), beside: sidecar, connectTimeout: connectTimeout, at: now)
  }

  mutating func run(on node: ClusterNode, connectTimeout: Duration, at now: Duration) async {
    guard hasMembers else { return }
    let due = votes.advance(to: now)
    let sidecar = node.agentDriver?.voteReceiver
    // Usually no call is due. Skip `ask` in that case, because even an empty task group is a noticeable part of an idle
    // agent's CPU time.
    if !due.isEmpty { await ask(due, beside: sidecar, connectTimeout: connectTimeout, at: now) }
    guard let sidecar else { return }
    let leadership = votes.leaderships.first
    await sidecar.note(leadership, saved: saved)
    await ports.advance(to: now, in: leadership).concurrently { member -> RPCWatch.Outcome in
      guard let cause = await member.rpcEndpoint?.connectFailure(within: connectTimeout * 2) else { return .open }
      return await sidecar.answersGossip(member) ? .closed(cause) : .silent
    } receive: {
      ports.record($1, of: $0, at: now)
    }
  }

  private mutating func ask(
    _ groups: [ServerGroup], beside sidecar: SidecarMembership?, connectTimeout: Duration, at now: Duration
  ) async {
    let client = VoteClient(connectTimeout: connectTimeout)
    await groups.concurrently { group in
      (answers: await client.ask(group), runs: await sidecar?.runs(of: group))
    } receive: {
      votes.record($1.answers, of: $0.id, runs: $1.runs, at: now)
    }
  }
}

extension HostPort {
  /// Opens a TCP connection to this address and closes it again. Returns the reason if connecting fails, or nil on
  /// success.
  func connectFailure(within timeout: Duration) async -> String? {
    do {
      try await TCPConnector.connect(to: host, port: port ?? 0, timeout: timeout).close(promise: nil)
      return nil
    } catch {
      return SocketFailure(error).cause
    }
  }
}
