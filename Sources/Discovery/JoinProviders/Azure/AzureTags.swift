import CloudHTTP
import JoinDiscovery

/// The tags that an entry requires, and the kind of resource that must have them.
struct AzureTags: Sendable {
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

  /// Searches the machines and scale sets too, and records what has the tags. Returns whether anything has.
  func recordOtherPlaces(_ client: AzureClient) async throws(DiscoveryError) -> Bool {
    var isFound: Bool = false
    if !options.isPresent(Azure.tagOn) {
      _ = try await client.failure(reading: AzureMachine.self, at: AzureSearch.machinesPath) { machines in
        guard let machine = machines.elements.first(where: { areAll(in: $0.tags) }) else { return }
        let name: Substring = machine.id.split(separator: "/").last ?? ""
        options.alternatives.add("tag_on=vm", gives: "the machine \(name)", for: .noOtherNode)
        isFound = true
      }
    }
    let path: String = "providers/Microsoft.Compute/virtualMachineScaleSets?api-version=2023-09-01"
    _ = try await client.failure(reading: AzureScaleSet.self, at: path) { scaleSets in
      for scaleSet in scaleSets.elements where areAll(in: scaleSet.tags) && !scaleSet.isFlexible {
        guard let setting = scaleSet.setting else { continue }
        options.alternatives.add("replacing the tag with \(setting)", gives: "the scale set with it", for: .noOtherNode)
        isFound = true
      }
    }
    return isFound
  }
}
