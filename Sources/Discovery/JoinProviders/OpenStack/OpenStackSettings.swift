import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// The settings of a lookup, from the entry, the `OS_` variables and `clouds.yaml`.
struct OpenStackSettings: Sendable {
  /// The URL of Keystone without a final slash.
  let authURL: String
  let credentials: KeystoneCredentials
  /// The source of the credentials, for results and messages.
  let origin: String
  /// The project to search; nil if no setting names one.
  let project: KeystoneReference?
  let region: String?
  /// The kind of endpoint: `public`, `internal` or `admin`.
  let interface: String
  /// Whether neither an option nor the file sets `interface`.
  let hasDefaultInterface: Bool
  /// The URL of Nova without a final slash; nil to use the catalog.
  let computeEndpoint: String?
  /// The TLS settings in `clouds.yaml`.
  let tls: TLSOptions
  /// Warnings about insecure settings.
  let warnings: [String]

  init(_ options: ResolvedOptions, in context: DiscoveryContext) throws(DiscoveryError) {
    let sources = try OpenStackSources(options, in: context)
    authURL = try sources.authURL()

    let domain = try sources.reference(OpenStack.domainID, OpenStack.domainName)
    let defaultDomain = KeystoneReference.id(try sources.text(OpenStack.defaultDomain) ?? "default")
    let userDomain = try sources.reference(OpenStack.userDomainID, OpenStack.userDomainName) ?? domain ?? defaultDomain
    let projectDomain =
      try sources.reference(OpenStack.projectDomainID, OpenStack.projectDomainName) ?? domain ?? userDomain
    (credentials, origin) = try sources.credentials(userDomain: userDomain)
    project = try sources.reference(OpenStack.projectID, OpenStack.projectName, domain: projectDomain)

    region = options[OpenStack.region] ?? sources.cloud?.region
    // Older configurations contain publicURL instead of public.
    let givenInterface: String? = try sources.text(OpenStack.interface)
    hasDefaultInterface = givenInterface == nil
    interface = (givenInterface ?? "public").replacing("URL", with: "")
    guard ["public", "internal", "admin"].contains(interface) else {
      throw OpenStack.error(
        .configuration, "interface must be public, internal or admin", remedy: "correct interface or OS_INTERFACE")
    }
    computeEndpoint = try sources.url(OpenStack.computeEndpoint)

    tls = try sources.tls(in: context)
    var warnings: [String] = []
    if tls.isInsecure, options[OpenStack.tls.roots] == nil {
      warnings.append("clouds.yaml: the certificate of the service is not checked; use cacert instead")
    }
    if authURL.lowercased().hasPrefix("http://") {
      warnings.append("auth_url uses http, so the credentials are sent unencrypted; use https")
    }
    self.warnings = warnings
  }
}

/// The sources of settings. The entry takes precedence over the environment, and the environment over
/// `clouds.yaml`.
private struct OpenStackSources {
  private enum Source: CaseIterable {
    case entry, environment, cloudsFile
  }

  /// The cloud in `clouds.yaml`; nil unless the entry or the environment names one.
  let cloud: OpenStackCloud?
  /// The values of the entry, and those of the environment for options that the entry omits.
  private let options: ResolvedOptions
  private let environment: Environment

  init(_ options: ResolvedOptions, in context: DiscoveryContext) throws(DiscoveryError) {
    self.options = options
    environment = context.environment
    cloud = try options[OpenStack.cloud].map { (name) throws(DiscoveryError) in
      try OpenStackCloud(name, region: options[OpenStack.region], in: context)
    }
  }

  /// Returns the value of an option from the first source that contains it.
  func text(_ option: ProviderOption<String>) throws(DiscoveryError) -> String? {
    if let value = options[option] { return value }
    return try cloud?.text(option.spec)
  }

  /// Returns a URL without a slash at its end.
  func url(_ option: ProviderOption<String>) throws(DiscoveryError) -> String? {
    guard let text = try text(option) else { return nil }
    guard let url = URLParts(text) else {
      // The values in `options` are valid, so this one is from `clouds.yaml`.
      throw OpenStack.error(
        .configuration, "\(option.spec.key) in clouds.yaml is not an http or https URL", remedy: "correct it there")
    }
    return url.base
  }

  /// Returns the user, project, domain or application credential that two options identify by ID or name, from the
  /// first source that contains one of them. `domain` is the domain of a user or project.
  func reference(
    _ id: ProviderOption<String>, _ name: ProviderOption<String>, domain: KeystoneReference? = nil
  ) throws(DiscoveryError) -> KeystoneReference? {
    let isOnlyNameInEntry = options.origin(of: name).isFromEntry && !options.origin(of: id).isFromEntry
    if !isOnlyNameInEntry, let id = options[id] { return .id(id) }
    if let name = options[name] { return .name(name, domain: domain) }
    if let id = try cloud?.text(id.spec) { return .id(id) }
    return try cloud?.text(name.spec).map { .name($0, domain: domain) }
  }

