import CloudHTTP
import JoinDiscovery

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
    case adapter, network, isConnected, deviceKey, address, configuration, configuredAddress, prefixLength
  }

  /// The elements of the response that a reader needs.
  static var outline: XMLOutline {
    typealias Element = XMLOutline.Element
    let configuration = Element.group(
      "ipAddress", Tag.configuration,
      [.leaf("ipAddress", Tag.configuredAddress), .leaf("prefixLength", Tag.prefixLength)])
    let adapter: [Element] = [
      .leaf("network", Tag.network), .leaf("connected", Tag.isConnected), .leaf("deviceConfigId", Tag.deviceKey),
      .leaf("ipAddress", Tag.address), .path("ipConfig", [configuration]),
    ]
    let value = Element.mixed("val", Tag.propertyValue, [.group("GuestNicInfo", Tag.adapter, adapter)])
    let machine: [Element] = [
      .leaf("obj", Tag.id), .group("propSet", Tag.property, [.leaf("name", Tag.propertyName), value]),
      .path("missingSet", [.path("fault", [.typeAttribute(of: "fault", Tag.error)])]),
    ]
    let result = Element.path("returnval", [.leaf("token", Tag.token), .group("objects", Tag.machine, machine)])
    let responses: [Element] = [
      .group("RetrievePropertiesExResponse", Tag.response, [result]),
      .group("ContinueRetrievePropertiesExResponse", Tag.response, [result]),
    ]
    return XMLOutline([.path("Envelope", [.path("Body", responses)])])
  }

  private var page = MachinePage()
  private var hasResponse = false
  private var machine = VSphereMachine()
  private var adapter = VSphereMachine.Adapter()
  private var configuration = VSphereMachine.Configuration()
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
    case .configuration: configuration = VSphereMachine.Configuration()
    default: break
    }
  }

  func end(_ tag: UInt8) {
    switch Tag(rawValue: tag) {
    case .machine: page.machines.append(machine)
    case .adapter: machine.adapters.append(adapter)
    case .configuration: adapter.configurations.append(configuration)
    case .property where property.name == "guest.ipAddress": machine.primaryAddress = property.value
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
    case .configuredAddress: configuration.address = text
    case .prefixLength: configuration.prefixLength = Int(text)
    default: break
    }
  }
}
