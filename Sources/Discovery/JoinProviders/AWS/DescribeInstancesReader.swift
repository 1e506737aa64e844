import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// Reads a response of DescribeInstances while it arrives, so that long lists need little memory.
final class DescribeInstancesReader: XMLEventConsumer {
  /// The elements of the response that are read.
  private enum Field: UInt8 {
    case response, nextToken, instance, id, state, hostName
    case tag, tagKey, tagValue
    case interface, deviceIndex, cardIndex, privateIPv4, publicIPv4, interfaceIPv4
    case ipv6, ipv6Address, isPrimary, instanceIPv6
  }

  private struct Instance {
    var id = ""
    var isRunning = false
    /// The number of required tags that the instance has.
    var matchingTagCount = 0
    var hostName = ""
    /// The network interfaces. The first one stands for the instance itself, whose own addresses are the last choice.
    var interfaces = [NetworkInterface()]
    /// The primary address of each interface, if the interfaces are not read whole.
    var interfaceIPv4: [IPAddress] = []
  }

  private struct NetworkInterface {
    var deviceIndex = Int.max
    var cardIndex = Int.max
    var privateIPv4: [IPAddress] = []
    var publicIPv4: [IPAddress] = []
    /// The IPv6 addresses, the primary one first.
    var ipv6: [IPAddress] = []
  }

  /// The required tags in UTF-8, like those in the response.
  private let tags: [(key: [UInt8], values: [[UInt8]])]
  private let filter: MachineFilter
  private var page = SeedPage()
  private var nextToken = ""
  /// Whether the element `DescribeInstancesResponse` was found.
  private var isValid = false

  // The elements that are being read.
  private var instance = Instance()
  private var tag: (key: [UInt8], value: [UInt8]) = ([], [])
  /// The index of the current network interface; 0 outside of the list of interfaces.
  private var interface = 0
  private var ipv6 = (address: "", isPrimary: false)

  /// Creates a reader for one response.
  init(filter: MachineFilter) {
    tags = filter.tags.map { tag in (Array(tag.key.utf8), tag.values.map { Array($0.utf8) }) }
    self.filter = filter
  }

  /// The elements to read. Network interfaces are the largest part of a response, so they are read whole only if
  /// IPv6 addresses or those in a subnet are needed.
  var outline: XMLOutline {
    let privateIPv4 = XMLOutline.Element.leaf("privateIpAddress", Field.privateIPv4)
    let publicIPv4 = XMLOutline.Element.leaf("ipAddress", Field.publicIPv4)
    let ipv6 = XMLOutline.Element.leaf("ipv6Address", Field.instanceIPv6)
    let address: [XMLOutline.Element] =
      switch filter.addressType {
      case .privateV4? where filter.subnets.isEmpty:
        // The other addresses are the alternatives to the defaults.
        [
          privateIPv4, publicIPv4, ipv6,
          .path("networkInterfaceSet", [.path("item", [.leaf("privateIpAddress", Field.interfaceIPv4)])]),
        ]
      case .publicV4? where filter.subnets.isEmpty: [publicIPv4]
      case .hostname?: [.leaf("privateDnsName", Field.hostName)]
      default:
        [
          privateIPv4, publicIPv4, ipv6,
          .path("networkInterfaceSet", [.group("item", Field.interface, Self.interfaceOutline)]),
        ]
      }
    let tag = XMLOutline.Element.group(
      "item", Field.tag, [.leaf("key", Field.tagKey), .leaf("value", Field.tagValue)])
    let instance = XMLOutline.Element.group(
      "item", Field.instance,
      [
        .leaf("instanceId", Field.id), .path("instanceState", [.leaf("name", Field.state)]), .path("tagSet", [tag]),
      ] + address)
    let reservation = XMLOutline.Element.path("item", [.path("instancesSet", [instance])])
    return XMLOutline([
      .group(
        "DescribeInstancesResponse", Field.response,
        [.path("reservationSet", [reservation]), .leaf("nextToken", Field.nextToken)])
    ])
  }

