internal import GossipCore
internal import JoinMembership

/// Whether a cluster has had events for which its members run their users' handlers or watches.
enum EarlierEvents {
  case absent
  /// A Consul has ignored some events, which may all be Consul's own.
  case possible
  case present
}

// Serf passes its latest user events on in each state, and the receiver runs its handlers for those that are new to it.
// Only a join that a program makes by itself tells it to ignore the earlier ones. No message of a sidecar can.
extension ProgramState {
  /// Returns what a state shows about the events of its cluster.
  func events(in other: RemoteState) -> EarlierEvents {
    switch product {
    case .serf:
      let events = other.message.userEvents
      return events.names.isEmpty && !events.isIncomplete ? .absent : .present
    case .consulLAN:
      let events = other.message.userEvents
      // Consul announces each new leader with an event of its own, and `consul exec` uses the name `_rexec`.
      if events.names.contains(where: { $0.hasPrefix("consul:event:") && $0 != "consul:event:_rexec" }) {
        return .present
      }
      return events.isIncomplete ? .possible : .absent
    case .dkron, .consulWAN, .nomad, .memberlist: return .absent
    }
  }

  /// Returns whether the program must not join a seed other than by itself.
  func requiresBuiltInJoin(to seed: RemoteState) -> Bool { view.isFresh && events(in: seed) == .present }

  /// Returns whether the program and a seed's cluster list each other, even if only as failed.
  func isKnown(to seed: RemoteState) -> Bool {
    seed.serfMembers?.times[record.name] != nil
      && seed.nodes.keys.contains { $0 != record.name && state.serfMembers?.times[$0] != nil }
  }

  /// Returns whether a seed has never had another member, and would handle the events of the program's cluster.
  func wouldCauseReplay(at seed: RemoteState) -> Bool {
    seed.serfMembers?.times.count == 1 && events(in: state) == .present
  }
}
