import JoinPrimitives

/// The reasons to skip a row that several providers have. See `EmptyResult.ifSkipped` for those of one provider.
package enum SkipReason {
  package static let withoutTag: String = "without the tag"
  package static let withoutTags: String = "without the tags"
  package static let withoutLabel: String = "without the label"
  package static let notRunning: String = "not running"
  static let otherAddressType: String = "with another kind of address"
  static let otherSubnet: String = "in another subnet"

  /// The reasons of rows that the entry does not ask for.
  static let unmatched: Set<String> = [withoutTag, withoutTags, withoutLabel]

  /// What to do if all rows that the entry asks for are skipped, by the reason.
  static let remedies: [String: String] = {
    let otherType = "choose another kind of address with addr_type"
    let otherNetwork = "correct subnet=, or attach the members to it"
    var remedies = [
      notRunning: "start those that are not running", otherAddressType: otherType, otherSubnet: otherNetwork,
    ]
    remedies[withoutAddress(of: nil, inSubnet: true)] = otherNetwork
    for type in AddressType.allCases {
      remedies[withoutAddress(of: type, inSubnet: false)] = otherType
      remedies[withoutAddress(of: type, inSubnet: true)] = "correct subnet=, or \(otherType)"
    }
    remedies[AddressType.privateV4.skipReason] = "attach the members to a private network"
    return remedies
  }()

  /// Returns the reason for a machine without a suitable address.
  static func withoutAddress(of type: AddressType?, inSubnet: Bool) -> String {
    (type?.skipReason ?? "without an address") + (inSubnet ? " in the subnet" : "")
  }
}
