internal import AgentAPI
internal import AgentConfiguration
internal import DkronRPC
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import PeerDiscovery
internal import PeerGossip
internal import SidecarMembership
internal import Synchronization

extension NodeService {
  var votes: [VoteStatus] { state.withLock { $0.leaderships }.map(VoteStatus.init) }

  var voteClient: VoteClient { VoteClient(connectTimeout: configuration[Settings.profile].gossip.connectTimeout) }

  /// Gives the watch the members, makes the calls that it asks for, and returns the result. That is empty while the
  /// members cannot be read.
  func checkVotes(of node: ClusterNode, with watch: inout LeadershipWatch, saved: ClusterMemory, at now: Duration)
    async -> [Leadership]
  {
    // Listing the members of a large cluster takes time.
    if state.withLock({ exchange(&$0.haveMembersChanged, with: false) }) {
      guard let view = await node.agentDriver?.view() else {
        state.withLock { $0.haveMembersChanged = true }
        return []
      }
      watch.update(view, memory: saved)
    }
    await watch.advance(to: now).concurrently(voteClient.ask) { watch.record($1, of: $0.id, at: now) }
    await node.agentDriver?.voteReceiver?.note(watch.leaderships.first, saved: saved)
    return watch.leaderships
  }
}

extension VoteStatus {
  init(_ leadership: Leadership) {
    let dead: [JoinMembership.Voter] = leadership.deadVoters
    self.init(
      product: leadership.servers.id.product.label, region: leadership.servers.id.place, checked: leadership.isChecked,
      leaders: leadership.leaders,
      voters: leadership.voters.map { Voter(name: $0.name, address: $0.address, alive: !dead.contains($0)) },
      summary: leadership.summary(program: ProgramName.current))
  }
}
