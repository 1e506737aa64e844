import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// A search for virtual machines and their addresses in the list of network interfaces.
///
/// The result contains one address of each machine, that of the primary interface if possible.
struct AzureSearch {
  private enum Target {
    /// The required tags with their accepted values.
    case tags([(key: String, values: [String])], on: TaggedResource)
    case scaleSet(resourceGroup: String, name: String)
    /// A scale set that has turned out to consist of ordinary machines.
    case flexibleScaleSet(resourceGroup: String, name: String, id: String)
  }

  // The reasons to skip an interface that have a remedy.
  static let withoutMachine: String = "not attached to a machine"
  static let ofStoppedMachine: String = "of a machine that is not running"

  private let client: AzureClient
  private var target: Target
  private let filter: MachineFilter

  // Values from other lists, since the list of interfaces does not contain them. All IDs are in lower case, because the
  // lists write the same ID in different letter case.
  private var selectedMachines: Set<String> = []
  private var stoppedMachines: Set<String> = []
  private var publicAddresses: [String: IPAddress] = [:]

  /// Whether the identity sees any interface.
  private var hasInterface = false
  /// Whether any interface matches the entry, even if it has no usable address.
  private var hasMatch = false
  /// Whether any interface has the required tags, even if `tag_on=vm` ignores them.
  private var hasTaggedInterface = false
  private var machinesWithSeed: Set<String> = []

  init(_ options: ResolvedOptions, client: AzureClient) throws(DiscoveryError) {
    self.client = client
    filter = try MachineFilter(
      options, addressType: Azure.addressType, tagKey: Azure.tagName, tagValue: Azure.tagValue)
    if let scaleSet = options[Azure.scaleSet] {
      target = .scaleSet(resourceGroup: try options.require(Azure.resourceGroup), name: scaleSet)
    } else {
      target = .tags(filter.tags, on: try options.require(Azure.tagOn))
    }
  }

  /// Requests all lists, and reports the machines page by page.
  mutating func run(report: (SeedPage) async throws(DiscoveryError) -> Void) async throws(DiscoveryError) {
    var failure: DiscoveryError?
    do {
      try await readLists(report: report)
    } catch {
      guard case .scaleSet = target, !hasMatch, [400, 404].contains(error.response?.status) else { throw error }
      failure = error
    }
    // The lists of a flexible scale set are missing or empty.
    if !hasMatch, case .scaleSet(let group, let name) = target {
      let path: String = "\(Self.path(group: group, scaleSet: name))?api-version=2023-09-01"
      var scaleSet: AzureScaleSet?
      do {
        scaleSet = try await client.resource(at: path)
      } catch {
        // An empty list is a result, even for an identity that may not read the scale set itself.
        if failure != nil || error.code == .cancelled || error.mayLockAccount { throw error }
      }
      if let scaleSet, scaleSet.isFlexible {
        (target, failure) = (.flexibleScaleSet(resourceGroup: group, name: name, id: scaleSet.id.lowercased()), nil)
        try await readLists(report: report)
      }
    }
    if let failure { throw failure }
    if !hasMatch { try await report(.empty(because: noMatchCause)) }
  }

  private mutating func readLists(report: (SeedPage) async throws(DiscoveryError) -> Void) async throws(DiscoveryError)
  {
    try await readMachines(report: report)
    if filter.addressType?.isPublic == true { try await readPublicAddresses() }

    // The primary interface of a machine may be on a later page than its other interfaces, so the others come last.
    var otherInterfaces: [AzureInterface] = []
    try await client.pages(of: AzureInterface.self, at: path(of: "networkInterfaces")) {
      interfaces throws(DiscoveryError) in
      var interfaces = interfaces
      otherInterfaces += interfaces.removeElements { !$0.isPrimary }
      try await report(SeedPage(interfaces, origin: client.origin) { result(for: $0) })
    }
    if !otherInterfaces.isEmpty {
      try await report(SeedPage(LossyArray(otherInterfaces), origin: client.origin) { result(for: $0) })
    }
  }

  // MARK: - Interfaces