  func authURL() throws(DiscoveryError) -> String {
    if let url = try url(OpenStack.authURL) { return url }
    guard let cloud else {
      throw OpenStack.error(
        .configuration, "auth_url is missing",
        remedy: "add auth_url=, set OS_AUTH_URL, or add cloud= to use clouds.yaml")
    }
    let forRegion = cloud.region.map { " for region \(UntrustedText.excerpt($0, limit: 60))" } ?? ""
    throw OpenStack.error(
      .configuration, "\(cloud.shownPath): the cloud has no auth_url\(forRegion)",
      remedy: "add it there" + (cloud.region == nil ? "" : ", or choose another region with region= or OS_REGION_NAME"))
  }

  /// Returns the TLS settings in `clouds.yaml` that no option replaces.
  func tls(in context: DiscoveryContext) throws(DiscoveryError) -> TLSOptions {
    func pem(_ option: ProviderOption<String>) throws(DiscoveryError) -> String? {
      guard options[option] == nil, let path = try cloud?.text(option.spec) else { return nil }
      return try NamedFile(path, setting: option.spec.key, provider: OpenStack.declaration.name, in: context).text()
    }
    let insecure = try cloud?.flag("insecure")
    let verify = try cloud?.flag("verify")
    let settings: TLSSettings = OpenStack.tls
    let hasOption: Bool = options.origin(of: settings.insecure) != .defaultValue
    var tls = TLSOptions()
    tls.isInsecure = !hasOption && insecure ?? (verify == false)
    if !tls.isInsecure, options[settings.insecure] != true { tls.rootsPEM = try pem(settings.roots) }
    tls.certificatePEM = try pem(settings.certificate)
    tls.privateKeyPEM = try pem(settings.key)
    return tls
  }

  // MARK: - Credentials

  /// Returns the credentials from the first source with a secret, and their origin.
  ///
  /// If a source has several secrets, an application credential takes precedence over a password, and a password over a
  /// token. `OS_AUTH_TYPE`, or `auth_type` in `clouds.yaml`, selects one of them, for example `v3password`.
  func credentials(
    userDomain: KeystoneReference
  ) throws(DiscoveryError) -> (credentials: KeystoneCredentials, origin: String) {
    let user = try reference(OpenStack.userID, OpenStack.userName, domain: userDomain)
    for source in Source.allCases {
      let authType = try authType(in: source)
      let isAllowed = { (type: String) in authType?.contains(type) ?? true }
      if isAllowed("applicationcredential"),
        let (secret, origin) = try secret(OpenStack.applicationCredentialSecret, in: source)
      {
        return (try applicationCredential(secret: secret, user: user), origin)
      }
      if isAllowed("password"), let (password, origin) = try secret(OpenStack.password, in: source) {
        guard let user else {
          throw OpenStack.error(
            .configuration, "password is given without a user", remedy: "add username= or set OS_USERNAME")
        }
        return (.password(password, user: user), origin)
      }
      if isAllowed("token"), let (token, origin) = try secret(OpenStack.token, in: source) {
        return (.token(token), origin)
      }
    }
    let environmentType = try authType(in: .environment)
    let fileType = try authType(in: .cloudsFile)
    if let type = environmentType ?? fileType {
      throw OpenStack.error(
        .noCredentials, "no credentials for auth_type '\(UntrustedText.excerpt(type, limit: 60))' were found",
        remedy: "add them, or remove \(environmentType == nil ? "auth_type from clouds.yaml" : "OS_AUTH_TYPE")")
    }
    throw OpenStack.error(
      .noCredentials,
      "no credentials were found: the entry, the OS_ variables and clouds.yaml contain no password, token or "
        + "application_credential_secret",
      remedy: "add username= and password=, or application_credential_id= and application_credential_secret=")
  }

  private func applicationCredential(
    secret: Secret, user: KeystoneReference?
  ) throws(DiscoveryError) -> KeystoneCredentials {
    switch (try reference(OpenStack.applicationCredentialID, OpenStack.applicationCredentialName), user) {
    case (.id(let id)?, _): return .applicationCredential(id: id, secret: secret)
    case (.name(let name, domain: _)?, let user?):
      return .namedApplicationCredential(name: name, user: user, secret: secret)
    default:
      throw OpenStack.error(
        .configuration, "application_credential_secret requires the ID of the credential, or its name and user",
        remedy: "add application_credential_id=, or application_credential_name= with username=")
    }
  }

  /// Returns the secret for an option; nil if this source does not have it.
  private func secret(
    _ option: ProviderOption<Secret>, in source: Source
  ) throws(DiscoveryError) -> (secret: Secret, origin: String)? {
    if source == .cloudsFile {
      guard let cloud, let text = try cloud.text(option.spec) else { return nil }
      return (Secret(text), cloud.shownPath)
    }
    let origin = options.origin(of: option)
    guard let value = options[option], origin.isFromEntry == (source == .entry) else { return nil }
    return (value, "\(origin)")
  }

  private func authType(in source: Source) throws(DiscoveryError) -> String? {
    switch source {
    case .entry: nil
    case .environment: environment["OS_AUTH_TYPE"]?.lowercased()
    case .cloudsFile: try cloud?.text("auth_type")?.lowercased()
    }
  }
}