  private static var interfaceOutline: [XMLOutline.Element] {
    let association = XMLOutline.Element.path("association", [.leaf("publicIp", Field.publicIPv4)])
    let ipv4 = XMLOutline.Element.path("item", [.leaf("privateIpAddress", Field.privateIPv4), association])
    let ipv6 = XMLOutline.Element.group(
      "item", Field.ipv6, [.leaf("ipv6Address", Field.ipv6Address), .leaf("isPrimaryIpv6", Field.isPrimary)])
    return [
      .path("attachment", [.leaf("deviceIndex", Field.deviceIndex), .leaf("networkCardIndex", Field.cardIndex)]),
      .path("privateIpAddressesSet", [ipv4]), .path("ipv6AddressesSet", [ipv6]),
    ]
  }

  /// Returns the matching instances and the token of the next page, which is empty on the last page.
  func finish() throws(DiscoveryError) -> (page: SeedPage, nextToken: String) {
    guard isValid else {
      throw AWS.error(
        .badResponse, "the response is not a DescribeInstancesResponse",
        remedy: "check that the endpoint belongs to EC2, and that no proxy answered instead")
    }
    return (page, nextToken)
  }

  // MARK: - Elements

  func begin(_ field: UInt8) {
    switch Field(rawValue: field) {
    case .response: isValid = true
    case .instance: instance = Instance()
    case .tag:
      // The arrays keep their memory, because an instance can have many tags.
      tag.key.removeAll(keepingCapacity: true)
      tag.value.removeAll(keepingCapacity: true)
    case .interface:
      interface = instance.interfaces.count
      instance.interfaces.append(NetworkInterface())
    case .ipv6: ipv6 = ("", false)
    default: break
    }
  }

  func leaf(_ field: UInt8, text bytes: [UInt8]) {
    func text() -> String { String(decoding: bytes.trimming { $0 <= UInt8(ascii: " ") }, as: UTF8.self) }
    switch Field(rawValue: field) {
    case .nextToken: nextToken = text()
    case .id: instance.id = text()
    case .state: instance.isRunning = text() == "running"
    case .hostName: instance.hostName = text()
    case .tagKey: tag.key += bytes
    case .tagValue: tag.value += bytes
    case .deviceIndex: instance.interfaces[interface].deviceIndex = Int(text()) ?? .max
    case .cardIndex: instance.interfaces[interface].cardIndex = Int(text()) ?? .max
    case .privateIPv4: if let address = IPAddress(text()) { instance.interfaces[interface].privateIPv4.append(address) }
    case .publicIPv4: if let address = IPAddress(text()) { instance.interfaces[interface].publicIPv4.append(address) }
    case .interfaceIPv4: if let address = IPAddress(text()) { instance.interfaceIPv4.append(address) }
    case .instanceIPv6: if let address = IPAddress(text()) { instance.interfaces[interface].ipv6.append(address) }
    case .ipv6Address: ipv6.address = text()
    case .isPrimary: ipv6.isPrimary = text() == "true"
    default: break
    }
  }

  func end(_ field: UInt8) {
    switch Field(rawValue: field) {
    case .tag:
      instance.matchingTagCount += tags.count { $0.key == tag.key && $0.values.contains(tag.value) }
    case .ipv6:
      guard let address = IPAddress(ipv6.address) else { return }
      let index = ipv6.isPrimary ? 0 : instance.interfaces[interface].ipv6.count
      instance.interfaces[interface].ipv6.insert(address, at: index)
    case .interface: interface = 0
    case .instance:
      page.rowCount += 1
      page.add(result)
    default: break
    }
  }

  /// The result for the current instance.
  private var result: RowResult {
    guard instance.matchingTagCount == tags.count else { return .skipped(SkipReason.withoutTags) }
    guard instance.isRunning else { return .skipped(SkipReason.notRunning) }
    // The interfaces are in any order. The primary one is device 0 on card 0.
    let interfaces = instance.interfaces.sorted { ($0.cardIndex, $0.deviceIndex) < ($1.cardIndex, $1.deviceIndex) }
    let ipv6 = interfaces.flatMap(\.ipv6)
    var privateIPv4 = interfaces.flatMap(\.privateIPv4)
    // These are never chosen. They only show that the instance has other addresses.
    if !privateIPv4.isEmpty { privateIPv4 += instance.interfaceIPv4 }
    return filter.result(
      name: instance.id.isEmpty ? nil : instance.id, hostName: instance.hostName,
      privateAddresses: privateIPv4 + ipv6.filter(\.isPrivate),
      publicAddresses: interfaces.flatMap(\.publicIPv4) + ipv6.filter(\.isPublic))
  }
}
