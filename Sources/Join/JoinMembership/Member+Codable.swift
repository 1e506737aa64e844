internal import JoinPrimitives

extension Member.Status: Codable {}

// A member is encoded with the same JSON keys as in Dkron's `/v1/members`.
extension Member: Codable {
  private enum CodingKeys: String, CodingKey {
    case name = "Name"
    case address = "Addr"
    case port = "Port"
    case tags = "Tags"
    case status = "statusText"
  }

  /// Decodes a member. The `Addr` field must be a plain IP address, without brackets or a port.
  public init(from decoder: any Decoder) throws {
    let fields = try decoder.container(keyedBy: CodingKeys.self)
    let text = try fields.decode(String.self, forKey: .address)
    guard let address = IPAddress(text) else {
      throw DecodingError.dataCorruptedError(
        forKey: .address, in: fields, debugDescription: "'\(text)' is not an IP address")
    }
    self.init(
      name: try fields.decode(String.self, forKey: .name), address: address,
      port: try fields.decode(UInt16.self, forKey: .port),
      tags: try fields.decode([String: String].self, forKey: .tags),
      status: try fields.decode(Status.self, forKey: .status))
  }

  /// Encodes the member.
  public func encode(to encoder: any Encoder) throws {
    var fields = encoder.container(keyedBy: CodingKeys.self)
    try fields.encode(name, forKey: .name)
    try fields.encode("\(address)", forKey: .address)
    try fields.encode(port, forKey: .port)
    try fields.encode(tags, forKey: .tags)
    try fields.encode(status, forKey: .status)
  }
}
