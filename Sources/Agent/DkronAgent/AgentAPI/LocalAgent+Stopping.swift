internal import JoinMembership
internal import PeerGossip

/// Whether the Dkron beside a sidecar can stop without the loss of the quorum.
package struct StopVerdict: Equatable {
  package let isSafe: Bool
  /// Why, or what must happen first. It may contain names from the network.
  package let reason: String
}

extension StopVerdict {
  /// Decides by what the servers have just answered. Gossip lists a stopped server as alive for some more seconds.
  ///
  /// A voter counts only if it knows the leader and its voters. Otherwise, Raft does not reach it.
  init(forServer name: String, _ leadership: Leadership) {
    guard leadership.hasLeadersList else {
      self.init(isSafe: false, reason: "waiting for a leader that answers at its RPC port")
      return
    }
    let voters = leadership.voters.map(\.name)
    let others = voters.filter { $0 != name }
    let missing = others.filter { leadership.voterNames(listedBy: $0) != voters || leadership.strayVoters.contains($0) }
    let remaining = others.count - missing.count
    let share = "\(remaining) of \(voters.count) voters would remain"
    let need = missing.isEmpty ? "another server to get a vote" : "\(missing.abridged) to answer, or to lose the vote"
    let isSafe = remaining * 2 > voters.count
    self.init(isSafe: isSafe, reason: isSafe ? share : "only \(share); waiting for \(need)")
  }
}

extension LocalAgent {
  /// Asks the servers for their votes. Returns nil unless the agent is the sidecar of a Dkron.
  package func stopVerdict() async throws(CommandFailure) -> StopVerdict? {
    let status = try await fetch(JoinStatus.self, from: "/v1/join").document
    guard status.membership == "sidecar" else { return nil }
    let view = ClusterView(try await fetch([Member].self, from: "/v1/members").document, of: status.node)
    guard let node = view.node else {
      throw CommandFailure(.unavailable, "cannot read the votes: Dkron is not running")
    }
    guard node.isDkron else { return nil }
    guard node.isDkronServer, let servers = ServerGroup.all(in: view).first else {
      return StopVerdict(isSafe: true, reason: "a worker has no vote")
    }
    let client = VoteClient(connectTimeout: GossipDriver.Profile.lan.connectTimeout)
    let leadership = Leadership(servers, answers: await client.ask(servers))
    if leadership.isChecked, !leadership.isLeaderUnknown { return StopVerdict(forServer: node.name, leadership) }
    throw CommandFailure(.unavailable, leadership.summary)
  }
}