  /// Returns the seed of the interface's machine, or the reason to skip the interface.
  private mutating func result(for interface: AzureInterface) -> RowResult {
    hasInterface = true
    let machine = interface.virtualMachine?.id?.lowercased()
    if case .tags(_, let resource) = target {
      let isTagged = hasTags(interface.tags)
      hasTaggedInterface = hasTaggedInterface || isTagged
      let isOnTaggedMachine = machine.map(selectedMachines.contains) ?? false
      guard isOnTaggedMachine || (resource != .vm && isTagged) else { return .skipped(SkipReason.withoutTag) }
    } else if case .flexibleScaleSet = target, machine.map(selectedMachines.contains) != true {
      return .skipped("outside of the scale set")
    }
    hasMatch = true
    guard let machine else { return .skipped(Self.withoutMachine) }
    guard !stoppedMachines.contains(machine) else { return .skipped(Self.ofStoppedMachine) }
    let addresses = interface.configurations
    let result = filter.result(
      // Without a host name, the filter would use the name of the machine, which may not be a host name.
      name: interface.machineName, hostName: interface.hostName ?? "",
      privateAddresses: IPAddress.all(in: addresses.map(\.privateIPAddress)),
      publicAddresses: addresses.compactMap { $0.publicIPAddress?.id }.compactMap { publicAddresses[$0.lowercased()] })
    if case .skipped = result { return result }
    return machinesWithSeed.insert(machine).inserted ? result : .skipped("of a machine already found")
  }

  /// Returns whether a resource has all required tags. Azure ignores the letter case of names, but not that of
  /// values.
  private func hasTags(_ tags: [String: String?]?) -> Bool {
    guard case .tags(let requiredTags, _) = target, let tags else { return false }
    return requiredTags.allSatisfy { name, values in
      tags.contains { $0.key.lowercased() == name.lowercased() && $0.value.map(values.contains) ?? false }
    }
  }

  /// The usual causes if no interface matches.
  private var noMatchCause: String {
    let role: String = "Azure hides what an identity may not read, so check its role Reader on the resource group"
    let scaleSets: String = "a uniform scale set needs resource_group= and vm_scale_set="
    return switch target {
    case .tags where !hasInterface: "\(role), and subscription_id; \(scaleSets)"
    case .tags(_, .nic):
      "interfaces do not inherit the tags of their machine: tag the interfaces, or add tag_on=vm; if they have "
        + "the tag, check its spelling and case; \(role)"
    case .tags(_, .vm) where hasTaggedInterface:
      "a network interface has the tag, but no virtual machine: tag the machines, or write tag_on=nic; \(role)"
    case .tags: "check the spelling and case of the tag; \(role); \(scaleSets)"
    case .scaleSet, .flexibleScaleSet: "the scale set has no network interfaces; \(role)"
    }
  }

  // MARK: - Other lists

  /// Selects machines by their tags or scale set, if the entry asks for that, and reads their power states.
  private mutating func readMachines(
    report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let path = "providers/Microsoft.Compute/virtualMachines?api-version=2023-09-01"
    switch target {
    case .tags(_, .nic), .scaleSet: return
    case .tags(_, let resource):
      try await selectMachines(at: path) { [self] in hasTags($0.tags) }
      if resource == .vm, selectedMachines.isEmpty { return }
    case .flexibleScaleSet(let group, _, let id):
      try await selectMachines(at: "resourceGroups/\(PercentEncoding.encode(group))/\(path)") {
        $0.scaleSet?.lowercased() == id
      }
    }
    do throws(DiscoveryError) {
      // This list contains power states, but no tags.
      try await client.pages(of: AzureMachine.self, at: "\(path)&statusOnly=true") { machines in
        for machine in machines.elements where machine.isStopped { stoppedMachines.insert(machine.id.lowercased()) }
      }
    } catch {
      guard [.denied, .configuration, .badResponse].contains(error.code) else { throw error }
      try await report(
        SeedPage(warnings: ["stopped machines are not skipped, since their state is unknown: \(error.message)"]))
    }
  }

  private mutating func selectMachines(
    at path: String, where isSelected: (AzureMachine) -> Bool
  ) async throws(DiscoveryError) {
    try await client.pages(of: AzureMachine.self, at: path) { machines in
      selectedMachines.formUnion(machines.elements.filter(isSelected).map { $0.id.lowercased() })
    }
  }

  private mutating func readPublicAddresses() async throws(DiscoveryError) {
    try await client.pages(of: AzurePublicAddress.self, at: path(of: "publicIPAddresses")) { addresses in
      for address in addresses.elements {
        publicAddresses[address.id.lowercased()] = address.properties?.ipAddress.flatMap { IPAddress($0) }
      }
    }
  }

  /// Returns the path of a list of interfaces or public addresses. Each uniform scale set has its own lists.
  private func path(of list: String) -> String {
    guard case .scaleSet(let group, let name) = target else {
      return "providers/Microsoft.Network/\(list)?api-version=2023-09-01"
    }
    return "\(Self.path(group: group, scaleSet: name))/\(list)?api-version=2018-10-01"
  }

  private static func path(group: String, scaleSet: String) -> String {
    "resourceGroups/\(PercentEncoding.encode(group))/providers/microsoft.Compute/virtualMachineScaleSets/"
      + PercentEncoding.encode(scaleSet)
  }
}
