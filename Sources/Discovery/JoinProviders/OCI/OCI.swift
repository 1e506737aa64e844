import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// Finds running compute instances of Oracle Cloud Infrastructure by compartment and tag.
///
/// API: https://docs.oracle.com/en-us/iaas/api/#/en/iaas/20160918/Instance/ListInstances
enum OCI: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "oci", title: "Oracle Cloud Infrastructure", summary: "Finds running instances by compartment and tag.",
    options: [
      region.spec, compartmentID.spec, tagKey.spec, tagValue.spec, addressType.spec, profile.spec, configFile.spec,
      tenancy.spec, user.spec, fingerprint.spec, keyFile.spec, endpoint.spec,
    ] + MachineFilter.options + tls.specs,
    rules: [
      .requiredUnless("tag_key", anyOf: ["tag."]), .together(["tag_key", "tag_value"]),
      .distinct(valueOf: "tag_key", fromKeysWithPrefix: "tag."),
      .together(["tenancy", "user", "fingerprint", "key_file"]), TLSSettings.rule,
    ],
    example: "provider=oci compartment_id=ocid1.compartment.oc1..example tag_key=dkron tag_value=server",
    rowNoun: "instance"
  ).whenEmpty { _ in
    .machines(
      "check the spelling and case of the tag, the region and the compartment, whose subcompartments are not searched; "
        + "write the key of a defined tag as NAMESPACE.KEY")
  }

  static let region = ProviderOption.region(
    "The region, for example us-ashburn-1. Default: that of the profile or of this instance, or OCI_REGION.",
    example: "us-ashburn-1")
  static let compartmentID = ocid(
    "compartment_id", "The OCID of the compartment. Default: that of this instance, if its own identity is used.")
  static let tagKey = ProviderOption.text(
    "tag_key", "The key of a tag that the instances must have. For a defined tag, it is NAMESPACE.KEY.")
  static let tagValue = ProviderOption.text("tag_value", "The value of that tag. It may be empty: \"\".").allowingEmpty
  static let addressType = ProviderOption<AddressType>.addressType
  static let profile = ProviderOption.text("profile", "The profile in the configuration file. Default: DEFAULT.")
    .environment("OCI_CLI_PROFILE")
  static let configFile = ProviderOption.file(
    "config_file", "The configuration file of the OCI tools. Default: ~/.oci/config."
  ).environment("OCI_CONFIG_FILE", "OCI_CLI_CONFIG_FILE")
  static let tenancy = ocid("tenancy", "The OCID of the tenancy. Default: that of the profile.")
  static let user = ocid("user", "The OCID of the user who owns the API key.")
  static let fingerprint = ProviderOption(
    "fingerprint", "The fingerprint of the API key.", expecting: "a fingerprint: 20:3b:…"
  ) { $0.wholeMatch(of: /([0-9A-Fa-f]{2}:)+[0-9A-Fa-f]{2}/) == nil ? nil : $0 }
  static let keyFile = ProviderOption.file("key_file", "The PEM file with the private API key.")
  static let endpoint = ProviderOption<ServiceEndpoint>.endpoint(
    "endpoint", "The base URL of the Core Services API. Default: that of the region."
  ).apiPath("20160918")
  static let tls: TLSSettings = .init(additionalRoots: "OCI_CLI_CERT_BUNDLE")

  /// Creates an option for an Oracle Cloud ID.
  private static func ocid(_ key: String, _ summary: String) -> ProviderOption<String> {
    ProviderOption(key, summary, expecting: "an OCID, which begins with ocid1") {
      $0.wholeMatch(of: /ocid[\w.:-]+/) == nil ? nil : $0
    }
  }

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let context: DiscoveryContext = try await tls.apply(options, to: context, report: report)
    var filter = try MachineFilter(options, addressType: addressType, tagKey: tagKey, tagValue: tagValue)
    // Only the keys of defined tags contain a dot.
    filter.tags = filter.tags.map { ($0.key.contains(".") ? $0.key.lowercased() : $0.key, $0.values) }
    let client = try await OCIClient(options, in: context)
    var network = OCINetwork(client)

    try await client.list(
      of: OCIInstance.self, at: "instances",
      query: [("compartmentId", client.compartment), ("lifecycleState", "RUNNING")]
    ) { instances throws(DiscoveryError) in
      let matching = instances.elements.filter { filter.accepts(tags: $0.tags) && $0.isRunning }
      let interfaces = try await network.interfaces(of: matching.map(\.id), for: filter.addressType)
      var seedPage = SeedPage(instances, origin: client.origin) { instance in
        guard filter.accepts(tags: instance.tags) else { return .skipped(SkipReason.withoutTag) }
        guard instance.isRunning else { return .skipped(SkipReason.notRunning) }
        let interfaces = interfaces[instance.id] ?? []
        // DNS does not know the display name, so an empty host name prevents its use.
        return filter.result(
          name: instance.displayName, hostName: interfaces.first?.hostName ?? "",
          privateAddresses: interfaces.flatMap(\.privateAddresses),
          publicAddresses: interfaces.flatMap(\.publicAddresses))
      }
      if let warning = client.clockSkew.takeWarning() { seedPage.warnings.append(warning) }
      try await report(seedPage)
    }
    if let failure = network.failure { throw failure }
  }
}

/// An instance in the response to ListInstances.
struct OCIInstance: Decodable, Sendable {
  /// The value of a defined tag. The API allows any type, but only strings are compared.
  private struct DefinedTagValue: Decodable, Sendable {
    let text: String?

    init(from decoder: any Decoder) {
      text = try? String(from: decoder)
    }
  }

  let id: String
  let displayName: String?
  private let lifecycleState: String?
  private let freeformTags: [String: String]?
  private let definedTags: [String: [String: DefinedTagValue]]?

  var isRunning: Bool { lifecycleState == "RUNNING" }

  /// The values of all tags. The key of a defined tag begins with its namespace, and is in lower case, because Oracle
  /// Cloud ignores its letter case: `operations.costcenter`.
  var tags: [String: String] {
    var tags = freeformTags ?? [:]
    for (namespace, definedTags) in definedTags ?? [:] {
      for (key, value) in definedTags { tags["\(namespace).\(key)".lowercased()] = value.text }
    }
    return tags
  }
}
