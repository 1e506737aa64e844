internal import GossipCore
internal import JoinMembership

extension Product {
  init(of record: NodeState, in state: RemoteState) {
    self = state.serfMembers == nil ? .memberlist : Product(of: Member(record, in: state))
  }

  /// Returns the product that a sidecar expects at a port, before it has read its program.
  init(usuallyAt port: UInt16) {
    self = [8946: .dkron, 8301: .consulLAN, 8302: .consulWAN, 4648: .nomad][port] ?? .serf
  }

  /// How to change the keys with the tools of this program.
  var keysRemedy: String {
    switch self {
    case .dkron:
      "Dkron has no command for keys: set encrypt in Dkron's file, and restart Dkron on all nodes together; a sidecar "
        + "that takes the key from that file needs no restart"
    case .consulLAN, .consulWAN: "use Consul's own command, 'consul keyring'"
    case .nomad: "use Nomad's own command, 'nomad operator gossip keyring'"
    case .serf: "use the program's own command, which for a Serf agent is 'serf keys'"
    case .memberlist: "if the program has a key, change it in the program's configuration"
    }
  }
}
