internal import Glibc
package import JoinPrimitives

/// A network interface of this machine.
package struct NetworkInterface: Sendable, Equatable {
  /// An address with its subnet, for example 10.0.0.5/24.
  package struct Address: Sendable, Hashable {
    /// The IP address.
    package let ip: IPAddress
    /// The number of leading bits that all addresses of the subnet share.
    package let prefixLength: Int
    /// Whether it is a temporary IPv6 address (RFC 8981), which the kernel replaces within days.
    let isTemporary: Bool

    /// Creates an address. Without a prefix length, its subnet contains no other address.
    package init(_ ip: IPAddress, prefixLength: Int? = nil, isTemporary: Bool = false) {
      self.ip = ip
      self.isTemporary = isTemporary
      self.prefixLength = prefixLength ?? ip.bitWidth
    }
  }

  /// The kernel's flags for an interface (`IFF_` in netdevice(7)).
  package struct Flags: OptionSet, Sendable, Hashable {
    /// The kernel's bits.
    package let rawValue: UInt32
    /// Creates flags from the kernel's bits.
    package init(rawValue: UInt32) { self.rawValue = rawValue }

    /// The interface is switched on.
    package static let up = Flags(rawValue: 1 << 0)
    /// The interface supports broadcast.
    static let broadcast = Flags(rawValue: 1 << 1)
    /// Packets stay on this machine.
    package static let loopback = Flags(rawValue: 1 << 3)
    /// The interface connects to one other machine, for example through a VPN.
    static let pointToPoint = Flags(rawValue: 1 << 4)
    /// The interface is connected, for example by a cable.
    package static let running = Flags(rawValue: 1 << 6)
    /// The interface supports multicast.
    static let multicast = Flags(rawValue: 1 << 12)
  }

  /// The name, for example `eth0`.
  package let name: String
  /// The number by which the kernel identifies the interface.
  package let index: Int
  /// The kernel's flags.
  package var flags: Flags
  /// Whether the interface is a bridge, such as `docker0`.
  package var isBridge: Bool
  /// The maximum size of a packet in bytes.
  var mtu: Int
  /// The MAC address; empty if the interface has none.
  var hardwareAddress: [UInt8] = []
  /// The addresses that programs can bind to, in the kernel's order.
  package var assignedAddresses: [Address]
  /// The address families whose default route uses this interface.
  package var defaultRouteFamilies: Set<IPAddress.Family>
  /// Whether this interface has the IPv4 default route with a gateway. The default route of a tunnel may have none.
  var hasIPv4DefaultGateway: Bool

  /// Creates an interface.
  package init(
    name: String, index: Int = 0, flags: Flags = [.up, .broadcast, .running, .multicast], isBridge: Bool = false,
    mtu: Int = 1500, addresses: [Address],
    defaultRouteFamilies: Set<IPAddress.Family> = [], hasIPv4DefaultGateway: Bool? = nil
  ) {
    self.name = name
    self.index = index
    self.flags = flags
    self.isBridge = isBridge
    self.mtu = mtu
    assignedAddresses = addresses
    self.defaultRouteFamilies = defaultRouteFamilies
    self.hasIPv4DefaultGateway = hasIPv4DefaultGateway ?? defaultRouteFamilies.contains(.v4)
  }
}

/// The kernel does not list the interfaces, for example because this process has no free descriptor.
package struct InterfaceListError: Error, Sendable, CustomStringConvertible {
  fileprivate let code: Int32

  /// The shortage that has caused the error, if any.
  package var shortage: Shortage? { Shortage(errno: code) }

  /// The failure and its cause.
  package var description: String { "cannot list the network interfaces: \(String(cString: strerror(code)))" }
}

// MARK: - The interfaces of this machine

extension NetworkInterface {
  /// Returns all interfaces in the kernel's order, or an empty list if the kernel does not report them.
  package static func all() -> [NetworkInterface] { (try? list()) ?? [] }

