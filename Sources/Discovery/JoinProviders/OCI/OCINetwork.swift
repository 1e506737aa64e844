import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// The addresses of a virtual network interface card (VNIC).
struct OCIInterface: Sendable {
  var privateAddresses: [IPAddress] = []
  var publicAddresses: [IPAddress] = []
  var hostName: String?
}

/// The VNICs of the instances in a compartment.
struct OCINetwork: Sendable {
  /// The connection of an instance to a VNIC.
  private struct Attachment: Decodable, Sendable {
    let instanceId: String
    let vnicId: String
    let subnetId: String
    let lifecycleState: String
  }

  private struct PrivateIP: Decodable, Sendable {
    let ipAddress: String
    let vnicId: String
    /// Whether this is the first address of its VNIC.
    let isPrimary: Bool
  }

  private struct VNIC: Decodable, Sendable {
    let privateIp: String?
    let publicIp: String?
    let ipv6Addresses: [String]?
    let isPrimary: Bool?
    let hostnameLabel: String?
    let subnetId: String
  }

  private struct Subnet: Decodable, Sendable {
    /// For example `subnet1.vcn1.oraclevcn.com`; nil if the subnet does not use DNS.
    let subnetDomainName: String?
  }

  private let client: OCIClient
  /// The attached VNICs by instance ID; nil until they are requested.
  private var attachments: [String: [Attachment]]?
  /// The private addresses of each subnet by VNIC ID.
  private var privateAddresses: [String: [String: IPAddress]] = [:]
  private var subnets: [String: Subnet] = [:]
  /// Why the addresses of some instances are missing in the results of `interfaces`.
  private(set) var failure: DiscoveryError?

  init(_ client: OCIClient) {
    self.client = client
  }

  /// Returns the VNICs of instances by instance ID, the primary VNIC first. The result contains at least the addresses
  /// of a type, or the private IPv4 addresses if the type is nil.
  mutating func interfaces(
    of instances: [String], for type: AddressType?
  ) async throws(DiscoveryError) -> [String: [OCIInterface]] {
    if instances.isEmpty { return [:] }
    let attachments = try await currentAttachments()
    var interfaces: [String: [OCIInterface]] = [:]
    var unlisted: [Attachment] = []
    for attached in instances.compactMap({ attachments[$0] }) {
      // The list of a subnet's private addresses replaces many requests for single VNICs. But it does not show which
      // VNIC of an instance is the primary one.
      let canUseList = type == nil || (type == .privateV4 && attached.count == 1)
      for attachment in attached {
        if canUseList, let address = try await addresses(inSubnet: attachment.subnetId)[attachment.vnicId] {
          interfaces[attachment.instanceId, default: []].append(OCIInterface(privateAddresses: [address]))
        } else {
          unlisted.append(attachment)
        }
      }
    }

    let (vnics, failures) = try await unlisted.concurrentMap { [client] attachment throws(DiscoveryError) in
      (attachment.instanceId, try await client.get(VNIC.self, at: "vnics/\(PercentEncoding.encode(attachment.vnicId))"))
    }
    // The status 404 means that the VNIC has just been deleted, or that the credentials may not read it. This is only
    // an error if it is true of all VNICs.
    let isEmpty = vnics.isEmpty && interfaces.isEmpty
    failure = failure ?? failures.first { isEmpty || $0.response?.status != 404 }
    for (instance, vnic) in vnics.movingToFront(where: { $1.isPrimary == true }) {
      let ipv6Addresses = IPAddress.all(in: vnic.ipv6Addresses)
      let interface = OCIInterface(
        privateAddresses: IPAddress.all(in: [vnic.privateIp]) + ipv6Addresses.filter(\.isPrivate),
        publicAddresses: IPAddress.all(in: [vnic.publicIp]) + ipv6Addresses.filter(\.isPublic),
        hostName: type == .hostname ? try await hostName(of: vnic) : nil)
      interfaces[instance, default: []].append(interface)
    }
    return interfaces
  }

  /// Returns the attached VNICs of all instances in the compartment, by instance ID.
  private mutating func currentAttachments() async throws(DiscoveryError) -> [String: [Attachment]] {
    if let attachments { return attachments }
    var list: [Attachment] = []
    try await client.list(of: Attachment.self, at: "vnicAttachments", query: [("compartmentId", client.compartment)]) {
      page in
      list += page.elements.filter { $0.lifecycleState == "ATTACHED" }
    }
    let attachments = Dictionary(grouping: list, by: \.instanceId)
    self.attachments = attachments
    return attachments
  }

  /// Returns the first private address of each VNIC in a subnet, by VNIC ID. The result is empty if the credentials may
  /// only read single VNICs.
  private mutating func addresses(inSubnet subnet: String) async throws(DiscoveryError) -> [String: IPAddress] {
    if let addresses = privateAddresses[subnet] { return addresses }
    var addresses: [String: IPAddress] = [:]
    do {
      try await client.list(of: PrivateIP.self, at: "privateIps", query: [("subnetId", subnet)]) { page in
        for row in page.elements where row.isPrimary { addresses[row.vnicId] = IPAddress(row.ipAddress) }
      }
    } catch {
      guard error.response?.status == 404 else { throw error }
    }
    privateAddresses[subnet] = addresses
    return addresses
  }

  private mutating func hostName(of vnic: VNIC) async throws(DiscoveryError) -> String? {
    guard let label = vnic.hostnameLabel else { return nil }
    let subnet: Subnet
    if let known = subnets[vnic.subnetId] {
      subnet = known
    } else {
      subnet = try await client.get(Subnet.self, at: "subnets/\(PercentEncoding.encode(vnic.subnetId))")
      subnets[vnic.subnetId] = subnet
    }
    return subnet.subnetDomainName.map { "\(label).\($0)" }
  }
}
