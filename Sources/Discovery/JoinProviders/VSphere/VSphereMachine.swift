import JoinDiscovery
import JoinPrimitives

/// A virtual machine in a vCenter.
///
/// VMware Tools also reports the devices that the guest OS creates, but not their names. So a bond or a bridge to the
/// network looks like a bridge for containers, whose address no other machine can reach.
struct VSphereMachine: Sendable {
  /// An address of an adapter.
  struct Configuration: Sendable {
    var address: String = ""
    var prefixLength: Int?
  }

  /// A network adapter, as VMware Tools reports it.
  struct Adapter: Sendable {
    /// The name of the vSphere network; empty if the adapter is not connected to one.
    var network = ""
    var isConnected = true
    /// The key of the virtual device; negative if the adapter exists only in the guest OS, nil if it is not reported.
    var deviceKey: Int?
    /// The addresses in `ipConfig`, which old versions of VMware Tools do not report.
    var configurations: [Configuration] = []
    /// The addresses in the older field `ipAddress`.
    var addresses: [String] = []

    /// Whether the adapter belongs to the virtual machine, unlike one that the guest OS creates, such as `docker0`.
    var isVirtualHardware: Bool { deviceKey.map { $0 >= 0 } ?? !network.isEmpty }

    /// The addresses that other machines may be able to reach.
    var routableAddresses: [IPAddress] {
      texts.compactMap { IPAddress($0) }
        .filter { !$0.isLoopback && !$0.isLinkLocal && !$0.isMulticast && !$0.isUnspecified }
    }

    func has(_ address: IPAddress) -> Bool { texts.contains { IPAddress($0) == address } }

    private var texts: [String] { configurations.isEmpty ? addresses : configurations.map(\.address) }
  }

  // The reasons to skip a machine that may be running.
  static let forbidden: String = "not readable by this user"
  static let unreadable: String = "not readable because of an error"
  static let withoutNetwork: String = "without a network reported by VMware Tools"
  static let onlyInGuest: String = "with addresses only on bridges or bonds"

  /// The addresses that the bridges of Docker, Podman and libvirt have by default.
  private static let localBridgeAddresses: Set<String> = ["172.17.0.1", "10.88.0.1", "192.168.122.1"]

  /// The ID, for example `vm-57`.
  var id = ""
  var name = ""
  var powerState = ""
  /// The address that the vCenter shows for the machine; empty if it knows none.
  var primaryAddress: String = ""
  var adapters: [Adapter] = []
  /// The types of errors that explain missing properties.
  var errors: Set<String> = []

  /// Returns the seed for this machine, or why it is skipped.
  func result(for filter: MachineFilter) -> RowResult {
    if errors.contains("ManagedObjectNotFound") { return .skipped("deleted") }
    if errors.contains("NoPermission") { return .skipped(Self.forbidden) }
    if !errors.isEmpty { return .skipped(Self.unreadable) }
    guard powerState == "poweredOn" else { return .skipped(SkipReason.notRunning) }
    guard !adapters.isEmpty || !primaryAddress.isEmpty else { return .skipped(Self.withoutNetwork) }

    var addresses = Self.ordered(hardwareAddresses)
    if !filter.subnets.isEmpty {
      addresses += Self.ordered(guestAdapters.flatMap(usableAddresses))
    } else if addresses.isEmpty, filter.addressType != .hostname {
      let candidates = guestAdapters.filter { !$0.routableAddresses.isEmpty }
      if let adapter = candidates.first(where: isPrimary) {
        addresses = Self.ordered(usableAddresses(of: adapter))
      } else if !candidates.isEmpty {
        return .skipped(Self.onlyInGuest)
      }
    }
    return filter.result(name: name.isEmpty ? id : name, addresses: addresses)
  }

  /// Returns whether an address of this machine may be that of a bridge for containers.
  ///
  /// A subnet removes the doubt only if it is no wider than the network of the address. One such as 10.0.0.0/8 also
  /// contains the networks of containers. A network of unknown size counts as a /24, or a /64.
  func isInDoubt(_ address: IPAddress, subnets: [Subnet]) -> Bool {
    if adapters.contains(where: { $0.isVirtualHardware && $0.has(address) }) { return false }
    let prefixLength = adapters.flatMap(\.configurations).first { IPAddress($0.address) == address }?.prefixLength
    return !subnets.contains {
      $0.contains(address) && $0.prefixLength >= prefixLength ?? (address.family == .v4 ? 24 : 64)
    }
  }

  /// The addresses of the virtual adapters, or only of the connected ones if there are any.
  private var hardwareAddresses: [IPAddress] {
    let hardware = adapters.filter(\.isVirtualHardware)
    let connected = hardware.filter(\.isConnected)
    return (connected.isEmpty ? hardware : connected).flatMap(\.routableAddresses)
  }

  /// The devices of the guest OS, the primary one first. If no adapter has the primary address, it counts as a device.
  private var guestAdapters: [Adapter] {
    var devices = adapters.filter { !$0.isVirtualHardware }
    if let primary = IPAddress(primaryAddress), !adapters.contains(where: { $0.has(primary) }) {
      devices.append(Adapter(addresses: [primaryAddress]))
    }
    return devices.movingToFront(where: isPrimary)
  }

  /// Returns the addresses of a device of the guest OS. The primary one is first, before any virtual IP address.
  private func usableAddresses(of device: Adapter) -> [IPAddress] {
    if device.routableAddresses.contains(where: { Self.localBridgeAddresses.contains("\($0)") }) { return [] }
    let primary: IPAddress? = IPAddress(primaryAddress)
    return device.routableAddresses.movingToFront { $0 == primary }
  }

  /// Returns whether an adapter has the primary address, unless that is known to be a local one.
  private func isPrimary(_ adapter: Adapter) -> Bool {
    guard let primary = IPAddress(primaryAddress) else { return false }
    return adapter.has(primary) && !Self.localBridgeAddresses.contains(primaryAddress)
  }

  /// Returns private IPv4 addresses, then public ones, then IPv6 addresses.
  private static func ordered(_ addresses: [IPAddress]) -> [IPAddress] {
    let ipv4 = addresses.filter { $0.family == .v4 }
    return ipv4.filter(\.isPrivate) + ipv4.filter(\.isPublic) + addresses.filter { $0.family == .v6 }
  }
}
