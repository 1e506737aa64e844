package import JoinDiscovery
import JoinPrimitives

/// The tags of a row that the entry asks for, from an object such as `{"role": "server"}`. The others are not decoded.
package struct RowTags: Decodable, Sendable {
  /// The values by their names, as the row writes them. A number or a Boolean is text here.
  package private(set) var values: [String: String] = [:]

  package init(from decoder: any Decoder) throws {
    // Some clouds ignore the letter case of names.
    let wanted: [String]? = decoder.rowFilter?.tags.map { $0.key.lowercased() }
    let fields = try decoder.container(keyedBy: StringKey.self)
    for key in fields.allKeys where wanted?.contains(key.stringValue.lowercased()) ?? true {
      values[key.stringValue] = try Self.text(for: key, in: fields)
    }
  }

  private static func text(for key: StringKey, in fields: KeyedDecodingContainer<StringKey>) throws -> String? {
    if let text = try? fields.decode(String.self, forKey: key) { return text }
    if let flag = try? fields.decode(Bool.self, forKey: key) { return "\(flag)" }
    if let number = try? fields.decode(Int64.self, forKey: key) { return "\(number)" }
    return try fields.decodeIfPresent(Double.self, forKey: key).map { "\($0)" }
  }
}

extension Decoder {
  /// The filter of the entry, if the provider has put it into its context.
  package var rowFilter: MachineFilter? { CodingUserInfoKey.rowFilter.flatMap { userInfo[$0] as? MachineFilter } }
}

extension CodingUserInfoKey {
  static let rowFilter: CodingUserInfoKey? = .init(rawValue: "rowFilter")
}
