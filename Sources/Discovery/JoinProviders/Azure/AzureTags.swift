import CloudHTTP
import JoinDiscovery

/// The tags that an entry requires, and the kind of resource that must have them.
struct AzureTags: Sendable {
  private static let onInterface: UsedDefault = .init(
    Azure.tagOn.spec, "the tag must be on the network interface", explains: [.noOtherNode])
  private static let withoutScaleSets: UsedDefault = .init(
    Azure.scaleSet.spec, "uniform scale sets are not searched", explains: [.noOtherNode])

  let resource: TaggedResource
  /// The names in lower case, with the accepted values.
  private let required: [(name: String, values: [String])]
  private let options: ResolvedOptions

  init(_ options: ResolvedOptions, filter: MachineFilter) throws(DiscoveryError) {
    resource = try options.require(Azure.tagOn)
    required = filter.tags.map { ($0.key.lowercased(), $0.values) }
    self.options = options
  }

  /// Returns whether a resource has all required tags. Azure ignores the letter case of names, but not that of values.
  func areAll(in tags: RowTags?) -> Bool {
    guard let tags else { return false }
    return required.allSatisfy { name, values in
      tags.values.contains { values.contains($0.value) && $0.key.lowercased() == name }
    }
  }

  /// Records that the tags of machines were not read, if the entry leaves that to the default.
  func recordDefault() {
    guard !options.isPresent(Azure.tagOn) else { return }
    options.defaults.add(Self.onInterface, but: "tag_on=both", gives: "also the machines that have it themselves")
  }

  /// Records all places where the lookup has not searched for the tags.
  func recordDefaults() {
    recordDefault()
    options.defaults.add(Self.withoutScaleSets)
  }

  /// Searches there too, and records what has the tags. Returns whether anything has.
  func recordOtherPlaces(_ client: AzureClient) async throws(DiscoveryError) -> Bool {
    var isFound: Bool = false
    if !options.isPresent(Azure.tagOn) {
      _ = try await client.failure(reading: AzureMachine.self, at: AzureSearch.machinesPath) { machines in
        guard let machine = machines.elements.first(where: { areAll(in: $0.tags) }) else { return }
        let name: Substring = machine.id.split(separator: "/").last ?? ""
        options.defaults.add(Self.onInterface, but: "tag_on=vm", gives: "the machine \(name)")
        isFound = true
      }
    }
    let path: String = "providers/Microsoft.Compute/virtualMachineScaleSets?api-version=2023-09-01"
    _ = try await client.failure(reading: AzureScaleSet.self, at: path) { scaleSets in
      for scaleSet in scaleSets.elements where areAll(in: scaleSet.tags) && !scaleSet.isFlexible {
        guard let setting = scaleSet.setting else { continue }
        options.defaults.add(
          Self.withoutScaleSets, but: "replacing the tag with \(setting)", gives: "the one that has it")
        isFound = true
      }
    }
    return isFound
  }
}
