import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// An Instance (a virtual machine) in an API response.
struct ScalewayServer: JSONObject {
  struct Page: Decodable, Sendable {
    private enum CodingKeys: String, CodingKey {
      case servers
      case total = "total_count"
    }

    let servers: LossyArray<ScalewayServer>
    let total: Int?
  }

  /// The connection of an Instance to a private network.
  struct Interface: Sendable {
    /// The parameters of an IPAM query that select addresses by the ID of their interface, or by their own IDs.
    enum Parameter: String, CaseIterable {
      case interfaceIDs = "resource_ids"
      case addressIDs = "ip_ids"
    }

    /// The parameter that selects the addresses of this interface, and its values.
    let parameter: Parameter
    let ids: [String]
    let network: String?
    /// The project of the Instance.
    let project: String?

    /// The name in the internal DNS: https://www.scaleway.com/en/docs/vpc/reference-content/dns/
    var hostName: String? {
      guard parameter == .interfaceIDs, let id = ids.first, let network else { return nil }
      return "\(id).\(network).internal"
    }
  }

  let name: String?
  let state: String?
  let tags: [String]
  /// The connections to private networks.
  let interfaces: [Interface]
  let publicAddresses: [IPAddress]
  /// The private address of an old Instance. Newer Instances have private addresses on their network interfaces.
  private let privateIP: String?

  init(_ fields: JSONFields) throws {
    name = try fields.string("name")
    state = try fields.string("state")
    tags = try fields.strings("tags")
    privateIP = try fields.string("private_ip")
    let project = try fields.string("project")
    interfaces = try fields.objects("private_nics").map { interface in
      let id = try interface.string("id")
      return Interface(
        parameter: id == nil ? .addressIDs : .interfaceIDs,
        ids: try id.map { [$0] } ?? interface.strings("ipam_ip_ids"),
        network: try interface.string("private_network_id"), project: project)
    }
    let listed = try fields.objects("public_ips").map { try $0.string("address") }
    let older = try ["public_ip", "ipv6"].map { try fields.object($0)?.string("address") }
    publicAddresses = IPAddress.all(in: listed + older)
  }

  /// Returns the interfaces whose addresses must be requested from IPAM to choose an address.
  func interfacesToQuery(for filter: MachineFilter) -> [Interface] {
    switch filter.addressType {
    case .privateV4 where privateIP != nil && filter.subnets.isEmpty: []
    case .privateV4, .privateV6, nil: interfaces
    case .publicV4, .publicV6, .hostname: []
    }
  }

  /// Returns the private addresses. `addresses` is the result of `ScalewayAPI.addresses(of:in:)`.
  func privateAddresses(from addresses: [String: [IPAddress]]) -> [IPAddress] {
    IPAddress.all(in: [privateIP]) + interfaces.flatMap(\.ids).flatMap { addresses[$0] ?? [] }
  }
}
