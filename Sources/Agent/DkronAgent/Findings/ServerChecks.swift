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
  /// Nothing is known while the members cannot be read.
  private var hasMembers: Bool = false

  init(saved: ClusterMemory) {
    self.saved = saved
  }

  var leaderships: [Leadership] { hasMembers ? votes.leaderships : [] }
  var portFindings: [Finding] { hasMembers ? ports.findings : [] }

  mutating func update(_ view: ClusterView?) {
    hasMembers = view != nil
    guard let view else { return }
    votes.update(view, memory: saved)
    ports.update(view)
  }

  mutating func run(on node: ClusterNode, connectTimeout: Duration, at now: Duration) async {
    guard hasMembers else { return }
    let due = votes.advance(to: now)
    // Usually no call is due, and even an empty task group is a noticeable part of an idle agent's work.
    if !due.isEmpty {
      let client = VoteClient(connectTimeout: connectTimeout)
      await due.concurrently(client.ask) { votes.record($1, of: $0.id, at: now) }
    }
    guard let sidecar = node.agentDriver?.voteReceiver else { return }
    let leadership = votes.leaderships.first
    await sidecar.note(leadership, saved: saved)
    await ports.advance(to: now, in: leadership).concurrently { member -> RPCWatch.Outcome in
      guard let cause = await member.rpcEndpoint?.connectFailure(within: connectTimeout * 2) else { return .open }
      return await sidecar.answersGossip(member) ? .closed(cause) : .silent
    } receive: {
      ports.record($1, of: $0, at: now)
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
