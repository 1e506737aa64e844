/// A machine in a response of Triton's CloudAPI.
struct TritonMachine: Decodable, Sendable {
  /// The value of a tag: a string, number or Boolean.
  struct TagValue: Decodable, Sendable {
    let text: String

    init(from decoder: any Decoder) throws {
      let value = try decoder.singleValueContainer()
      if let text = try? value.decode(String.self) {
        self.text = text
      } else if let flag = try? value.decode(Bool.self) {
        text = "\(flag)"
      } else if let number = try? value.decode(Int64.self) {
        text = "\(number)"
      } else {
        text = "\(try value.decode(Double.self))"
      }
    }
  }

  let name: String?
  let state: String?
  /// The primary address, or `dhcp` if it is unknown.
  let primaryIp: String?
  let ips: [String]?
  let tags: [String: TagValue]?
}
