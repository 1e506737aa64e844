internal import JoinPrimitives

/// The default routes of this machine.
struct DefaultRoutes {
  private struct Route {
    let family: IPAddress.Family
    let interface: Substring
    let metric: UInt32
    let hasGateway: Bool

    /// Returns nil for an invalid route, and for one that does not leave this machine.
    init?(_ family: IPAddress.Family, interface: Substring, metric: UInt32?, flags: Substring) {
      // `RTF_REJECT` and `RTF_GATEWAY` in linux/route.h.
      let rejectFlag: UInt32 = 0x200
      let gatewayFlag: UInt32 = 0x2
      guard let metric, let flags = UInt32(flags, radix: 16), flags & rejectFlag == 0, interface != "lo" else {
        return nil
      }
      self.family = family
      self.interface = interface
      self.metric = metric
      hasGateway = flags & gatewayFlag != 0
    }
  }

  private let routes: [Route]

  init() {
    // The first fields are the interface, destination, gateway, flags, references, use, metric and mask.
    // The lines are sorted by the destination.
    let v4 = ProcFile.leadingRows(of: "/proc/net/route", count: 8) { $0[1] == "00000000" }.compactMap {
      fields -> Route? in
      guard fields[7] == "00000000" else { return nil }
      return Route(.v4, interface: fields[0], metric: UInt32(fields[6]), flags: fields[3])
    }
    // The fields are the destination with its prefix length, the source with its prefix length, next hop, metric,
    // references, use, flags and interface.
    let anywhere: [UInt8] = Array("00000000000000000000000000000000 00 ".utf8)
    let v6 = ProcFile.fields(of: "/proc/net/ipv6_route", count: 10) { $0.starts(with: anywhere) }.compactMap { fields in
      Route(.v6, interface: fields[9], metric: UInt32(fields[5], radix: 16), flags: fields[8])
    }
    routes = (v4 + v6).sorted { $0.metric < $1.metric }
  }

  /// Returns the interface of the default route with the lowest metric.
  func interface(for family: IPAddress.Family, needsGateway: Bool = false) -> String? {
    routes.first { $0.family == family && ($0.hasGateway || !needsGateway) }.map { String($0.interface) }
  }
}

/// The kernel's flags for the IPv6 addresses of this machine (`IFA_F_` in linux/if_addr.h).
struct IPv6AddressFlags {
  private static let temporary: UInt8 = 0x01
  /// The check for duplicate addresses has found another machine with the address.
  private static let duplicate: UInt8 = 0x08
  /// The check for duplicate addresses is not finished.
  private static let tentative: UInt8 = 0x40

  private let flags: [[UInt8]: UInt8]

  init() {
    // The fields are the address, interface index, prefix length, scope, flags and interface name.
    let pairs = ProcFile.fields(of: "/proc/net/if_inet6", count: 6).compactMap { fields -> ([UInt8], UInt8)? in
      guard let address = UInt128(fields[0], radix: 16), let flags = UInt8(fields[4], radix: 16) else { return nil }
      return (withUnsafeBytes(of: address.bigEndian) { Array($0) }, flags)
    }
    // Two interfaces can have the same link-local address.
    flags = Dictionary(pairs) { $0 | $1 }
  }

  /// Returns whether no program can bind to the address, because it is a duplicate or may still turn out to be one.
  func isUnusable(_ address: IPAddress) -> Bool {
    flags[address.bytes, default: 0] & (Self.tentative | Self.duplicate) != 0
  }

  /// Returns whether the kernel replaces the address within days (RFC 8981).
  func isTemporary(_ address: IPAddress) -> Bool {
    flags[address.bytes, default: 0] & Self.temporary != 0
  }
}
