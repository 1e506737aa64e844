/// An IPv4 or IPv6 address.
///
/// An IPv4-mapped IPv6 address (`::ffff:10.0.0.1`) is stored as the IPv4 address, so that both compare equal.
public struct IPAddress: Hashable, Sendable {
  /// The address family.
  ///
  /// The cases are final: no release adds one, so a `switch` needs no `default`.
  public enum Family: Sendable, Hashable {
    /// IPv4, with 4 bytes.
    case v4
    /// IPv6, with 16 bytes.
    case v6
  }

  /// The bytes of the address as one number, for example 0x7F00_0001 for 127.0.0.1.
  package let value: UInt128
  /// The address family.
  public let family: Family
  /// The interface of an IPv6 address, for example `eth0` in `fe80::1%eth0`; nil if there is none.
  public let zone: String?

  private init(_ value: UInt128, family: Family, zone: String? = nil) {
    self.value = value
    self.family = family
    self.zone = zone
  }

  /// Creates an address from 4 or 16 bytes in network order; nil for any other number of bytes.
  ///
  /// The result is also nil for an IPv4 address with a zone.
  public init?(bytes: [UInt8], zone: String? = nil) {
    guard bytes.count == 4 || bytes.count == 16 else { return nil }
    let value = bytes.reduce(0) { $0 << 8 | UInt128($1) }
    let isMapped = bytes.count == 16 && value >> 32 == 0xFFFF
    let isIPv4 = bytes.count == 4 || isMapped
    if isIPv4, zone != nil { return nil }
    self.init(isMapped ? value & 0xFFFF_FFFF : value, family: isIPv4 ? .v4 : .v6, zone: zone)
  }

  /// Parses an address without brackets, with an optional `%zone`.
  ///
  /// Legacy forms such as `010.0.0.1`, `1.2.3` and `0x7f.1` are invalid, since programs interpret them differently.
  public init?(_ text: String) {
    if let value = Self.parseIPv4(text) {
      self.init(value, family: .v4)
      return
    }
    guard text.utf8.contains(UInt8(ascii: ":")) else { return nil }
    let parts = text.split(separator: "%", maxSplits: 1, omittingEmptySubsequences: false)
    let zone = parts.count == 2 ? String(parts[1]) : nil
    if let zone, !Self.isValidZone(zone) { return nil }
    guard let address = parts.first, let bytes = Self.parseIPv6(String(address)) else { return nil }
    self.init(bytes: bytes, zone: zone)
  }

  /// Parses an address without brackets, with an optional `%zone`.
  public init?(_ text: Substring) {
    self.init(String(text))
  }

  /// Returns whether a string can be the name of a Linux interface, which has at most 15 bytes.
  private static func isValidZone(_ text: String) -> Bool {
    (1...15).contains(text.utf8.count)
      && text.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && !"/%[]:".utf8.contains($0) }
  }

  /// The 4 or 16 bytes in network order.
  public var bytes: [UInt8] {
    stride(from: bitWidth - 8, through: 0, by: -8).map { UInt8(truncatingIfNeeded: value >> $0) }
  }

  /// The number of bits, which is the longest possible prefix of a network: 32 or 128.
  package var bitWidth: Int { family == .v4 ? 32 : 128 }

  /// `127.0.0.1`.
  package static let loopbackV4 = IPAddress(0x7F00_0001, family: .v4)
  /// `0.0.0.0`. A socket that is bound to it listens on all interfaces.
  package static let anyV4 = IPAddress(0, family: .v4)
  /// `::`. A socket that is bound to it listens on all interfaces.
  package static let anyV6 = IPAddress(0, family: .v6)
}

// MARK: - Networks

extension IPAddress {
  /// Whether the address is in 127.0.0.0/8 or is ::1.
  public var isLoopback: Bool { family == .v4 ? value >> 24 == 127 : value == 1 }

  /// Whether the address is 0.0.0.0 or ::.
  public var isUnspecified: Bool { value == 0 }

  /// Whether the address is in 169.254.0.0/16 or fe80::/10.
  public var isLinkLocal: Bool { family == .v4 ? value >> 16 == 0xA9FE : value >> 118 == 0xFE80 >> 6 }