  /// Returns all interfaces in the kernel's order. Use this if a missing address would cause a change or a report.
  package static func list() throws(InterfaceListError) -> [NetworkInterface] {
    let routes = DefaultRoutes()
    let addressFlags = IPv6AddressFlags()
    var interfaces: [NetworkInterface] = []
    try forEachEntry { entry in
      // If an address has a label, the C library returns it after the name: `eth0:backup`.
      let name = String(String(cString: entry.ifa_name).prefix { $0 != ":" })
      let position = interfaces.firstIndex { $0.name == name } ?? interfaces.count
      if position == interfaces.count {
        interfaces.append(
          NetworkInterface(
            name: name, index: Int(if_nametoindex(name)), flags: Flags(rawValue: UInt32(entry.ifa_flags)),
            isBridge: driver(of: name) == "bridge", mtu: mtu(of: name), addresses: [],
            defaultRouteFamilies: Set([.v4, .v6].filter { routes.interface(for: $0) == name }),
            hasIPv4DefaultGateway: routes.interface(for: .v4, needsGateway: true) == name))
      }
      guard let socketAddress = entry.ifa_addr else { return }
      if let ip = IPAddress(socketAddress) {
        if addressFlags.isUnusable(ip) { return }
        let mask = entry.ifa_netmask.flatMap { IPAddress($0) }
        interfaces[position].assignedAddresses.append(
          Address(
            ip, prefixLength: mask?.bytes.reduce(0) { $0 + $1.nonzeroBitCount },
            isTemporary: addressFlags.isTemporary(ip)
          ))
      } else if Int32(socketAddress.pointee.sa_family) == AF_PACKET {
        interfaces[position].hardwareAddress = hardwareAddress(socketAddress)
      }
    }
    return interfaces
  }

  /// Returns whether an interface of this machine has the address now. This is faster than `all()`.
  static func hasAddress(_ address: IPAddress) throws(InterfaceListError) -> Bool {
    var isFound = false
    try forEachEntry { entry in
      if let socketAddress = entry.ifa_addr, IPAddress(socketAddress) == address { isFound = true }
    }
    return isFound
  }

  /// Calls `body` for each address of each interface, and also for interfaces without an address.
  private static func forEachEntry(_ body: (ifaddrs) -> Void) throws(InterfaceListError) {
    var head: UnsafeMutablePointer<ifaddrs>?
    guard getifaddrs(&head) == 0 else { throw InterfaceListError(code: errno) }
    defer { freeifaddrs(head) }
    guard let first = head else { return }
    for entry in sequence(first: first, next: { $0.pointee.ifa_next }) { body(entry.pointee) }
  }

  /// Returns the MAC address in a `sockaddr_ll` (packet(7)), a type that Swift does not import. Byte 11 is the length
  /// of the address, which follows.
  private static func hardwareAddress(_ socketAddress: UnsafePointer<sockaddr>) -> [UInt8] {
    let bytes = UnsafeRawBufferPointer(start: socketAddress, count: 20)
    let address = bytes[12...].prefix(Int(bytes[11]))
    // A loopback interface has only zeros here, and a tunnel has an IP address of 4 or 16 bytes.
    return [4, 16].contains(bytes[11]) || address.allSatisfy { $0 == 0 } ? [] : Array(address)
  }

  private static func mtu(of name: String) -> Int {
    var request = ifreq()
    return send(UInt(SIOCGIFMTU), for: name, &request) ? Int(request.ifr_ifru.ifru_mtu) : 0
  }

  /// Returns the name of the kernel's driver, for example `bridge` or `veth`.
  private static func driver(of name: String) -> String {
    // `struct ethtool_drvinfo` has 196 bytes. It begins with a command of 4 bytes and the driver's name of 32 bytes.
    var info = [UInt8](repeating: 0, count: 196)
    let driverInfoCommand: UInt32 = 3  // `ETHTOOL_GDRVINFO`
    let ethtoolCode: UInt = 0x8946  // `SIOCETHTOOL`
    return info.withUnsafeMutableBytes { info in
      info.storeBytes(of: driverInfoCommand, as: UInt32.self)
      var request = ifreq()
      request.ifr_ifru.ifru_data = info.baseAddress?.assumingMemoryBound(to: CChar.self)
      guard send(ethtoolCode, for: name, &request) else { return "" }
      return String(decoding: info[4..<36].prefix { $0 != 0 }, as: UTF8.self)
    }
  }

  /// Sends a request about an interface to the kernel. Returns whether it succeeded.
  private static func send(_ code: UInt, for name: String, _ request: inout ifreq) -> Bool {
    let descriptor = socket(AF_INET, Int32(SOCK_DGRAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    withUnsafeMutableBytes(of: &request) { $0.copyBytes(from: name.utf8.prefix(Int(IFNAMSIZ) - 1)) }
    return ioctl(descriptor, code, &request) == 0
  }
}
