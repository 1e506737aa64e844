import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// An Instance (a virtual machine) in an API response.
struct ScalewayServer: Decodable, Sendable {
  struct Page: Decodable, Sendable {
    private enum CodingKeys: String, CodingKey {
      case servers
      case total = "total_count"
    }

    let servers: LossyArray<ScalewayServer>
    let total: Int?
  }

  private enum CodingKeys: String, CodingKey {
    case name, state, tags, ipv6
    case privateIP = "private_ip"
    case publicIP = "public_ip"
    case publicIPs = "public_ips"
    case privateNICs = "private_nics"
  }

  struct Address: Decodable, Sendable {
    let address: String?
  }

  /// The connection of an Instance to a private network.
  struct Interface: Decodable, Sendable {
    private enum CodingKeys: String, CodingKey {
      case id
      case network = "private_network_id"
      case addressIDs = "ipam_ip_ids"
    }

    private let id: String?
    let network: String?
    private let addressIDs: [String]?

    /// The name in the internal DNS: https://www.scaleway.com/en/docs/vpc/reference-content/dns/
    var hostName: String? { id.flatMap { id in network.map { "\(id).\($0).internal" } } }

    /// The IDs of the interface and its addresses.
    var ids: [String] { [id].compactMap(\.self) + (addressIDs ?? []) }

    /// The part of an IPAM query that selects the addresses of this interface: by the interface's ID, or by the
    /// addresses' own IDs if the interface has no ID.
    var addressQuery: [(String, String?)] {
      if let id { return [("resource_ids", id)] }
      return (addressIDs ?? []).map { ("ip_ids", $0) }
    }
  }

  let name: String?
  let state: String?
  let tags: [String]?
  /// The private address of an old Instance. Newer Instances have private addresses on their network interfaces.
  private let privateIP: String?
  private let publicIP: Address?
  private let publicIPs: [Address]?
  private let ipv6: Address?
  private let privateNICs: [Interface]?

  /// The connections to private networks.
  var interfaces: [Interface] { privateNICs ?? [] }

  /// Returns the interfaces whose addresses must be requested from IPAM to choose an address.
  func interfacesToQuery(for filter: MachineFilter) -> [Interface] {
    switch filter.addressType {
    case .privateV4 where privateIP != nil && filter.subnets.isEmpty: []
    case .privateV4, .privateV6, nil: interfaces
    case .publicV4, .publicV6, .hostname: []
    }
  }

  var publicAddresses: [IPAddress] {
    IPAddress.all(in: (publicIPs ?? []).map(\.address) + [publicIP?.address, ipv6?.address])
  }

  /// Returns the private addresses. `addresses` is the result of `ScalewayAPI.addresses(of:in:)`.
  func privateAddresses(from addresses: [String: [IPAddress]]) -> [IPAddress] {
    IPAddress.all(in: [privateIP]) + interfaces.flatMap(\.ids).flatMap { addresses[$0] ?? [] }
  }
}
