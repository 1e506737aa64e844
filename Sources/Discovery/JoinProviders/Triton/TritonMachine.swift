import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// A machine in a response of Triton's CloudAPI.
struct TritonMachine: Decodable, Sendable {
  private enum Key: String, CodingKey {
    case name, state, primaryIp, ips, tags
  }

  let name: String?
  let state: String?
  /// The addresses, the primary one first.
  let addresses: [IPAddress]
  let tags: RowTags?

  init(from decoder: any Decoder) throws {
    let fields = try decoder.container(keyedBy: Key.self)
    name = try fields.string(.name)
    state = try fields.string(.state)
    // The primary address is `dhcp` if it is unknown.
    let primary: String? = try fields.string(.primaryIp)
    addresses = IPAddress.all(in: try [primary] + fields.strings(.ips).filter { $0 != primary })
    tags = try fields.rowTags(.tags)
  }
}
