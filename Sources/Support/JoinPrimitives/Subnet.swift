/// A range of IP addresses that have the same first bits, such as `10.0.0.0/8`.
package struct Subnet: Hashable, Sendable {
  /// Any address of the subnet.
  private let address: IPAddress
  /// The number of first bits that all addresses share.
  package let prefixLength: Int

  /// Parses a subnet in CIDR notation. An address without a prefix length is a subnet of its own.
  package init?(_ text: some StringProtocol) {
    let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    guard let address = parts.first.flatMap({ IPAddress(String($0)) }), address.zone == nil else { return nil }
    let prefixLength = parts.count == 2 ? Int(parts[1]) : address.bitWidth
    guard let prefixLength, (0...address.bitWidth).contains(prefixLength) else { return nil }
    self.address = address
    self.prefixLength = prefixLength
  }

  /// The address that was written, as in `10.0.0.5/24`; nil if it is that of the network itself, as in `10.0.0.0/24`.
  package var hostAddress: IPAddress? {
    let hostBits: Int = address.bitWidth - prefixLength
    return hostBits > 1 && address.value.trailingZeroBitCount >= hostBits ? nil : address
  }

  /// Returns whether an address is in the subnet.
  package func contains(_ other: IPAddress) -> Bool {
    address.family == other.family && (address.value ^ other.value) >> (address.bitWidth - prefixLength) == 0
  }
}
