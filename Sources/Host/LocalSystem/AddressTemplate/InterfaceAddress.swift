internal import JoinPrimitives

/// An address of this machine with its interface: go-sockaddr's `IfAddr`.
struct InterfaceAddress: CustomStringConvertible {
  /// The address with its subnet: go-sockaddr's `SockAddr`.
  var address: SubnetAddress
  let interface: NetworkInterface

  var isPrivate: Bool { ReservedNetworks.isPrivate(address) }
  var isForwardable: Bool { ReservedNetworks.isForwardable(address) }

  /// The string that Go prints, for example `10.0.0.5/24 {2 1500 eth0 02:42:0a:00:00:05 up|broadcast|multicast}`.
  var description: String { "\(address) \(interface.goDescription)" }

  /// The functions that read an attribute, by its name. They return nil if the address family lacks it.
  private static let attributes: [String: @Sendable (InterfaceAddress) -> String?] = [
    "name": \.interface.name, "flags": \.interface.flags.goDescription,
    "string": \.address.description, "type": \.address.typeName,
    "host": \.address.ipText, "address": \.address.ipText, "port": { _ in "0" },
    "network": \.address.network.ipText, "netmask": \.address.netmask.ipText,
    "mask_bits": { "\($0.address.prefixLength)" }, "size": { "\($0.address.size)" },
    "first_usable": \.address.firstUsable.ipText, "last_usable": \.address.lastUsable.ipText,
    "octets": { $0.address.bytes.map(String.init).joined(separator: " ") },
    "binary": { $0.address.digits(radix: 2) }, "hex": { $0.address.digits(radix: 16) },
    "broadcast": { $0.address.family == .v4 ? $0.address.broadcast.ipText : nil },
    "uint32": { $0.address.family == .v4 ? "\($0.address.value)" : nil },
    "uint128": { $0.address.family == .v6 ? "\($0.address.value)" : nil },
  ]

  /// Returns an attribute such as `netmask`.
  func attribute(_ name: String) throws(TemplateError) -> String {
    guard let read = Self.attributes[name] else {
      let suggestion = TemplateError.suggestion(for: name, among: Self.attributes.keys)
      throw TemplateError("unknown attribute '\(name)'\(suggestion)")
    }
    guard let value = read(self) else {
      throw TemplateError("\(address.typeName) addresses have no attribute '\(name)'", dependsOnAddresses: true)
    }
    return value
  }
}

extension NetworkInterface {
  /// The string that Go prints for a `net.Interface`.
  var goDescription: String { "{\(index) \(mtu) \(name) \(hardwareAddressText) \(flags.goDescription)}" }

  /// The MAC address in hexadecimal notation, for example `02:42:0a:00:00:05`.
  var hardwareAddressText: String { hardwareAddress.map { String($0, radix: 16, width: 2) }.joined(separator: ":") }
}

extension NetworkInterface.Flags {
  /// The flags in the order of Go's `net.Flags`.
  private static let goNames: [(flag: Self, name: String)] = [
    (.up, "up"), (.broadcast, "broadcast"), (.loopback, "loopback"), (.pointToPoint, "pointtopoint"),
    (.multicast, "multicast"),
  ]

  /// The string that Go prints for the flags, for example `up|broadcast|multicast`.
  var goDescription: String {
    let names = Self.goNames.filter { contains($0.flag) }.map(\.name)
    return names.isEmpty ? "0" : names.joined(separator: "|")
  }

  /// The bits of Go's `net.Flags`, which differ from those of the kernel.
  var goValue: UInt {
    var value: UInt = 0
    for (bit, entry) in Self.goNames.enumerated() where contains(entry.flag) { value |= 1 << UInt(bit) }
    return value
  }
}
