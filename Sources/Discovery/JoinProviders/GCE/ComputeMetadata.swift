import CloudHTTP
import FoundationEssentials
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// The metadata server of a Compute Engine instance. Outside of Compute Engine, errors have the code `unreachable`.
///
/// API: https://cloud.google.com/compute/docs/metadata/overview
struct ComputeMetadata: Sendable {
  private static let provider = GCE.declaration.name
  /// How long before its expiry a token is replaced. The server caches a token until 240 seconds before it expires, so
  /// an earlier request would return the same one.
  private static let tokenMargin = Duration.seconds(225)
  private static let headers: [(name: String, value: String)] = [("Metadata-Flavor", "Google")]

  /// Whether this machine should have a metadata server, because GCE_METADATA_HOST is set or the firmware is Google's.
  /// Otherwise, a probe comes before the first request.
  let isLikelyAvailable: Bool
  private let host: String
  /// The IPv4 and the IPv6 address of the server, if the firmware is Google's. An instance may have only one family.
  private let addresses: AlternativeHosts?
  private let context: DiscoveryContext
  let cachedToken: ExpiringValue<Secret?>

  init(in context: DiscoveryContext) {
    let variable = context.environment["GCE_METADATA_HOST"]
    host = variable ?? "169.254.169.254"
    isLikelyAvailable = variable != nil || ["Google", "Google Compute Engine"].contains(context.files.productName)
    addresses = isLikelyAvailable && variable == nil ? .of(host, or: "[fd20:ce::254]", in: context) : nil
    self.context = context
    cachedToken = GCE.cached("metadata.token.\(host)", in: context)
  }

  /// Returns an access token of the instance's service account, or nil if the instance has no service account.
  func token() async throws(DiscoveryError) -> Secret? {
    let now = context.wallClock.now
    return try await cachedToken.value(now: now, margin: Self.tokenMargin) { () throws(DiscoveryError) in
      guard let text = try await text(at: "instance/service-accounts/default/token") else { return (nil, now) }
      let token = try BearerToken(
        json: Array(text.utf8), from: "the metadata server", at: now, provider: Self.provider)
      return (token.secret, token.expires)
    }
  }

  func projectID() async throws(DiscoveryError) -> String {
    try await GCE.constant("metadata.project.\(host)", in: context) { () throws(DiscoveryError) in
      guard let id = try await text(at: "project/project-id"), !id.isEmpty else {
        throw GCE.error(
          .badResponse, "the metadata server returned no project ID", remedy: "add project_name=… to the entry")
      }
      return id
    }
  }

  /// Returns the domain of the APIs for the service account of the instance (https://google.aip.dev/auth/4120).
  func universeDomain() async throws(DiscoveryError) -> String {
    try await GCE.constant("metadata.universe.\(host)", in: context) { () throws(DiscoveryError) in
      let domain: Substring = try await text(at: "universe/universe-domain")?.trimming(while: \.isWhitespace) ?? ""
      // Some emulators answer every request with the token.
      let isDomain: Bool = !domain.isEmpty && !domain.hasPrefix("{")
      return isDomain ? String(domain) : GoogleCredentials.defaultUniverseDomain
    }
  }

  /// Returns the value at a path, or nil if the path does not exist (404).
  private func text(at path: String) async throws(DiscoveryError) -> String? {
    do throws(DiscoveryError) {
      if !isLikelyAvailable { try await probe() }
      guard let addresses else { return try await text(from: Self.base(host) + path) }
      return try await addresses.trying { host throws(DiscoveryError) in try await text(from: Self.base(host) + path) }
    } catch {
      let isFromGoogle = error.response.map(Self.isFromGoogle) ?? false
      // Emulators of the server do not know the path of the domain, which is read only after a token.
      if isFromGoogle || path.hasPrefix("universe/"), error.response?.status == 404 { return nil }
      if isFromGoogle || Task.isCancelled { throw error }
      throw GCE.error(
        .unreachable, "cannot use the metadata server of Compute Engine: \(error.message)", remedy: "")
    }
  }

  private func text(from url: String) async throws(DiscoveryError) -> String {
    try await CloudClient(context, provider: Self.provider, retries: .metadata).perform {
      .metadata(url, headers: Self.headers, in: context)
    } read: { response in
      // Other clouds have a metadata service at the same address.
      guard Self.isFromGoogle(response) else {
        throw HTTPTransportError(.malformed, "another service answered \(Secret.shownURL(url))")
      }
      return String(decoding: try await response.body.collect(limit: CloudClient.textLimit), as: UTF8.self)
    }
  }

  /// Throws if no server answers. A token can take long, so the request for one cannot show that quickly.
  private func probe() async throws(DiscoveryError) {
    let client = CloudClient(context, provider: Self.provider, retries: .none)
    try await GCE.constant("metadata.probe.\(host)", in: context) { () throws(DiscoveryError) in
      do throws(DiscoveryError) {
        _ = try await client.text { .metadataProbe(Self.base(host), headers: Self.headers) }
      } catch {
        if error.response == nil { throw error }
      }
    }
  }

  private static func base(_ host: String) -> String { "http://\(host)/computeMetadata/v1/" }

  private static func isFromGoogle(_ response: some HTTPMessage) -> Bool {
    response.header("Metadata-Flavor") == "Google"
  }
}
