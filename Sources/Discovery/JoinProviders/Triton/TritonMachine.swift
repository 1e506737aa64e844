import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// A machine in a response of Triton's CloudAPI.
struct TritonMachine: JSONObject {
  let name: String?
  let state: String?
  /// The addresses, the primary one first.
  let addresses: [IPAddress]
  let tags: RowTags?

  init(_ fields: JSONFields) throws {
    name = try fields.string("name")
    state = try fields.string("state")
    // The primary address is `dhcp` if it is unknown.
    let primary: String? = try fields.string("primaryIp")
    addresses = IPAddress.all(in: try [primary] + fields.strings("ips").filter { $0 != primary })
    tags = try fields.value("tags")
  }
}
