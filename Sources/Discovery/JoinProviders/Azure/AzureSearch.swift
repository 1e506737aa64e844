import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// A search for virtual machines and their addresses in the list of network interfaces.
///
/// The result contains one address of each machine, that of the primary interface if possible.
struct AzureSearch {
  private enum Target {
    case tags(AzureTags)
    case scaleSet(resourceGroup: String, name: String)
    /// A scale set that has turned out to consist of ordinary machines.
    case flexibleScaleSet(resourceGroup: String, name: String, id: String)
  }

  // The reasons to skip an interface that have a remedy.
  static let withoutMachine: String = "not attached to a machine"
  static let ofStoppedMachine: String = "of a machine that is not running"
  /// The path of the list of ordinary machines.
  static let machinesPath: String = "providers/Microsoft.Compute/virtualMachines?api-version=2023-09-01"

  private let client: AzureClient
  private var target: Target
  private let filter: MachineFilter

  // Values from other lists, since the list of interfaces does not contain them. All IDs are in lower case, because the
  // lists write the same ID in different letter case.
  private var selectedMachines: Set<String> = []
  /// Whether each machine is stopped; nil until an interface matches.
  private var isStopped: [String: Bool]?
  /// Why the state of a machine can be missing in `isStopped`. Azure leaves out what an identity may not read.
  private var causeOfUnknownState: String =
    "Azure does not list it; give the identity Microsoft.Compute/virtualMachines/read"
  private var publicAddresses: [String: IPAddress] = [:]

  /// Whether the identity sees any interface.
  private var hasInterface = false
  /// Whether any interface matches the entry, even if it has no usable address.
  private var hasMatch = false
  /// Whether any interface has the required tags, even if `tag_on=vm` ignores them.
  private var hasTaggedInterface = false
  private var machinesWithSeed: Set<String> = []

  init(_ options: ResolvedOptions, filter: MachineFilter, client: AzureClient) throws(DiscoveryError) {
    self.client = client
    self.filter = filter
    if let scaleSet = options[Azure.scaleSet] {
      target = .scaleSet(resourceGroup: try options.require(Azure.resourceGroup), name: scaleSet)
    } else {
      target = .tags(try AzureTags(options, filter: filter))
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
    if !hasMatch { try await report(.empty(because: explainNoMatch())) }
  }

  private mutating func readLists(report: (SeedPage) async throws(DiscoveryError) -> Void) async throws(DiscoveryError)
  {
    try await readMachines()
    if filter.addressType?.isPublic == true { try await readPublicAddresses() }

    // The primary interface of a machine may be on a later page than its other interfaces, so the others come last.
    var otherInterfaces: [AzureInterface] = []
    try await client.pages(of: AzureInterface.self, at: path(of: "networkInterfaces")) {
      interfaces throws(DiscoveryError) in
      var interfaces = interfaces
      otherInterfaces += interfaces.removeElements { !$0.isPrimary }
      try await report(page(of: interfaces))
    }
    if !otherInterfaces.isEmpty { try await report(page(of: LossyArray(otherInterfaces))) }
  }

  // MARK: - Interfaces

  /// Returns the results for some interfaces. The power states are read only once an interface matches.
  private mutating func page(of interfaces: LossyArray<AzureInterface>) async throws(DiscoveryError) -> SeedPage {
    let matches = interfaces.elements.filter { mismatch(of: $0) == nil }
    if isStopped == nil, !matches.isEmpty { try await readPowerStates() }
    var page = SeedPage(interfaces, origin: client.origin) { result(for: $0) }
    if matches.compactMap(\.machine).contains(where: { isStopped?[$0.lowercased()] == nil }) {
      page.warnings.append("stopped machines are not skipped, since their state is unknown: \(causeOfUnknownState)")
    }
    return page
  }

  /// Returns why the entry does not ask for an interface; nil if it does.
  private func mismatch(of interface: AzureInterface) -> String? {
    var isSelected: Bool { interface.machine.map { selectedMachines.contains($0.lowercased()) } ?? false }
    return switch target {
    case .tags(let tags):
      tags.resource != .vm && tags.areAll(in: interface.tags) || isSelected ? nil : SkipReason.withoutTag
    case .flexibleScaleSet: isSelected ? nil : "outside of the scale set"
    case .scaleSet: nil
    }
  }

  /// Returns the seed of the interface's machine, or the reason to skip the interface.
  private mutating func result(for interface: AzureInterface) -> RowResult {
    hasInterface = true
    if let reason = mismatch(of: interface) {
      if case .tags(let tags) = target, tags.resource == .vm, tags.areAll(in: interface.tags) {
        hasTaggedInterface = true
      }
      return .skipped(reason)
    }
    hasMatch = true
    guard let machine = interface.machine?.lowercased() else { return .skipped(Self.withoutMachine) }
    guard isStopped?[machine] != true else { return .skipped(Self.ofStoppedMachine) }
    let result = filter.result(
      // Without a host name, the filter would use the name of the machine, which may not be a host name.
      name: interface.machineName, hostName: filter.addressType == .hostname ? interface.hostName ?? "" : nil,
      privateAddresses: IPAddress.all(in: interface.privateAddresses),
      publicAddresses: interface.publicAddressIDs.compactMap { publicAddresses[$0.lowercased()] })
    if case .skipped = result { return result }
    return machinesWithSeed.insert(machine).inserted ? result : .skipped("of a machine already found")
  }

  /// Returns the likely cause if no interface matches, and records the defaults that may be it.
  private func explainNoMatch() async throws(DiscoveryError) -> String {
    let role: String = "Azure hides what an identity may not read, so check its role Reader on the resource group"
    guard case .tags(let tags) = target else { return "the scale set has no network interfaces; \(role)" }
    if hasTaggedInterface {
      return "a network interface has the tag, but no virtual machine: tag the machines, or write tag_on=nic; \(role)"
    }
    if try await tags.recordOtherPlaces(client.forOptionalLists) { return "the tag is in another place" }
    return hasInterface ? "check the spelling and case of the tag; \(role)" : "\(role), and subscription_id"
  }

  // MARK: - Other lists

  /// Selects machines by their tags or scale set, if the entry asks for that.
  private mutating func readMachines() async throws(DiscoveryError) {
    switch target {
    case .tags(let tags) where tags.resource != .nic:
      try await selectMachines(at: Self.machinesPath) { tags.areAll(in: $0.tags) }
    case .flexibleScaleSet(let group, _, let id):
      try await selectMachines(at: "resourceGroups/\(PercentEncoding.encode(group))/\(Self.machinesPath)") {
        $0.scaleSet?.lowercased() == id
      }
    case .tags, .scaleSet: break
    }
  }

  /// Finds the machines that are stopped. A failure does not end the lookup.
  private mutating func readPowerStates() async throws(DiscoveryError) {
    let path: String =
      if case .scaleSet(let group, let name) = target {
        "\(Self.path(group: group, scaleSet: name))/virtualMachines?api-version=2023-09-01&$expand=instanceView"
      } else {
        "\(Self.machinesPath)&statusOnly=true"
      }
    var states: [String: Bool] = [:]
    let failure: DiscoveryError? = try await client.forOptionalLists.failure(reading: AzureMachine.self, at: path) {
      machines in
      for machine in machines.elements { states[machine.id.lowercased()] = machine.isStopped }
    }
    isStopped = states
    if let failure { causeOfUnknownState = failure.message }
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
