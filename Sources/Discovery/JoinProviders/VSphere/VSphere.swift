import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// Finds VMware vSphere virtual machines by their tag.
enum VSphere: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "vsphere", title: "VMware vSphere", summary: "Finds running virtual machines in a vCenter by their tag.",
    options: [
      tagName.spec, categoryName.spec, host.spec, user.spec, password.spec, addressType.spec,
    ] + tls.specs,
    rules: [TLSSettings.rule],
    example: "provider=vsphere category_name=dkron-role tag_name=dkron-server host=vcenter.example "
      + "user=dkron@vsphere.local password=@env:VSPHERE_PASSWORD",
    defaultTimeout: .seconds(600)
  ).whenEmpty { _ in
    .machines("assign the tag to the virtual machines themselves, and give the user the role Read-only on them")
      .ifSkipped(otherObject, "assign the tag to the virtual machines themselves")
      .ifSkipped(VSphereMachine.forbidden, "give the user the role Read-only on them")
      .ifSkipped(VSphereMachine.withoutNetwork, "check that VMware Tools runs in them, and that they have an adapter")
      .ifSkipped(VSphereMachine.onlyInGuest, "choose the network of the members with subnet=")
  }

  private static let otherObject: String = "not a virtual machine"

  static let tagName = ProviderOption.text("tag_name", "The name of the tag.").required
  static let categoryName = ProviderOption.text("category_name", "The name of the tag's category.").required
  static let host = ProviderOption(
    "host", "The host of the vCenter, with its port unless that is 443.", placeholder: "HOST", parse: endpoint
  ).required.environment("VSPHERE_SERVER").expecting("a host, host:port, or an https URL")
  static let user = ProviderOption.text("user", "The user with its domain, for example dkron@vsphere.local.").required
    .environment("VSPHERE_USER")
  static let password = ProviderOption.secret("password", "The password of the user.").required
    .environment("VSPHERE_PASSWORD")
  static let addressType = ProviderOption<AddressType>.addressType(
    default: "a private IPv4 address, or else a public one, or else an IPv6 address", name: "any")
  static let tls: TLSSettings = TLSSettings { tls in
    tls.insecure.spec.key = "insecure_ssl"
    tls.insecure = tls.insecure.alias("insecure").environment("VSPHERE_ALLOW_UNVERIFIED_SSL")
  }

  /// Returns the endpoint for a host, or for a URL such as `https://vcenter.example/sdk`; nil if it is invalid.
  private static func endpoint(_ text: String) -> ServiceEndpoint? {
    guard let parts = URLParts(text.contains("://") ? text : "https://\(text)"),
      ["", "sdk", "api", "rest", "ui"].contains(parts.path.trimming { $0 == "/" }), parts.query == nil,
      !text.contains("@"), !text.contains("#")
    else { return nil }
    return ServiceEndpoint(parts.origin)
  }

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let context: DiscoveryContext = try await tls.apply(options, to: context, report: report)
    // The API needs several requests for each tag, so there is no option `tag.`.
    let filter = try MachineFilter(options, addressType: addressType, hasTags: false)
    let center = try VCenter(options, in: context)
    let objects = try await TaggingSession.objects(
      withTag: try options.require(tagName), in: try options.require(categoryName), at: center)
    let machineIDs = objects.filter { $0.type == "VirtualMachine" }.map(\.id)

    // Hosts, folders and other objects can have the tag, too.
    let otherCount = objects.count - machineIDs.count
    if otherCount > 0 || machineIDs.isEmpty {
      var page = SeedPage(rowCount: otherCount, origin: center.origin)
      if otherCount > 0 { page.skip(otherObject, count: otherCount) }
      try await report(page)
    }
    if machineIDs.isEmpty { return }

    var unreadIDs = Set(machineIDs)
    try await PropertySession.readMachines(machineIDs, at: center) { machines throws(DiscoveryError) in
      var page = SeedPage(rowCount: machines.count, origin: center.origin)
      var seedsInDoubt: [Seed] = []
      for machine in machines {
        // Only machines with the tag were requested. Any other machine in the response is skipped.
        let isExpected = unreadIDs.remove(machine.id) != nil
        let result: RowResult = isExpected ? machine.result(for: filter) : .skipped(SkipReason.withoutTag)
        page.add(result)
        if case .seed(let seed) = result, machine.isInDoubt(seed.address, subnets: filter.subnets) {
          seedsInDoubt.append(seed)
        }
      }
      page.markPartial(
        ifSkipped: VSphereMachine.forbidden, VSphereMachine.unreadable, VSphereMachine.withoutNetwork,
        VSphereMachine.onlyInGuest)
      page.warnings = filter.warnings(forPublicAddressesIn: page, keeping: "any") + warnings(for: seedsInDoubt)
      try await report(page)
    }
    if !unreadIDs.isEmpty {
      var page = SeedPage()
      page.warnOfMissingMachines(
        "\(unreadIDs.count) of \(machineIDs.count) machines with the tag are not visible to user \(center.user); "
          + "give this user the role Read-only on them")
      try await report(page)
    }
  }

  /// Returns a warning if there are seeds whose addresses may be those of bridges for containers.
  private static func warnings(for seedsInDoubt: [Seed]) -> [String] {
    guard let seed = seedsInDoubt.first else { return [] }
    let others = seedsInDoubt.count > 1 ? " and \(seedsInDoubt.count - 1) more" : ""
    return [
      "the vCenter lists no virtual adapter for \(seed.address) of \(UntrustedText.excerpt(seed.name ?? ""))\(others), "
        + "so it may be a bridge for containers; set subnet= to the exact network of the members"
    ]
  }
}
