internal import GossipCore
internal import JoinMembership

extension Product {
  init(of record: NodeState, in state: RemoteState) {
    self = state.serfMembers == nil ? .memberlist : Product(of: Member(record, in: state))
  }

  /// Returns why this program must not join a seed, which might accept it; nil if it may.
  func mismatch(with seed: Product) -> String? {
    guard let name, let other = seed.name, seed != self else { return nil }
    return switch (self, seed) {
    case (.consulLAN, .consulWAN):
      "the seed is in Consul's WAN pool, and the program in the LAN pool of its datacenter; use the seed's LAN port, "
        + "usually 8301"
    case (.consulWAN, .consulLAN):
      "the seed is in the LAN pool of its datacenter, and the program in Consul's WAN pool; use the WAN port of a "
        + "server, usually 8302"
    default: "the seed is a node of \(other), not of \(name); correct the entry or its port"
    }
  }

  /// How to change the keys with the tools of this program.
  var keysRemedy: String {
    switch self {
    case .dkron: "Dkron has no command for keys: set encrypt on all nodes, and restart them and their sidecars"
    case .consulLAN, .consulWAN: "use the program's own command, 'consul keyring'"
    case .nomad: "use the program's own command, 'nomad operator gossip keyring'"
    case .serf: "use the program's own command, which for a Serf agent is 'serf keys'"
    case .memberlist: "if the program has a key, change it in the program's configuration"
    }
  }
}
