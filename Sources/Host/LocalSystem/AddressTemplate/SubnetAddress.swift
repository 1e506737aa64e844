internal import JoinPrimitives

/// An IP address with its subnet, as numbers for calculations.
struct SubnetAddress: Equatable {
  let family: IPAddress.Family
  /// The address as a number.
  let value: UInt128
  let prefixLength: Int
}

extension SubnetAddress {
  init(_ address: NetworkInterface.Address) {
    self.init(
      family: address.ip.family, value: address.ip.value,
      prefixLength: min(address.prefixLength, address.ip.bitWidth))
  }

  /// Parses `10.0.0.0/8`, `fd00::1` or `10.0.0.1:80`. The port is ignored.
  init?(_ text: String) {
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    if parts.count == 2 {
      guard let ip = IPAddress(parts[0]), ip.zone == nil, let length = UInt(digits: parts[1]) else { return nil }
      // An IPv4 network can be written as IPv6: `::ffff:10.0.0.0/104` is `10.0.0.0/8`.
      let isIPv4Mapped = parts[0].contains(":") && ip.family == .v4
      let prefixLength = Int(clamping: length) - (isIPv4Mapped ? 96 : 0)
      guard (0...ip.bitWidth).contains(prefixLength) else { return nil }
      self.init(NetworkInterface.Address(ip, prefixLength: prefixLength))
    } else {
      guard case .address(let ip)? = try? HostPort(parsing: text).host, ip.zone == nil else { return nil }
      self.init(NetworkInterface.Address(ip))
    }
  }

  /// The number of bits of an IPv6 address.
  static let maximumBitWidth = 128
  /// The number of bits of an address.
  var bitWidth: Int { family == .v4 ? 32 : Self.maximumBitWidth }
  /// The value of the last address of the family.
  private var maximumValue: UInt128 { UInt128.max >> UInt128(Self.maximumBitWidth - bitWidth) }
  /// The bits that distinguish the addresses of the subnet.
  private var hostMask: UInt128 { prefixLength == bitWidth ? 0 : maximumValue >> UInt128(prefixLength) }

  /// Returns another address of the same family and, by default, with the same prefix length.
  private func with(_ value: UInt128, prefixLength: Int? = nil) -> SubnetAddress {
    SubnetAddress(family: family, value: value & maximumValue, prefixLength: prefixLength ?? self.prefixLength)
  }

  /// The first address of the subnet.
  var network: SubnetAddress { with(value & ~hostMask) }
  /// The last address of the subnet.
  var broadcast: SubnetAddress { with(value | hostMask, prefixLength: bitWidth) }
  var netmask: SubnetAddress { with(~hostMask) }
  /// The address without its subnet.
  var host: SubnetAddress { with(value, prefixLength: bitWidth) }

  /// Whether the subnet reserves its first and last address, so no machine can have them. As in go-sockaddr, an IPv6
  /// subnet never does.
  private var reservesFirstAndLast: Bool { family == .v4 && prefixLength < 31 }

  /// The first address of the subnet that a machine can have.
  var firstUsable: SubnetAddress { with(network.value + (reservesFirstAndLast ? 1 : 0), prefixLength: bitWidth) }

  /// The last address of the subnet that a machine can have.
  var lastUsable: SubnetAddress { with(broadcast.value - (reservesFirstAndLast ? 1 : 0), prefixLength: bitWidth) }

  /// The number of addresses in the subnet.
  var size: String {
    // 2^128 is too large for `UInt128`.
    hostMask == .max ? "340282366920938463463374607431768211456" : "\(hostMask + 1)"
  }

  /// Returns whether this subnet contains the whole subnet of the other address.
  func contains(_ other: SubnetAddress) -> Bool {
    family == other.family && network.value <= other.network.value && broadcast.value >= other.broadcast.value
  }

  /// The bytes in network order.
  var bytes: [UInt8] {
    stride(from: bitWidth - 8, through: 0, by: -8).map { UInt8(truncatingIfNeeded: value >> UInt128($0)) }
  }
}

// MARK: - Text

extension SubnetAddress: CustomStringConvertible {
  var ip: IPAddress { IPAddress(bytes: bytes) ?? .anyV6 }

  /// The address without its subnet.
  var ipText: String { ip.description }

  /// The address, with the prefix length if the subnet has more than one address.
  var description: String { prefixLength == bitWidth ? ipText : "\(ipText)/\(prefixLength)" }

  var typeName: String { family == .v4 ? "IPv4" : "IPv6" }

  /// Returns the address as a number with leading zeros. `radix` is 2 or 16.
  func digits(radix: Int) -> String {
    String(value, radix: radix, width: radix == 2 ? bitWidth : bitWidth / 4)
  }
}

// MARK: - Calculation

extension SubnetAddress {
  /// Returns the result of an operation of the template function `math`: `address`, `network` or `mask`.
  ///
  /// A result after the last address wraps around to the first one. For `network`, this happens within the subnet.
  func calculate(_ operation: String, _ operand: String) throws(TemplateError) -> SubnetAddress {
    switch operation.lowercased() {
    case "address": return with(value &+ UInt128(truncatingIfNeeded: try signedNumber(operand)))
    case "network":
      // A positive number counts from the start of the subnet, and a negative one from its end.
      let number = try signedNumber(operand)
      if number > 0 || number == 0 && family == .v4 {
        return with(network.value | (UInt128(number) & hostMask))
      }
      // Repeat a bug of go-sockaddr: `+0` for IPv6 inserts the byte 1 at the start, and drops the last byte.
      if number == 0 { return with(1 << 120 | network.value >> 8) }
      return with(broadcast.value - (UInt128(number.magnitude - 1) & hostMask))
    case "mask":
      guard let length = UInt(digits: operand) else {
        throw TemplateError("invalid prefix length '\(operand)'; use a number such as '24'")
      }
      guard length <= bitWidth else {
        throw TemplateError(
          "\(typeName) addresses cannot have the prefix length \(length)",
          // With an IPv6 address, the length may be valid.
          dependsOnAddresses: length <= Self.maximumBitWidth)
      }
      // As in go-sockaddr, the result keeps the prefix length of the address if the mask is longer.
      let masked = with(value, prefixLength: Int(length)).network
      return masked.with(masked.value, prefixLength: min(prefixLength, Int(length)))
    default:
      throw TemplateError("unknown operation '\(operation)'; use 'address', 'network' or 'mask'")
    }
  }

  private func signedNumber(_ text: String) throws(TemplateError) -> Int {
    guard text.hasPrefix("+") || text.hasPrefix("-") else {
      throw TemplateError("'\(text)' must begin with '+' or '-'")
    }
    guard let value = Int(text), value > Int.min else { throw TemplateError("invalid number '\(text)'") }
    guard family == .v6 || (-(1 << 32)..<1 << 32).contains(value) else {
      throw TemplateError("'\(text)' is out of range for IPv4", dependsOnAddresses: true)
    }
    return value
  }
}

extension UInt {
  /// Parses a number without a sign.
  init?(digits text: some StringProtocol) {
    // `UInt` also accepts `+1` and `-0`.
    guard let number = UInt(text), !text.hasPrefix("+"), !text.hasPrefix("-") else { return nil }
    self = number
  }
}
