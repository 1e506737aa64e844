/// The kind of program that a member is, as its tags show.
package enum Product: Sendable {
  case dkron
  case consulLAN
  case consulWAN
  case nomad
  /// Any other program that is built on Serf.
  case serf
  /// A program without Serf, such as Alertmanager. Only its state shows this.
  case memberlist

  package init(of member: Member) {
    // A plain Serf agent may have any role, but has no tag for a version.
    self =
      switch member.tags["role"] {
      case _ where DkronTags.markDkron(member.tags): .dkron
      case _ where member.tags["vsn"] == nil: .serf
      case "consul": Self.isInWANPool(member) ? .consulWAN : .consulLAN
      case "node": .consulLAN
      case "nomad": .nomad
      default: .serf
      }
  }

  /// In the WAN pool, a server of Consul adds its datacenter to its name. In the LAN pool, a name may end so by chance,
  /// but there the server has a tag for its WAN port, unless that is turned off.
  private static func isInWANPool(_ member: Member) -> Bool {
    member.name.hasSuffix(".\(member.tags["dc"] ?? "")") && member.tags["wan_join_port"] == nil && member.port != 8301
  }

  /// Nil for programs that may be members of any cluster.
  package var name: String? {
    switch self {
    case .dkron: "Dkron"
    case .consulLAN, .consulWAN: "Consul"
    case .nomad: "Nomad"
    case .serf, .memberlist: nil
    }
  }
}

/// Identifies the servers that elect one leader: those of a region of Dkron or Nomad, or of a datacenter of Consul.
package struct RaftGroup: Sendable, Hashable, CustomStringConvertible {
  package let product: Product
  private let place: String

  /// Returns the group of a server; nil for other members.
  package init?(of member: Member) {
    self.init(serving: member)
    guard product == .dkron ? member.tags["server"] == "true" : member.tags["role"] != "node" else { return nil }
  }

  /// Returns the group whose leader a server, worker or client needs; nil for other members.
  init?(serving member: Member) {
    product = Product(of: member)
    switch product {
    case .dkron where member.tags[DkronTags.rpcAddress] != DkronTags.noAddress, .nomad:
      place = member.tags["region"] ?? ""
    case .consulLAN: place = member.tags["dc"] ?? ""
    default: return nil
    }
  }

  package var description: String { (product.name ?? "") + (place.isEmpty ? "" : " in '\(place.prefix(64))'") }
}

extension Member {
  /// Whether this is a server of Dkron, Consul or Nomad.
  package var isServer: Bool { RaftGroup(of: self) != nil || Product(of: self) == .consulWAN }
}

extension Collection<Member> {
  /// Returns whether the servers that a node needs are alive. If it needs none itself, those of all live members count.
  /// A program without servers lacks none.
  package func hasServers(for local: Member?) -> Bool {
    let groups: Set<RaftGroup> =
      local.flatMap(RaftGroup.init(serving:)).map { [$0] }
      ?? Set(lazy.filter(\.isLive).compactMap(RaftGroup.init(serving:)))
    return groups.allSatisfy { group in
      let servers: [Member] = filter { $0.isLive && RaftGroup(of: $0) == group }
      // Servers that were added to a running cluster need not expect any.
      return servers.formCluster || !servers.isEmpty && servers.expectedServers == nil
    }
  }

  /// The number of servers that these servers wait for before their first election; nil if none says so.
  package var expectedServers: Int? {
    compactMap { $0.tags["expect"].flatMap { Int($0) } }.filter { $0 > 0 }.max()
  }

  /// Whether these live servers of one group can have elected a leader without any other server.
  package var formCluster: Bool {
    contains { $0.tags["bootstrap"] != nil || $0.tags["expect"] == "1" } || expectedServers.map { count >= $0 } == true
  }
}