  /// Whether the address is in 224.0.0.0/4 or ff00::/8.
  public var isMulticast: Bool { family == .v4 ? value >> 28 == 0xE : value >> 120 == 0xFF }

  /// Whether no interface can have the address: it is unspecified, multicast or broadcast.
  package var isUnassignable: Bool { isUnspecified || isMulticast || family == .v4 && value == 0xFFFF_FFFF }

  /// Whether the address is in a private network (RFC 1918), in 100.64.0.0/10 (RFC 6598) or in fc00::/7 (RFC 4193).
  public var isPrivate: Bool {
    switch family {
    case .v4: value >> 24 == 10 || value >> 20 == 0xAC1 || value >> 16 == 0xC0A8 || value >> 22 == 0x6440 >> 6
    case .v6: value >> 121 == 0xFC >> 1
    }
  }

  /// Whether the address is neither private, link-local nor loopback.
  package var isPublic: Bool { !isPrivate && !isLinkLocal && !isLoopback }

  /// Returns whether the address belongs to a machine with these addresses. Loopback and unspecified addresses always
  /// do.
  package func isOnMachine(with addresses: [IPAddress]) -> Bool {
    isLoopback || isUnspecified || addresses.contains { matches($0) }
  }

  /// Returns whether both addresses are equal. A missing zone matches every zone.
  package func matches(_ other: IPAddress) -> Bool {
    value == other.value && family == other.family && (zone == other.zone || zone == nil || other.zone == nil)
  }
}

// MARK: - Description and order

extension IPAddress: CustomStringConvertible {
  /// The canonical form of RFC 5952, with `%zone` if there is a zone, and without brackets.
  public var description: String {
    guard family == .v6 else { return bytes.map(String.init).joined(separator: ".") }
    let groups = stride(from: 112, through: 0, by: -16).map { UInt16(truncatingIfNeeded: value >> $0) }
    var text = Self.hexadecimal(groups[...])
    if let zeros = Self.longestZeroRun(in: groups) {
      text = Self.hexadecimal(groups[..<zeros.lowerBound]) + "::" + Self.hexadecimal(groups[zeros.upperBound...])
    }
    if let zone { text += "%\(zone)" }
    return text
  }

  private static func hexadecimal(_ groups: ArraySlice<UInt16>) -> String {
    groups.map { String($0, radix: 16) }.joined(separator: ":")
  }

  /// Returns the zeros that `::` replaces: the first of the longest runs with at least two groups; nil if none exists.
  private static func longestZeroRun(in groups: [UInt16]) -> Range<Int>? {
    for count in stride(from: groups.count, through: 2, by: -1) {
      for start in 0...groups.count - count where groups[start..<start + count].allSatisfy({ $0 == 0 }) {
        return start..<start + count
      }
    }
    return nil
  }
}

extension IPAddress: Comparable {
  /// Returns whether the first address sorts before the second: IPv4 before IPv6, then by value.
  public static func < (left: IPAddress, right: IPAddress) -> Bool {
    if left.family != right.family { return left.family == .v4 }
    if left.value != right.value { return left.value < right.value }
    return (left.zone ?? "") < (right.zone ?? "")
  }
}

/// The kind of address to use of each machine that a provider finds (option `addr_type`).
///
/// The cases are final: no release adds one, so a `switch` needs no `default`.
public enum AddressType: String, Sendable, CaseIterable {
  /// The first private IPv4 address.
  case privateV4 = "private_v4"
  /// The first public IPv4 address.
  case publicV4 = "public_v4"
  /// The first private IPv6 address.
  case privateV6 = "private_v6"
  /// The first public IPv6 address.
  case publicV6 = "public_v6"
  /// All addresses that DNS has for the machine's host name.
  case hostname

  /// Returns whether the range of an address belongs to this type. A host name can have any address.
  package func includes(_ address: IPAddress) -> Bool {
    switch self {
    case .privateV4: address.family == .v4 && address.isPrivate
    case .publicV4: address.family == .v4 && address.isPublic
    case .privateV6: address.family == .v6 && address.isPrivate
    case .publicV6: address.family == .v6 && address.isPublic
    case .hostname: true
    }
  }
}
