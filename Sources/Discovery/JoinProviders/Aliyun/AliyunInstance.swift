import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// A page of the response to DescribeInstances.
struct AliyunPage: JSONObject {
  let instances: LossyArray<AliyunInstance>
  /// The token of the next page; nil or empty on the last page.
  let nextToken: String?

  init(_ fields: JSONFields) throws {
    instances = try fields.requiredObject("Instances").required("Instance")
    nextToken = try fields.string("NextToken")
  }
}

/// An instance in the response to DescribeInstances. Each list is wrapped in an object: `"Tags": {"Tag": […]}`.
struct AliyunInstance: Decodable, Sendable {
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
    let fields = try JSONFields(from: decoder)
    let id = try fields.requiredString("InstanceId")
    let instanceName = try fields.string("InstanceName") ?? ""
    name = instanceName.isEmpty ? id : instanceName
    status = try fields.string("Status")
    hostName = try fields.string("HostName")

    let filter: MachineFilter? = decoder.rowFilter
    tagValues = try Self.tags(in: fields, until: filter?.tags.map { $0.key })

    var privateIPv4: [String?] =
      try fields.object("VpcAttributes")?.object("PrivateIpAddress")?.strings("IpAddress") ?? []
    let vpcAddresses: [IPAddress] = IPAddress.all(in: privateIPv4)
    // The other addresses take a third of the time. One row of a page is enough to show the alternatives.
    if filter?.usesFirstPrivateIPv4 == true, !vpcAddresses.isEmpty, decoder.codingPath.last?.intValue != 0 {
      (privateAddresses, publicAddresses) = (vpcAddresses, [])
      return
    }
    privateIPv4 += try fields.object("InnerIpAddress")?.strings("IpAddress") ?? []
    var publicIPv4: [String?] = [try fields.object("EipAddress")?.string("IpAddress")]
    publicIPv4 += try fields.object("PublicIpAddress")?.strings("IpAddress") ?? []
    var ipv6: [IPAddress] = []
    let interfaces = try fields.object("NetworkInterfaces")?.objects("NetworkInterface") ?? []
    for interface in try interfaces.movingToFront(where: { try $0.string("Type") == "Primary" }) {
      privateIPv4.append(try interface.string("PrimaryIpAddress"))
      ipv6 += IPAddress.all(
        in: try interface.object("Ipv6Sets")?.objects("Ipv6Set").map { try $0.string("Ipv6Address") })
    }
    privateAddresses = IPAddress.all(in: privateIPv4) + ipv6.filter(\.isPrivate)
    publicAddresses = IPAddress.all(in: publicIPv4) + ipv6.filter(\.isPublic)
  }

  /// Reads the tags until those with some keys are known; nil reads all.
  private static func tags(in fields: JSONFields, until keys: [String]?) throws -> [String: String] {
    guard var list = try fields.object("Tags")?.list("Tag") else { return [:] }
    var values: [String: String] = [:]
    while !list.isAtEnd, keys?.contains(where: { values[$0] == nil }) ?? true {
      let tag = try list.nextObject()
      let key: String = try tag.requiredString("TagKey")
      if keys?.contains(key) ?? true { values[key] = try tag.string("TagValue") ?? "" }
    }
    return values
  }
}
