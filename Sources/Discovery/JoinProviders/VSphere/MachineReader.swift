import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// A virtual machine in a vCenter.
struct VSphereMachine: Sendable {
  /// A network adapter, as VMware Tools reports it.
  struct Adapter: Sendable {
    /// The name of the vSphere network; empty if the adapter is not connected to one.
    var network = ""
    var isConnected = true
    /// The key of the virtual device; negative if the adapter exists only in the guest OS, nil if it is not reported.
    var deviceKey: Int?
    /// The addresses in `ipConfig`, which old versions of VMware Tools do not report.
    var configuredAddresses: [String] = []
    /// The addresses in the older field `ipAddress`.
    var addresses: [String] = []

    /// Whether the adapter belongs to the virtual machine, unlike one that the guest OS creates, such as `docker0`.
    var isVirtualHardware: Bool { deviceKey.map { $0 >= 0 } ?? !network.isEmpty }

    /// The addresses that other machines may be able to reach.
    var routableAddresses: [IPAddress] {
      (configuredAddresses.isEmpty ? addresses : configuredAddresses).compactMap { IPAddress($0) }
        .filter { !$0.isLoopback && !$0.isLinkLocal && !$0.isMulticast && !$0.isUnspecified }
    }
  }

  // The reasons to skip a machine that may be running.
  static let forbidden: String = "not readable by this user"
  static let unreadable: String = "not readable because of an error"
  static let withoutNetwork: String = "without a network reported by VMware Tools"

  /// The ID, for example `vm-57`.
  var id = ""
  var name = ""
  var powerState = ""
  var adapters: [Adapter] = []
  /// The types of errors that explain missing properties.
  var errors: Set<String> = []

  /// Returns the seed for this machine, or why it is skipped.
  func result(for filter: MachineFilter) -> RowResult {
    if errors.contains("ManagedObjectNotFound") { return .skipped("deleted") }
    if errors.contains("NoPermission") { return .skipped(Self.forbidden) }
    if !errors.isEmpty { return .skipped(Self.unreadable) }
    guard powerState == "poweredOn" else { return .skipped(SkipReason.notRunning) }
    guard !adapters.isEmpty else { return .skipped(Self.withoutNetwork) }
    return filter.result(name: name.isEmpty ? id : name, addresses: addresses)
  }

  /// The addresses: private IPv4 addresses, then public ones, then IPv6 addresses.
  private var addresses: [IPAddress] {
    // Many machines have the same address on docker0, so adapters of the guest OS are the last choice.
    let virtualHardware = adapters.filter(\.isVirtualHardware)
    let candidates = virtualHardware.isEmpty ? adapters : virtualHardware
    let connected = candidates.filter(\.isConnected)
    let addresses = (connected.isEmpty ? candidates : connected).flatMap(\.routableAddresses)
    let ipv4 = addresses.filter { $0.family == .v4 }
    return ipv4.filter(\.isPrivate) + ipv4.filter(\.isPublic) + addresses.filter { $0.family == .v6 }
  }
}

/// A page of virtual machines.
struct MachinePage: Sendable {
  var machines: [VSphereMachine] = []
  /// The token to request the next page with; nil on the last page.
  var token: String?
}

/// A reader for the response to a request for the properties of virtual machines.
final class MachineReader: XMLEventConsumer {
  private enum Tag: UInt8 {
    case response, token, machine, id, property, propertyName, propertyValue, error
    case adapter, network, isConnected, deviceKey, address, configuredAddress
  }

  private static let adapterElement = XMLOutline.Element.group(
    "GuestNicInfo", Tag.adapter,
    [
      .leaf("network", Tag.network), .leaf("connected", Tag.isConnected), .leaf("deviceConfigId", Tag.deviceKey),
      .leaf("ipAddress", Tag.address),
      .path("ipConfig", [.path("ipAddress", [.leaf("ipAddress", Tag.configuredAddress)])]),
    ])
  private static let resultElement = XMLOutline.Element.path(
    "returnval",
    [
      .leaf("token", Tag.token),
      .group(
        "objects", Tag.machine,
        [
          .leaf("obj", Tag.id),
          .group(
            "propSet", Tag.property,
            [.leaf("name", Tag.propertyName), .mixed("val", Tag.propertyValue, [adapterElement])]),
          .path("missingSet", [.path("fault", [.typeAttribute(of: "fault", Tag.error)])]),
        ]),
    ])
  /// The elements of the response that a reader needs.
  static let outline = XMLOutline([
    .path(
      "Envelope",
      [
        .path(
          "Body",
          [
            .group("RetrievePropertiesExResponse", Tag.response, [resultElement]),
            .group("ContinueRetrievePropertiesExResponse", Tag.response, [resultElement]),
          ])
      ])
  ])

  private var page = MachinePage()
  private var hasResponse = false
  private var machine = VSphereMachine()
  private var adapter = VSphereMachine.Adapter()
  private var property = (name: "", value: "")

  /// Returns the page that was read. Call this after the end of the document.
  func finish() throws(DiscoveryError) -> MachinePage {
    guard hasResponse else {
      throw VSphere.error(.badResponse, "the response contains no properties", remedy: VCenter.soapRemedy)
    }
    // Some servers report an ended session for each machine instead of failing.
    if !page.machines.isEmpty, page.machines.allSatisfy({ $0.errors.contains("NotAuthenticated") }) {
      var error = VSphere.error(
        .denied, "the vCenter has ended the session (NotAuthenticated)", remedy: VCenter.endedSessionRemedy)
      error.followsLogin = true
      throw error
    }
    return page
  }

  func begin(_ tag: UInt8) {
    switch Tag(rawValue: tag) {
    case .response: hasResponse = true
    case .machine: machine = VSphereMachine()
    case .property: property = ("", "")
    case .adapter: adapter = VSphereMachine.Adapter()
    default: break
    }
  }

  func end(_ tag: UInt8) {
    switch Tag(rawValue: tag) {
    case .machine: page.machines.append(machine)
    case .adapter: machine.adapters.append(adapter)
    case .property where property.name == "name": machine.name = property.value
    case .property where property.name == "runtime.powerState": machine.powerState = property.value
    default: break
    }
  }

  func leaf(_ tag: UInt8, text: [UInt8]) {
    let text = String(decoding: text, as: UTF8.self)
    switch Tag(rawValue: tag) {
    case .token: page.token = text
    case .id: machine.id = text
    case .propertyName: property.name = text
    case .propertyValue: property.value = text
    case .error: machine.errors.insert(text)
    case .network: adapter.network = text
    case .isConnected: adapter.isConnected = text == "true" || text == "1"
    case .deviceKey: adapter.deviceKey = Int(text)
    case .address: adapter.addresses.append(text)
    case .configuredAddress: adapter.configuredAddresses.append(text)
    default: break
    }
  }
}
