import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// Finds instances of Google Compute Engine by network tag or label.
///
/// API: https://cloud.google.com/compute/docs/reference/rest/v1/instances/aggregatedList
enum GCE: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "gce", title: "Google Compute Engine", summary: "Finds running instances by their network tag or label.",
    options: [
      tagValue.spec, labelKey.spec, labelValue.spec, projectName.spec, zonePattern.spec, addressType.spec,
      credentialsFile.spec, endpoint.spec,
    ] + MachineFilter.options + tls.specs,
    rules: [
      .requiredUnless("tag_value", anyOf: ["label_key", "tag."]), .together(["label_key", "label_value"]),
      .distinct(valueOf: "label_key", fromKeysWithPrefix: "tag."), TLSSettings.rule,
    ],
    example: "provider=gce project_name=example-project tag_value=dkron-server", rowNoun: "instance"
  ).whenEmpty(emptyResult)

  // The formats of these options also ensure that a value cannot add quotes or operators to the filter of the request.
  static let tagValue = ProviderOption(
    "tag_value", "The network tag of the instances, or the value of the label in tag_key.",
    parse: { $0.wholeMatch(of: /[a-z](?:[a-z0-9-]{0,61}[a-z0-9])?/).map { String($0.output) } }
  ).expecting("a network tag: at most 63 lower-case letters, digits and inner hyphens, starting with a letter")
  static let labelKey = ProviderOption(
    "label_key",
    "The key of a label that the instances must have, alone or in addition to tag_value. For several "
      + "labels, use tag.KEY=VALUE.", parse: { isLabel($0) ? $0 : nil }
  ).expecting("the key of a label: at most 63 letters, digits, hyphens and underscores")
  static let labelValue = ProviderOption(
    "label_value", "The exact value of the label. It may be empty (\"\").", parse: { isLabel($0) ? $0 : nil }
  ).allowingEmpty.expecting("the value of a label: at most 63 letters, digits, hyphens and underscores")
  static let projectName = ProviderOption(
    "project_name",
    "The ID of the project. Default: the project of this instance, GOOGLE_CLOUD_PROJECT, or the project in "
      + "the credentials file.", parse: { isProjectID($0) ? $0 : nil }
  ).expecting("the ID of a project, such as example-project-1")
  static let zonePattern = ProviderOption(
    "zone_pattern", "A regular expression (RE2) that must match the whole name of a zone, such as us-(west|east).*",
    parse: { $0.utf8.allSatisfy { $0.isVisibleASCII && !"\"'".utf8.contains($0) } ? $0 : nil }
  ).expecting("a regular expression without spaces, quotes or non-ASCII characters")
  // In a network without IPv4, an instance has only IPv6 addresses.
  static let addressType = ProviderOption<AddressType>.addressType(
    default: "the private IPv4 address, or else the internal IPv6 address")
  // GOOGLE_APPLICATION_CREDENTIALS is not declared as a variable of this option. `GoogleCredentials` reads it as a
  // separate source, so that messages name the source that was used.
  static let credentialsFile = ProviderOption.file(
    "credentials_file",
    "A JSON file with credentials. Default: GOOGLE_APPLICATION_CREDENTIALS, gcloud's credentials file, or the service "
      + "account of this instance.")
  static let endpoint = ProviderOption<ServiceEndpoint>.endpoint(
    default: "https://compute.\(GoogleCredentials.defaultUniverseDomain)/"
  ).apiPath("compute/v1")
  static let tls: TLSSettings = .init(additionalRoots: "CLOUDSDK_CORE_CUSTOM_CA_CERTS_FILE")

  private static func emptyResult(_ options: ResolvedOptions) -> EmptyResult {
    let kind: String =
      options[tagValue] == nil
      ? "the entry means a label; for a network tag, write tag_value=TAG instead"
      : "tag_value means a network tag; for a label, write tag.NAME=VALUE instead"
    return .machines("\(kind); check the spelling and the project")
      .ifSkipped(GCEInstance.inOtherZone, "correct zone_pattern, or remove it")
  }

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let context: DiscoveryContext = try await tls.apply(options, to: context, report: report)
    let selection = try GCESelection(options)
    let metadata = ComputeMetadata(in: context)
    let (credentials, origin) = try await GoogleCredentials.chain(options[credentialsFile], metadata: metadata)
      .resolve(in: context)
    let (project, variable) = try await project(options[projectName], credentials, metadata, context.environment)
    let search = GCESearch(
      selection: selection, project: project, place: "project \(project)" + (variable.map { " from \($0)" } ?? ""),
      credentialsOrigin: origin, endpoint: try await baseURL(options, credentials, metadata, context.environment),
      tokens: GoogleTokens(credentials, metadata: metadata, in: context.forOtherHosts), context: context)
    try await search.run(report: report)
  }

  private static func baseURL(
    _ options: ResolvedOptions, _ credentials: GoogleCredentials, _ metadata: ComputeMetadata,
    _ environment: Environment
  ) async throws(DiscoveryError) -> ServiceEndpoint {
    // The option's default is the endpoint of Google's public cloud. Sovereign clouds have another universe domain.
    if options.isPresent(endpoint), let endpoint = options[endpoint] { return endpoint }
    let variable: String? = environment["GOOGLE_CLOUD_UNIVERSE_DOMAIN"]
    var domain: String = variable ?? credentials.universeDomain
    if variable == nil, credentials.isInstanceServiceAccount { domain = try await metadata.universeDomain() }
    if let endpoint = ServiceEndpoint("https://compute.\(domain)/") { return endpoint }
    throw error(
      .configuration, "the universe domain '\(UntrustedText.excerpt(domain, limit: 80))' is invalid",
      remedy: "correct GOOGLE_CLOUD_UNIVERSE_DOMAIN, or universe_domain in the credentials file")
  }

  // MARK: - Project

  /// Returns the project to search, and the variable that has chosen it, if one has.
  private static func project(
    _ option: String?, _ credentials: GoogleCredentials, _ metadata: ComputeMetadata, _ environment: Environment
  ) async throws(DiscoveryError) -> (id: String, variable: String?) {
    if let option { return (option, nil) }
    var metadataProblem = "this is not an instance of Compute Engine"
    if credentials.isInstanceServiceAccount || metadata.isLikelyAvailable {
      do {
        return (try validProjectID(try await metadata.projectID(), from: "the metadata server"), nil)
      } catch {
        // Without a metadata server, the environment or the credentials file may name the project.
        guard error.code == .unreachable, !credentials.isInstanceServiceAccount else { throw error }
        metadataProblem = error.message
      }
    }
    let variable: String = "GOOGLE_CLOUD_PROJECT"
    if let id = environment[variable] { return (try validProjectID(id, from: variable), variable) }
    if let id = credentials.projectID {
      return (try validProjectID(id, from: "project_id in the credentials file"), nil)
    }
    throw error(
      .configuration,
      "the project is unknown: \(metadataProblem), GOOGLE_CLOUD_PROJECT is not set, and the "
        + "credentials file contains no project", remedy: "add project_name=… to the entry")
  }

  private static func validProjectID(_ id: String, from source: String) throws(DiscoveryError) -> String {
    if isProjectID(id) { return id }
    throw error(
      .configuration, "'\(UntrustedText.excerpt(id, limit: 80))' from \(source) is not a valid project ID",
      remedy: "correct it, or add project_name=… to the entry")
  }

  // MARK: - Formats

  /// Whether the text is a valid project ID. Some old IDs begin with a domain: `example.com:project`.
  private static func isProjectID(_ text: String) -> Bool { text.wholeMatch(of: /[a-z0-9.:-]{1,100}/) != nil }

  /// Whether the text is a valid key or value of a label. It may contain letters of any script.
  private static func isLabel(_ text: String) -> Bool {
    text.unicodeScalars.count <= 63
      && text.unicodeScalars.allSatisfy {
        $0.properties.isAlphabetic || $0.properties.numericType != nil || "-_".unicodeScalars.contains($0)
      }
  }
}
