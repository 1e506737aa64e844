import JoinPrimitives

/// The protocol versions of a member, with the names that Serf and Dkron give them in JSON. Zero means unknown.
package struct MemberVersions: Encodable, Sendable, Equatable {
  /// The JSON keys: the lowest, highest and current protocol version of memberlist, and then the same three for Serf.
  package static let keys = ["ProtocolMin", "ProtocolMax", "ProtocolCur", "DelegateMin", "DelegateMax", "DelegateCur"]
  /// All zeros, for use when the membership layer does not know the versions of a member.
  package static let unknown = MemberVersions(keys.map { _ in 0 })

  private let numbers: [UInt8]

  /// Creates versions from numbers in the order of `keys`.
  package init(_ numbers: [UInt8]) {
    self.numbers = numbers
  }

  /// Encodes each version under its key.
  package func encode(to encoder: any Encoder) throws {
    var fields = encoder.container(keyedBy: StringKey.self)
    for (key, number) in zip(Self.keys, numbers) { try fields.encode(number, forKey: StringKey(stringValue: key)) }
  }
}
