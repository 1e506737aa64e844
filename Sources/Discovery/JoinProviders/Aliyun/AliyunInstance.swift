import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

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
  /// A list, which this API always wraps in an object with one field: `{"Tag": […]}`.
  private struct WrappedList<Element: Decodable & Sendable>: Decodable {
    let elements: [Element]

    init(from decoder: any Decoder) throws {
      let object = try decoder.singleValueContainer().decode([String: [Element]?].self)
      elements = object.values.lazy.compactMap(\.self).first ?? []
    }
  }

  private struct Tag: Decodable {
    enum CodingKeys: String, CodingKey {
      case key = "TagKey"
      case value = "TagValue"
    }

    let key: String
    let value: String?
  }

  private struct VPCAttributes: Decodable {
    enum CodingKeys: String, CodingKey {
      case privateAddresses = "PrivateIpAddress"
    }

    let privateAddresses: WrappedList<String>?
  }

  private struct ElasticAddress: Decodable {
    enum CodingKeys: String, CodingKey {
      case address = "IpAddress"
    }

    let address: String?
  }

  private struct NetworkInterface: Decodable {
    enum CodingKeys: String, CodingKey {
      case type = "Type"
      case primaryAddress = "PrimaryIpAddress"
      case ipv6Addresses = "Ipv6Sets"
    }

    let type: String?
    let primaryAddress: String?
    let ipv6Addresses: WrappedList<IPv6Address>?
  }

  private struct IPv6Address: Decodable {
    enum CodingKeys: String, CodingKey {
      case address = "Ipv6Address"
    }

    let address: String?
  }

  private enum CodingKeys: String, CodingKey {
    case id = "InstanceId"
    case instanceName = "InstanceName"
    case hostName = "HostName"
    case status = "Status"
    case tags = "Tags"
    case vpcAttributes = "VpcAttributes"
    case classicAddresses = "InnerIpAddress"
    case staticPublicAddresses = "PublicIpAddress"
    case elasticAddress = "EipAddress"
    case networkInterfaces = "NetworkInterfaces"
  }

  let status: String?
  let hostName: String?
  private let id: String
  private let instanceName: String?
  private let tags: WrappedList<Tag>?
  private let vpcAttributes: VPCAttributes?
  /// The private addresses of an instance in the classic network.
  private let classicAddresses: WrappedList<String>?
  private let staticPublicAddresses: WrappedList<String>?
  private let elasticAddress: ElasticAddress?
  private let networkInterfaces: WrappedList<NetworkInterface>?

  /// The name of the instance, or its ID if it has no name.
  var name: String { instanceName.flatMap { $0.isEmpty ? nil : $0 } ?? id }

  /// The values of the tags by key.
  var tagValues: [String: String] {
    Dictionary((tags?.elements ?? []).map { ($0.key, $0.value ?? "") }) { first, _ in first }
  }

  var privateAddresses: [IPAddress] {
    let addresses = (vpcAttributes?.privateAddresses?.elements ?? []) + (classicAddresses?.elements ?? [])
    return IPAddress.all(in: addresses + interfaces.map(\.primaryAddress)) + ipv6Addresses.filter(\.isPrivate)
  }

  /// The public addresses. The elastic IP address is the first.
  var publicAddresses: [IPAddress] {
    IPAddress.all(in: [elasticAddress?.address] + (staticPublicAddresses?.elements ?? []))
      + ipv6Addresses.filter(\.isPublic)
  }

  private var ipv6Addresses: [IPAddress] {
    IPAddress.all(in: interfaces.flatMap { $0.ipv6Addresses?.elements ?? [] }.map(\.address))
  }

  /// The network interfaces. The primary one is the first.
  private var interfaces: [NetworkInterface] {
    let interfaces = networkInterfaces?.elements ?? []
    return interfaces.filter { $0.type == "Primary" } + interfaces.filter { $0.type != "Primary" }
  }
}
