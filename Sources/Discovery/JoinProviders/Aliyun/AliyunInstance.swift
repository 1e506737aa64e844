import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// A page of the response to DescribeInstances.
struct AliyunPage: Decodable, Sendable {
  private enum CodingKeys: String, CodingKey {
    case instances = "Instances"
    case instance = "Instance"
    case nextToken = "NextToken"
  }

  let instances: LossyArray<AliyunInstance>
  /// The token of the next page; nil or empty on the last page.
  let nextToken: String?

  /// Decodes `{"Instances": {"Instance": […]}, "NextToken": "…"}`.
  init(from decoder: any Decoder) throws {
    let fields = try decoder.container(keyedBy: CodingKeys.self)
    instances = try fields.nestedContainer(keyedBy: CodingKeys.self, forKey: .instances)
      .decode(LossyArray<AliyunInstance>.self, forKey: .instance)
    nextToken = try fields.decodeIfPresent(String.self, forKey: .nextToken)
  }
}

/// An instance in the response to DescribeInstances.
struct AliyunInstance: Decodable, Sendable {
  /// The keys of the instance and of the objects in it. Each list is wrapped in an object: `"Tags": {"Tag": […]}`.
  private enum Key: String, CodingKey {
    case id = "InstanceId"
    case instanceName = "InstanceName"
    case hostName = "HostName"
    case status = "Status"
    case tags = "Tags"
    case tag = "Tag"
    case tagKey = "TagKey"
    case tagValue = "TagValue"
    case vpcAttributes = "VpcAttributes"
    case vpcAddresses = "PrivateIpAddress"
    case classicAddresses = "InnerIpAddress"
    case staticPublicAddresses = "PublicIpAddress"
    case elasticAddress = "EipAddress"
    case address = "IpAddress"
    case interfaces = "NetworkInterfaces"
    case interface = "NetworkInterface"
    case type = "Type"
    case primaryAddress = "PrimaryIpAddress"
    case ipv6Sets = "Ipv6Sets"
    case ipv6Set = "Ipv6Set"
    case ipv6Address = "Ipv6Address"
  }

  /// The name of the instance, or its ID if it has no name.
  let name: String
  let status: String?
  let hostName: String?
  /// The values of the tags by key. Tags that the entry does not ask for may be missing.
  let tagValues: [String: String]
  /// The private addresses. Those of the primary network interface are the first.
  let privateAddresses: [IPAddress]
  /// The public addresses. The elastic IP address is the first.
  let publicAddresses: [IPAddress]

  init(from decoder: any Decoder) throws {
    let fields = try decoder.container(keyedBy: Key.self)
    let id = try fields.decode(String.self, forKey: .id)
    let instanceName = try fields.string(.instanceName) ?? ""
    name = instanceName.isEmpty ? id : instanceName
    status = try fields.string(.status)
    hostName = try fields.string(.hostName)

    let filter: MachineFilter? = decoder.rowFilter
    tagValues = try Self.tags(in: fields, until: filter?.tags.map { $0.key })

    var privateIPv4: [String?] = try fields.object(.vpcAttributes)?.object(.vpcAddresses)?.strings(.address) ?? []
    let vpcAddresses: [IPAddress] = IPAddress.all(in: privateIPv4)
    // The other addresses take a third of the time. One row of a page is enough to show the alternatives.
    if filter?.usesFirstPrivateIPv4 == true, !vpcAddresses.isEmpty, decoder.codingPath.last?.intValue != 0 {
      (privateAddresses, publicAddresses) = (vpcAddresses, [])
      return
    }
    privateIPv4 += try fields.object(.classicAddresses)?.strings(.address) ?? []
    var publicIPv4: [String?] = [try fields.object(.elasticAddress)?.string(.address)]
    publicIPv4 += try fields.object(.staticPublicAddresses)?.strings(.address) ?? []
    var ipv6: [IPAddress] = []
    for interface in try Self.interfaces(in: fields) {
      privateIPv4.append(try interface.string(.primaryAddress))
      ipv6 += IPAddress.all(in: try interface.object(.ipv6Sets)?.objects(.ipv6Set).map { try $0.string(.ipv6Address) })
    }
    privateAddresses = IPAddress.all(in: privateIPv4) + ipv6.filter(\.isPrivate)
    publicAddresses = IPAddress.all(in: publicIPv4) + ipv6.filter(\.isPublic)
  }

  /// Reads the tags until those with some keys are known; nil reads all.
  private static func tags(in fields: KeyedDecodingContainer<Key>, until keys: [String]?) throws -> [String: String] {
    guard var list = try fields.object(.tags)?.list(.tag) else { return [:] }
    var values: [String: String] = [:]
    while !list.isAtEnd, keys?.contains(where: { values[$0] == nil }) ?? true {
      let tag = try list.nestedContainer(keyedBy: Key.self)
      let key: String = try tag.decode(String.self, forKey: .tagKey)
      if keys?.contains(key) ?? true { values[key] = try tag.string(.tagValue) ?? "" }
    }
    return values
  }

  /// Returns the network interfaces. The primary one is the first.
  private static func interfaces(in fields: KeyedDecodingContainer<Key>) throws -> [KeyedDecodingContainer<Key>] {
    var interfaces = try fields.object(.interfaces)?.objects(.interface) ?? []
    if let index = try interfaces.firstIndex(where: { try $0.string(.type) == "Primary" }) {
      interfaces.insert(interfaces.remove(at: index), at: 0)
    }
    return interfaces
  }
}
