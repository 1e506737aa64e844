import CloudHTTP
import LocalSystem

/// A network interface of a virtual machine or of another resource, such as a load balancer.
struct AzureInterface: Decodable, Sendable {
  struct Reference: Decodable, Sendable {
    let id: String?
  }

  struct Properties: Decodable, Sendable {
    let primary: Bool?
    let virtualMachine: Reference?
    let dnsSettings: DNSSettings?
    let ipConfigurations: [Configuration]?
  }

  struct DNSSettings: Decodable, Sendable {
    let internalFqdn: String?
    let internalDomainNameSuffix: String?
  }

  struct Configuration: Decodable, Sendable {
    let properties: ConfigurationProperties?
  }

  struct ConfigurationProperties: Decodable, Sendable {
    let primary: Bool?
    let privateIPAddress: String?
    let publicIPAddress: Reference?
  }

  let tags: RowTags?
  private let properties: Properties?

  /// Whether this is the primary interface of its machine.
  var isPrimary: Bool { properties?.primary == true }

  var virtualMachine: Reference? { properties?.virtualMachine }

  /// The name of the machine, for example `web-1`, or `workers_3` in a scale set.
  var machineName: String? {
    // The ID ends in `virtualMachines/NAME`, which in a scale set follows `virtualMachineScaleSets/NAME`.
    let parts: [String] = (virtualMachine?.id ?? "").utf8.split(separator: UInt8(ascii: "/")).suffix(4).map {
      String(decoding: $0, as: UTF8.self)
    }
    guard parts.count == 4, parts[0].lowercased() == "virtualmachinescalesets" else { return parts.last }
    return "\(parts[1])_\(parts[3])"
  }

  /// The name of the machine in Azure's internal DNS; nil if it is unknown.
  var hostName: String? {
    if let name = properties?.dnsSettings?.internalFqdn { return name }
    // Azure creates this name for the primary interface. In a scale set, the name of a machine is not its host name. It
    // contains an underscore, so it is not a DNS label.
    guard isPrimary, let suffix = properties?.dnsSettings?.internalDomainNameSuffix,
      let name = machineName?.lowercased(), name.isDNSLabel
    else { return nil }
    return "\(name).\(suffix)"
  }

  /// The IP configurations, the primary one first.
  var configurations: [ConfigurationProperties] {
    let all = (properties?.ipConfigurations ?? []).compactMap { $0.properties }
    return all.filter { $0.primary == true } + all.filter { $0.primary != true }
  }
}

/// A virtual machine. Its list has either tags or power states.
struct AzureMachine: Decodable, Sendable {
  struct Properties: Decodable, Sendable {
    let instanceView: InstanceView?
    let virtualMachineScaleSet: AzureInterface.Reference?
  }

  struct InstanceView: Decodable, Sendable {
    let statuses: [Status]?
  }

  struct Status: Decodable, Sendable {
    let code: String?
  }

  let id: String
  let tags: RowTags?
  private let properties: Properties?

  /// The ID of the machine's scale set, if that has flexible orchestration.
  var scaleSet: String? { properties?.virtualMachineScaleSet?.id }

  /// Whether the machine is known to be neither running nor starting.
  var isStopped: Bool {
    let codes = (properties?.instanceView?.statuses ?? []).compactMap { $0.code?.lowercased() }
    guard let state = codes.first(where: { $0.hasPrefix("powerstate/") }) else { return false }
    return !["powerstate/running", "powerstate/starting", "powerstate/unknown"].contains(state)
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
