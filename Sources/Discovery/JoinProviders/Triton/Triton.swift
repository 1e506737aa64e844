import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// Finds machines of an account in Triton, formerly Joyent, by tag.
///
/// API: https://github.com/TritonDataCenter/sdc-cloudapi/blob/master/docs/index.md
enum Triton: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "triton", title: "Joyent Triton", summary: "Finds running machines of an account by tag.",
    options: [
      account.spec, url.spec, keyID.spec, tagKey.spec, tagValue.spec, addressType.spec, user.spec, keyFile.spec,
      keyMaterial.spec,
    ] + MachineFilter.options + tls.specs,
    rules: [
      .option("tag_value", needs: "tag_key"), .distinct(valueOf: "tag_key", fromKeysWithPrefix: "tag."),
      TLSSettings.rule,
    ],
    example: "provider=triton account=example url=https://cloudapi.us-central-1.triton.zone "
      + "key_id=SHA256:ExiA/kCzfLSDlsIfB5h+g7Q3ym9F34KwQdv3jZWdxNI tag_key=dkron-role tag_value=server"
  ).whenEmpty { _ in
    .machines("the machines need a tag, not metadata; check its spelling and case, and the data center in url")
  }

  static let account = loginName("account", "The login name of the account.")
    .required.environment("TRITON_ACCOUNT", "SDC_ACCOUNT")
  static let url = ProviderOption<ServiceEndpoint>.endpoint("url", "The URL of the data center's CloudAPI.")
    .required.environment("TRITON_URL", "SDC_URL").narrowing
  static let keyID = ProviderOption(
    "key_id", "The fingerprint of an SSH key of the account, as ssh-keygen -l prints it.", parse: TritonKeyID.init
  ).required.environment("TRITON_KEY_ID", "SDC_KEY_ID")
    .expecting("a fingerprint such as SHA256:ExiA/k… or b4:fd:fa:…")
  static let tagKey = ProviderOption.text("tag_key", "The name of a tag that the machines have. Default: all machines.")
  static let tagValue = ProviderOption.text("tag_value", "The value of the tag. Default: any.")
  static let addressType = ProviderOption<AddressType>.addressType(
    default: "the primary address, if the machine also has a private one", name: "primary")
  static let user = loginName("user", "The login name of a sub-user, if the key belongs to one.")
    .environment("TRITON_USER", "SDC_USER")
  static let keyFile = ProviderOption.file(
    "key_file", "The file with the private key. Default: a key in the SSH agent, or in ~/.ssh."
  ).environment("TRITON_KEY_FILE", "SDC_KEY_FILE")
  static let keyMaterial = ProviderOption.secret("key_material", "The private key itself, as PEM.")
    .environment("TRITON_KEY_MATERIAL")
  static let tls: TLSSettings = TLSSettings {
    $0.insecure.spec.environment = [
      "TRITON_TLS_INSECURE", "SDC_TLS_INSECURE", "TRITON_SKIP_TLS_VERIFY", "SDC_SKIP_TLS_VERIFY",
    ]
  }

  /// Creates an option for a login name. The `Authorization` header contains it without encoding, so some characters
  /// are invalid.
  private static func loginName(_ key: String, _ summary: String) -> ProviderOption<String> {
    ProviderOption(key, summary) { text in
      text.utf8.allSatisfy { $0.isVisibleASCII && !"\"/\\?#%".utf8.contains($0) } ? text : nil
    }.expecting("a login name")
  }

  /// The number of machines on a page, the maximum that CloudAPI allows.
  private static let pageSize = 1000
  private static let onlyPublicReason: String = "without a private address"

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    var context: DiscoveryContext = try await tls.apply(options, to: context, report: report)
    let filter = try MachineFilter(options, addressType: addressType, tagKey: tagKey, tagValue: tagValue)
    context.rowFilter = filter
    let account = try options.require(account)
    let endpoint = try options.require(url)
    let agent = context.environment["SSH_AUTH_SOCK"].map { SSHAgentSocket(path: $0) }
    let (key, keyOrigin) = try await TritonKey.chain(options, agent: agent).resolve(in: context)
    let signer = TritonSigner(key: key, account: account, user: options[user])
    let client = CloudClient(context, provider: declaration.name)
    let clockSkew = ClockSkew.of(declaration.name, service: "the service", in: context)

    // CloudAPI can search for a tag only together with a single value. `seedPage` checks all tags.
    let tags: [(String, String?)] = filter.tags.filter { $0.values.count == 1 }.map { ("tag.\($0.key)", $0.values[0]) }
    var count: Int = 0
    try await PaginationGuard.forEachPage(provider: declaration.name) { offset throws(DiscoveryError) in
      let url = endpoint.url(
        "\(PercentEncoding.encode(account))/machines",
        query: [("state", "running")] + tags + [("limit", "\(pageSize)"), ("offset", offset ?? "0")])
      let response = try await retryingAfterRefusal { () throws(DiscoveryError) in
        try await client.page(LossyArray<TritonMachine>.self) { () throws(DiscoveryError) in
          // The version ~8 is any version 8 of CloudAPI.
          let headers = [(name: "Accept", value: "application/json"), (name: "Accept-Version", value: "~8")]
          return try await signer.sign(
            CloudRequest(url: url, headers: headers), at: clockSkew.serviceDate(from: context.wallClock))
        } classify: {
          classify($0, signer: signer.name, isSubUser: signer.user != nil)
        }
      } recover: { error in
        clockSkew.adjust(after: error)
      }

      let machines = response.content
      var page = seedPage(of: machines, filter, origin: "\(signer.name), key from \(keyOrigin)")
      if let warning = clockSkew.takeWarning() { page.warnings.append(warning) }
      try await report(page)
      // CloudAPI has no total: `x-resource-count` is the length of this page.
      count += machines.countIncludingInvalid
      let limit = response.header("x-query-limit").flatMap { Int($0) } ?? pageSize
      return machines.countIncludingInvalid >= max(limit, 1) ? "\(count)" : nil
    }
  }

  /// Returns the addresses of the machines that match the filter, and a warning if it requires no tag.
  private static func seedPage(
    of machines: LossyArray<TritonMachine>, _ filter: MachineFilter, origin: String
  ) -> SeedPage {
    var page = SeedPage(machines, origin: origin) { machine in
      guard filter.accepts(tags: machine.tags?.values) else { return .skipped(SkipReason.withoutTag) }
      guard machine.state == "running" else { return .skipped(SkipReason.notRunning) }
      let addresses: [IPAddress] = machine.addresses
      if filter.usesDefaultAddress, !addresses.isEmpty, !addresses.contains(where: \.isPrivate) {
        return .skipped(onlyPublicReason)
      }
      return filter.result(name: machine.name, addresses: addresses)
    }
    page.warnings += filter.warnings(forPublicAddressesIn: page, keeping: "primary")
    if page.skipped[onlyPublicReason] != nil {
      page.warnOfMissingMachines("machines without a private address are skipped; to use them, add addr_type=primary")
    }
    if filter.tags.isEmpty {
      page.warnings.append("without tag_key or tag.NAME, every running machine of the account counts as a peer")
    }
    return page
  }

  /// Classifies an error response; nil if it is not from CloudAPI. `signer` is the name of the account or user.
  static func classify(_ response: ErrorResponse, signer: String, isSubUser: Bool = false) -> ErrorClassification? {
    let body = response.document
    let code = body.string("code")
    // CloudAPI uses the status 420 for too many requests. Such a response may have no body.
    guard code != nil || response.status == 420 else { return nil }
    let accountRemedy = "check account: it is the login name, not the email address"
    // An SSH agent always uses SHA-384 for a key on the curve P-384.
    let signatureRemedy =
      body.string("message")?.lowercased().contains("sha384") == true
      ? "an SSH agent cannot sign for this service with a P-384 key: set key_file= to its file, or use another key"
      : "check that key_id is a key of \(signer), and that account and url belong together" + response.clockRemedy
    let errors = ErrorTable(
      service: "the service", credentials: signer, action: "list machines",
      rows: [
        .throttled(["RequestThrottled", "420"]),
        .invalidCredentials(
          ["InvalidCredentials", "InvalidSignature", "InvalidHeader", "401"], remedy: signatureRemedy),
        .missingPermission(
          ["NotAuthorized", "403"],
          remedy: isSubUser
            ? "give \(signer) a default role whose policy allows listmachines, and tag /my/machines with that role"
            : "ask the operator of the service whether the account is enabled"),
        .custom(
          ["AccountDoesNotExist"], .configuration, "the account does not exist", remedy: accountRemedy),
        .custom(
          ["ResourceNotFound"], .configuration, "\(response.url) does not exist",
          remedy: "\(accountRemedy); if it is right, check url"),
        .custom(
          ["InvalidVersion", "449"], .configuration, "the service does not support version 8 of CloudAPI",
          remedy: "ask its operator for an update"),
        .invalid(["InvalidArgument"], remedy: "check tag_key, tag_value and tag.NAME"),
      ])
    let serviceMessage = code.map { UntrustedText.excerpt(code: $0, message: body.string("message")) }
    return errors.classification(
      of: [code, "\(response.status)"].compactMap(\.self), serviceMessage: serviceMessage ?? "\(response.status)")
      ?? ErrorClassification(statusOf: response, serviceMessage: serviceMessage)
  }
}
