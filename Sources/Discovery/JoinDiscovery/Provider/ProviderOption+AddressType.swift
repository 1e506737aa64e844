public import JoinPrimitives

extension ProviderOption where Value == AddressType {
  /// The option `addr_type`, which chooses one address of each machine. Its default is `private_v4`.
  ///
  /// Pass it to ``MachineFilter``.
  public static var addressType: Self {
    choice("addr_type", "Which address of each machine to use.", default: .privateV4).alias("address_type")
  }
}

extension AddressType {
  /// The address family; nil if both are possible.
  package var family: IPAddress.Family? {
    switch self {
    case .privateV4, .publicV4: .v4
    case .privateV6, .publicV6: .v6
    case .hostname: nil
    }
  }

  /// Whether these addresses are reachable from the internet.
  package var isPublic: Bool { self == .publicV4 || self == .publicV6 }

  /// The name of such an address in messages.
  var noun: String {
    switch self {
    case .privateV4: "private IPv4 address"
    case .publicV4: "public IPv4 address"
    case .privateV6: "private IPv6 address"
    case .publicV6: "public IPv6 address"
    case .hostname: "host name"
    }
  }

  /// The reason to report for a machine that has no address of this type.
  package var skipReason: String { "without a \(noun)" }
}

extension IPAddress {
  /// Returns the valid addresses among some strings.
  ///
  /// An address may have a prefix length, as in `10.0.0.1/24`. Some APIs return 0.0.0.0 for a machine without an
  /// address, so it is left out.
  public static func all(in texts: [String?]?) -> [IPAddress] {
    (texts ?? []).compactMap { text in
      guard let text, let address = IPAddress(text) ?? IPAddress(text.prefix { $0 != "/" }) else { return nil }
      return address.isUnassignable ? nil : address
    }
  }
}
