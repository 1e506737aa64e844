/// The software that a member runs, as its tags show. The raw values are stored in the peers file.
package enum Product: String, Sendable, Codable {
  case dkron
  case consulLAN
  case consulWAN
  case nomad
  /// Any other program that is built on Serf.
  case serf
  /// A program that uses memberlist without Serf, such as Alertmanager. Tags cannot identify it; only the state that it
  /// sends in a gossip exchange can.
  case memberlist

  package init(of member: Member) {
    // A plain Serf agent may have any `role` tag. Unlike Consul and Nomad, it has no `vsn` (version) tag.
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

  /// Returns whether a Consul server is a member of the WAN pool rather than the LAN pool.
  ///
  /// In the WAN pool, a server's name ends with its datacenter. A name in the LAN pool may have that ending by chance.
  /// But in the LAN pool, the server also has the tag `wan_join_port`, unless its WAN port is turned off.
  private static func isInWANPool(_ member: Member) -> Bool {
    member.name.hasSuffix(".\(member.tags["dc"] ?? "")") && member.tags["wan_join_port"] == nil && member.port != 8301
  }

  /// The product's name for messages; nil for generic Serf and memberlist programs, which may belong to any cluster.
  package var name: String? {
    switch self {
    case .dkron: "Dkron"
    case .consulLAN, .consulWAN: "Consul"
    case .nomad: "Nomad"
    case .serf, .memberlist: nil
    }
  }

  /// How a message refers to the program that a sidecar runs beside: the product's name, or else "the program".
  package var subject: String { name ?? "the program" }
}

/// Identifies a group of servers that elect one leader: a Dkron region, a Nomad region or a Consul datacenter.
package struct RaftGroup: Sendable, Hashable, Comparable, Codable, CustomStringConvertible {
  package let product: Product
  /// The region or datacenter.
  package let place: String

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

  package static func < (left: RaftGroup, right: RaftGroup) -> Bool {
    (left.product.rawValue, left.place) < (right.product.rawValue, right.place)
  }

  package var description: String { (product.name ?? "") + (place.isEmpty ? "" : " in '\(place.prefix(64))'") }
}

extension Member {
  /// Whether this is a server of Dkron, Consul or Nomad.
  package var isServer: Bool { RaftGroup(of: self) != nil || Product(of: self) == .consulWAN }

  /// Whether this server has `bootstrap-expect` 1, and so elects itself without waiting for other servers.
  var electsItself: Bool { tags["bootstrap"] != nil || tags["expect"] == "1" }

  /// Whether this server may vote in Raft. False for a Consul or Nomad server that only replicates the data.
  var canVote: Bool { tags["nonvoter"] == nil && tags["read_replica"] == nil }
}

extension Collection<Member> {
  /// The number of servers that must meet before the first election, which is the highest `expect` tag among these
  /// servers. Nil if no server has that tag.
  package var expectedServers: Int? {
    compactMap { $0.tags["expect"].flatMap { Int($0) } }.filter { $0 > 0 }.max()
  }

  /// Whether these live servers of one group are enough to have elected a leader without any other server.
  package var formCluster: Bool { formCluster(hasOtherMember: false) }

  /// Returns whether these live servers of one group, plus `lost` servers that are gone, reach the expected number.
  ///
  /// This method is the only definition of "is a cluster". Servers need no `expect` tag after their first election. So
  /// if the tag is missing, one server and any other member count as a cluster. A server that is alone does not count,
  /// because it may be new and still waiting for its cluster.
  func formCluster(withLost lost: Int = 0, hasOtherMember: Bool) -> Bool {
    if contains(where: \.electsItself) { return true }
    return expectedServers.map { count + lost >= $0 } ?? (!isEmpty && hasOtherMember)
  }
}
