/// The kind of program that a member is, as its tags show. The raw values are in the peers file.
package enum Product: String, Sendable, Codable {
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

  /// The words for the program of a sidecar in a message.
  package var subject: String { name ?? "the program" }
}

/// Identifies the servers that elect one leader: those of a region of Dkron or Nomad, or of a datacenter of Consul.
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

  /// Whether this server has `bootstrap-expect` 1, and so waits for no other one.
  var electsItself: Bool { tags["bootstrap"] != nil || tags["expect"] == "1" }

  /// False for a server of Consul or Nomad that only copies the data.
  var canVote: Bool { tags["nonvoter"] == nil && tags["read_replica"] == nil }
}

extension Collection<Member> {
  /// The number of servers that these servers wait for before their first election; nil if none says so.
  package var expectedServers: Int? {
    compactMap { $0.tags["expect"].flatMap { Int($0) } }.filter { $0 > 0 }.max()
  }

  /// Whether these live servers of one group can have elected a leader without any other server.
  package var formCluster: Bool { formCluster(hasOtherMember: false) }

  /// Returns whether these live servers of one group, with some lost ones, are all that they expect.
  ///
  /// This is the one meaning of "is a cluster". Servers need no `expect` after their first election, so without it, one
  /// and another member are enough. One that is alone may be new, and wait for its cluster.
  func formCluster(withLost lost: Int = 0, hasOtherMember: Bool) -> Bool {
    if contains(where: \.electsItself) { return true }
    return expectedServers.map { count + lost >= $0 } ?? (!isEmpty && hasOtherMember)
  }
}
