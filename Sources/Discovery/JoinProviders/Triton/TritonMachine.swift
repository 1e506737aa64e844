import CloudHTTP

/// A machine in a response of Triton's CloudAPI.
struct TritonMachine: Decodable, Sendable {
  let name: String?
  let state: String?
  /// The primary address, or `dhcp` if it is unknown.
  let primaryIp: String?
  let ips: [String]?
  let tags: RowTags?
}
