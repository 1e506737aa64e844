internal import GossipCore
internal import JoinMembership

// Serf passes its latest user events on in each state, and the receiver runs its handlers for those that are new to it.
// Only a join that a program makes by itself tells it to ignore the earlier ones. No message of a sidecar can.
extension ProgramState {
  /// Returns whether the program would handle events that a seed's cluster had before the program was a member.
  ///
  /// If both sides know each other, they were only partitioned. The program has then missed the events, and Serf's own
  /// reconnect would deliver them too.
  func wouldReplayEvents(of seed: RemoteState) -> Bool {
    guard product.handlesEvent(in: seed) else { return false }
    let knowsSeed = seed.nodes.keys.contains { $0 != record.name && state.serfMembers?.times[$0] != nil }
    return !knowsSeed || seed.serfMembers?.times[record.name] == nil
  }

  /// Returns whether a seed has never had another member, and would handle the events of the program's cluster.
  func wouldCauseReplay(at seed: RemoteState) -> Bool {
    seed.serfMembers?.times.count == 1 && product.handlesEvent(in: state)
  }
}

extension Product {
  /// Returns whether a state has an event for which this product runs its users' handlers or watches.
  fileprivate func handlesEvent(in state: RemoteState) -> Bool {
    switch self {
    case .serf: !state.message.eventNames.isEmpty
    // Consul announces each new leader with an event of its own, and `consul exec` uses the name `_rexec`.
    case .consulLAN: state.message.eventNames.contains { $0.hasPrefix("consul:event:") && $0 != "consul:event:_rexec" }
    case .dkron, .consulWAN, .nomad, .memberlist: false
    }
  }
}
