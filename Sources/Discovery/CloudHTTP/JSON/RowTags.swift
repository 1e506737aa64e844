package import JoinDiscovery
import JoinPrimitives

/// The tags of a row that the entry asks for, from an object such as `{"role": "server"}`. The others are not decoded.
package struct RowTags: Decodable, Sendable {
  /// The values by their names, as the row writes them. A number or a Boolean is text here.
  package private(set) var values: [String: String] = [:]

  package init(from decoder: any Decoder) throws {
    let fields = try decoder.container(keyedBy: StringKey.self)
    let wanted: [StringKey]? = decoder.rowFilter?.tags.map { StringKey(stringValue: $0.key) }
    for key in wanted?.flatMap({ Self.spellings(of: $0, in: fields) }) ?? fields.allKeys {
      values[key.stringValue] = try Self.text(for: key, in: fields)
    }
  }

  /// Returns a name as the row writes it. Some clouds ignore its letter case.
  private static func spellings(of name: StringKey, in fields: KeyedDecodingContainer<StringKey>) -> [StringKey] {
    if fields.contains(name) { return [name] }
    return fields.allKeys.filter { $0.stringValue.lowercased() == name.stringValue.lowercased() }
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
