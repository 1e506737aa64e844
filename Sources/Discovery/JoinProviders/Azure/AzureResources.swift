import CloudHTTP
import JoinDiscovery
import LocalSystem

/// A network interface of a virtual machine or of another resource, such as a load balancer.
struct AzureInterface: JSONObject {
  let tags: RowTags?
  /// Whether this is the primary interface of its machine.
  let isPrimary: Bool
  /// The ID of the virtual machine.
  let machine: String?
  /// The private addresses and the IDs of the public ones, each with that of the primary IP configuration first.
  let privateAddresses: [String?]
  let publicAddressIDs: [String]
  private let fullName: String?
  private let domain: String?

  init(_ fields: JSONFields) throws {
    tags = try fields.value("tags")
    let properties = try fields.object("properties")
    isPrimary = try properties?.bool("primary") == true
    machine = try properties?.object("virtualMachine")?.string("id")
    let dns = try properties?.object("dnsSettings")
    fullName = try dns?.string("internalFqdn")
    domain = try dns?.string("internalDomainNameSuffix")
    let all = try properties?.objects("ipConfigurations").compactMap { try $0.object("properties") } ?? []
    let configurations = try all.movingToFront { try $0.bool("primary") == true }
    privateAddresses = try configurations.map { try $0.string("privateIPAddress") }
    publicAddressIDs = try configurations.compactMap { try $0.object("publicIPAddress")?.string("id") }
  }

  /// The name of the machine, for example `web-1`, or `workers_3` in a scale set.
  var machineName: String? {
    // The ID ends in `virtualMachines/NAME`, which in a scale set follows `virtualMachineScaleSets/NAME`.
    let parts: [String] = (machine ?? "").utf8.split(separator: UInt8(ascii: "/")).suffix(4).map {
      String(decoding: $0, as: UTF8.self)
    }
    guard parts.count == 4, parts[0].lowercased() == "virtualmachinescalesets" else { return parts.last }
    return "\(parts[1])_\(parts[3])"
  }

  /// The name of the machine in Azure's internal DNS; nil if it is unknown.
  var hostName: String? {
    if let fullName { return fullName }
    // Azure creates this name for the primary interface. In a scale set, the name of a machine is not its host name. It
    // contains an underscore, so it is not a DNS label.
    guard isPrimary, let domain, let name = machineName?.lowercased(), name.isDNSLabel else { return nil }
    return "\(name).\(domain)"
  }
}

/// A virtual machine. Its list has either tags or power states.
struct AzureMachine: JSONObject {
  let id: String
  let tags: RowTags?
  /// The ID of the machine's scale set, if that has flexible orchestration.
  let scaleSet: String?
  /// Whether the machine is known to be neither running nor starting.
  let isStopped: Bool

  init(_ fields: JSONFields) throws {
    id = try fields.requiredString("id")
    tags = try fields.value("tags")
    let properties = try fields.object("properties")
    scaleSet = try properties?.object("virtualMachineScaleSet")?.string("id")
    let statuses = try properties?.object("instanceView")?.objects("statuses") ?? []
    let state = try statuses.compactMap { try $0.string("code")?.lowercased() }.first { $0.hasPrefix("powerstate/") }
    isStopped = ![nil, "powerstate/running", "powerstate/starting", "powerstate/unknown"].contains(state)
  }
}

/// A scale set.
struct AzureScaleSet: Decodable, Sendable {
  struct Properties: Decodable, Sendable {
    let orchestrationMode: String?
  }

  let id: String
  let tags: RowTags?
  private let properties: Properties?

  /// The options that select it; nil if its ID has another form than usual.
  var setting: String? {
    let parts: [Substring] = id.split(separator: "/")
    return parts.count == 8 ? "resource_group=\(parts[3]) vm_scale_set=\(parts[7])" : nil
  }

  /// Whether it consists of ordinary machines and interfaces, and has no lists of its own.
  var isFlexible: Bool { properties?.orchestrationMode?.lowercased() == "flexible" }
}

/// A public IP address, which an interface refers to by its ID.
struct AzurePublicAddress: Decodable, Sendable {
  struct Properties: Decodable, Sendable {
    let ipAddress: String?
  }

  let id: String
  let properties: Properties?
}
