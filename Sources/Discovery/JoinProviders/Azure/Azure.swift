import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// Finds virtual machines in Microsoft Azure by tag or scale set.
///
/// API: https://learn.microsoft.com/en-us/rest/api/virtualnetwork/network-interfaces/list-all
enum Azure: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "azure", title: "Microsoft Azure", summary: "Finds virtual machines by tag or scale set.",
    options: [
      tagName.spec, tagValue.spec, tagOn.spec, resourceGroup.spec, scaleSet.spec, subscriptionID.spec, tenantID.spec,
      clientID.spec, clientSecret.spec, addressType.spec, environment.spec, authorityHost.spec, endpoint.spec,
      telemetry.spec,
    ] + MachineFilter.options + tls.specs,
    rules: [
      .requiredUnless("tag_name", anyOf: ["tag.", "vm_scale_set"]), .together(["tag_name", "tag_value"]),
      .distinct(valueOf: "tag_name", fromKeysWithPrefix: "tag."), .together(["resource_group", "vm_scale_set"]),
      .incompatible("vm_scale_set", with: ["tag_name", "tag.", "tag_on"]),
      .option("secret_access_key", needs: "tenant_id"), .option("secret_access_key", needs: "client_id"),
      TLSSettings.rule,
    ],
    example: "provider=azure tag_name=dkron tag_value=server subscription_id=00000000-0000-0000-0000-000000000000",
    rowNoun: "interface"
  ).whenEmpty { _ in
    .machines("check the spelling and case of the tag, and subscription_id")
      .ifSkipped(AzureSearch.withoutMachine, "attach the interfaces to machines, or tag those that the machines use")
      .ifSkipped(AzureSearch.ofStoppedMachine, "start the machines")
  }

  static let tagName = ProviderOption.text("tag_name", "The name of the tag. Letter case does not matter.").alias(
    "tag_key")
  static let tagValue = ProviderOption.text("tag_value", "The value of the tag. It may be empty (\"\").").allowingEmpty
  static let tagOn = ProviderOption<TaggedResource>.choice(
    "tag_on",
    "The resource that must have the tag: the network interface (nic), the virtual machine (vm), "
      + "or at least one of them (both).",
    default: .nic)
  static let resourceGroup = ProviderOption.text("resource_group", "The resource group of the scale set.")
  static let scaleSet = ProviderOption.text("vm_scale_set", "The name of a scale set.")
  static let subscriptionID = ProviderOption.credentialID("subscription_id", "The ID of the subscription.", limit: 36)
    .required.environment("ARM_SUBSCRIPTION_ID", "AZURE_SUBSCRIPTION_ID").narrowing
  // AZURE_TENANT_ID and AZURE_CLIENT_ID are not variables of these options, because they may belong to a workload
  // identity or managed identity instead. `AzureCredential` reads them. Without a secret, the ARM_ variables probably
  // belong to Terraform.
  static let tenantID = ProviderOption.credentialID(
    "tenant_id",
    "The ID or domain of the tenant. A managed identity needs none.",
    limit: 253
  ).environment("ARM_TENANT_ID", onlyWith: "secret_access_key")
  static let clientID = ProviderOption.credentialID(
    "client_id", "The client ID of the application or, without a secret, of the managed identity.", limit: 36
  )
  .environment("ARM_CLIENT_ID", onlyWith: "secret_access_key")
  static let clientSecret = ProviderOption.secret(
    "secret_access_key", "The value of a client secret of the application."
  )
  .alias(misspelledKey).environment("ARM_CLIENT_SECRET")
  static let addressType = ProviderOption<AddressType>.addressType
  static let environment = ProviderOption<AzureEnvironment>.choice(
    "environment", "The Azure cloud. Without this option, authority_host or a machine's own identity can select it.",
    default: .worldwide
  ).environment("ARM_ENVIRONMENT", "AZURE_ENVIRONMENT")
  static let authorityHost = ProviderOption(
    "authority_host", "The host of Microsoft Entra ID for sign-ins. Default: that of the cloud.", placeholder: "HOST",
    parse: { ServiceEndpoint($0.contains("://") ? $0 : "https://\($0)") }
  ).environment("AZURE_AUTHORITY_HOST").expecting("a host, or an https URL such as https://login.microsoftonline.us")
  static let endpoint = ProviderOption<ServiceEndpoint>.endpoint(
    "endpoint", "The base URL of the Azure Resource Manager. Default: that of the cloud.")
  static let telemetry = ProviderOption.text(
    "msft_telemetry_opt_in", "Has no effect, because no telemetry is sent. Entries for go-discover may contain it.")
  static let tls: TLSSettings = .init()

  /// The misspelling of `secret_access_key` in an example of Dkron's documentation. Users copy it, so it is valid.
  private static let misspelledKey = "secret_acccess_key"

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    var context: DiscoveryContext = try await tls.apply(options, to: context, report: report)
    let filter = try MachineFilter(options, addressType: addressType, tagKey: tagName, tagValue: tagValue)
    context.rowFilter = filter
    if options.keyInEntry(of: clientSecret) == misspelledKey {
      try await report(SeedPage(warnings: ["\(misspelledKey) is misspelled: write secret_access_key"]))
    }
    if options[telemetry].flatMap(GoBool.parse) == true {
      try await report(SeedPage(warnings: ["\(telemetry.spec.key) has no effect: no telemetry is sent; leave it out"]))
    }
    let client = try await AzureClient(options, in: context)
    var search = try AzureSearch(options, filter: filter, client: client)
    try await search.run(report: report)
  }
}

/// The resource that must have the tag. With `both`, a tag on either of them is enough.
enum TaggedResource: String, Sendable, CaseIterable {
  case nic, vm, both
}
