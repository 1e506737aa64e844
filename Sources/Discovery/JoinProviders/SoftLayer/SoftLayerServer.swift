import JoinDiscovery
import JoinPrimitives

/// A virtual server in a response of SoftLayer's API.
struct SoftLayerServer: JSONObject {
  let id: Int?
  let hostname: String?
  let isRunning: Bool
  /// The name of the data center, in lower case.
  let datacenter: String?
  /// The tags, in lower case.
  let tags: [String]
  let privateAddresses: [IPAddress]
  let publicAddresses: [IPAddress]

  /// Returns the properties to request. An object has all its plain properties unless the mask names one, such as `id`.
  static func objectMask(withIPv6: Bool) -> String {
    let ipv6 = withIPv6 ? "primaryNetworkComponent[id,primaryVersion6IpAddressRecord[ipAddress]]," : ""
    return "mask[id,hostname,primaryBackendIpAddress,primaryIpAddress,\(ipv6)"
      + "powerState[keyName],datacenter[name],tagReferences[id,tag[name]]]"
  }

  init(_ fields: JSONFields) throws {
    id = try fields.int("id")
    hostname = try fields.string("hostname")
    isRunning = try fields.object("powerState")?.string("keyName") == "RUNNING"
    datacenter = try fields.object("datacenter")?.string("name")?.lowercased()
    tags = try fields.objects("tagReferences").compactMap { try $0.object("tag")?.string("name")?.lowercased() }
    privateAddresses = IPAddress.all(in: [try fields.string("primaryBackendIpAddress")])
    let ipv6 = try fields.object("primaryNetworkComponent")?.object("primaryVersion6IpAddressRecord")?.string(
      "ipAddress")
    publicAddresses = IPAddress.all(in: [try fields.string("primaryIpAddress"), ipv6])
  }
}
