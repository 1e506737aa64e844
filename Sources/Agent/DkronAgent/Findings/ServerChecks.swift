internal import DkronRPC
internal import JoinMembership
internal import JoinPrimitives
internal import NIOCore
internal import PeerDiscovery
internal import SeedDialing
internal import SidecarMembership

/// Makes the calls that `LeadershipWatch` and `RPCWatch` ask for.
struct ServerChecks: Sendable {
  /// The roles that an earlier run of this agent has saved.
  private let saved: ClusterMemory
  private var votes: LeadershipWatch = .init()
  private var ports: RPCWatch = .init()
  private var mixedVersions: Finding?
  /// Nothing is known while the members cannot be read.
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

  /// Asks the sidecar's program for its vote now, if that program is the only server.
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
    // Usually no call is due, and even an empty task group is a noticeable part of an idle agent's work.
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
  /// Opens and closes a TCP connection. Returns why that has failed; nil if it has not.
  func connectFailure(within timeout: Duration) async -> String? {
    do {
      try await TCPConnector.connect(to: host, port: port ?? 0, timeout: timeout).close(promise: nil)
      return nil
    } catch {
      return SocketFailure.reason(of: error)
    }
  }
}
