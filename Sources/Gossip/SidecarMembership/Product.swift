internal import GossipCore
internal import JoinMembership
internal import JoinPrimitives

/// Something that only a member can do.
package enum MemberOperation: Sendable {
  case changeKeys
  case forceLeave
}

/// The kind of program that a member is, as its record shows.
enum Product: Sendable {
  case dkron
  case consulLAN
  case consulWAN
  case nomad
  /// Any other program that is built on Serf.
  case serf
  /// A program without Serf, such as Alertmanager.
  case memberlist

  init(of record: NodeState, in state: RemoteState) {
    let tags: [String: String] = state.tags(of: record.name)
    // A plain Serf agent may have any role, but has no tag for a version.
    self =
      switch tags["role"] {
      case _ where state.serfMembers == nil: .memberlist
      case _ where DkronTags.markDkron(tags): .dkron
      case _ where tags["vsn"] == nil: .serf
      case "consul": Self.isInWANPool(record, tags) ? .consulWAN : .consulLAN
      case "node": .consulLAN
      case "nomad": .nomad
      default: .serf
      }
  }

  /// In the WAN pool, a server of Consul adds its datacenter to its name. In the LAN pool, a name may end so by chance,
  /// but there the server has a tag for its WAN port, unless that is turned off.
  private static func isInWANPool(_ record: NodeState, _ tags: [String: String]) -> Bool {
    record.name.hasSuffix(".\(tags["dc"] ?? "")") && tags["wan_join_port"] == nil && record.address.port != 8301
  }

  /// Nil for programs that may be members of any cluster.
  private var name: String? {
    switch self {
    case .dkron: "Dkron"
    case .consulLAN, .consulWAN: "Consul"
    case .nomad: "Nomad"
    case .serf, .memberlist: nil
    }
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

  /// Returns how to do an operation with the tools of this program.
  func remedy(for operation: MemberOperation) -> String {
    func command(_ text: String) -> String { "use the program's own command, '\(text)'" }
    return switch (self, operation) {
    case (.dkron, .changeKeys):
      "Dkron has no command for keys: set encrypt on all nodes, and restart them and their sidecars"
    case (.dkron, .forceLeave):
      "Dkron has no command for this; to remove the vote of a failed server, run its own "
        + "'dkron raft remove-peer --peer-id NAME' on the leader"
    case (.consulLAN, .changeKeys), (.consulWAN, .changeKeys): command("consul keyring")
    case (.consulLAN, .forceLeave): command("consul force-leave")
    case (.consulWAN, .forceLeave): "\(command("consul force-leave -wan")), if its version has this option"
    case (.nomad, .changeKeys): command("nomad operator gossip keyring")
    case (.nomad, .forceLeave): command("nomad server force-leave")
    case (.serf, .changeKeys): "use the program's own command, which for a Serf agent is 'serf keys'"
    case (.serf, .forceLeave): "use the program's own command, which for a Serf agent is 'serf force-leave'"
    case (.memberlist, .changeKeys): "if the program has a key, change it in the program's configuration"
    case (.memberlist, .forceLeave): "wait, since the program removes a failed member by itself"
    }
  }
}

extension RemoteState {
  /// The servers that it lists as alive, by the region or datacenter in which they elect a leader.
  var liveServers: [String: [NodeState]] {
    message.nodes.reduce(into: [:]) { servers, node in
      guard node.state == .alive else { return }
      let tags: [String: String] = tags(of: node.name)
      switch Product(of: node, in: self) {
      case .dkron where tags["server"] == "true", .nomad: servers[tags["region"] ?? "", default: []].append(node)
      case .consulLAN where tags["role"] == "consul": servers[tags["dc"] ?? "", default: []].append(node)
      default: break
      }
    }
  }
}
