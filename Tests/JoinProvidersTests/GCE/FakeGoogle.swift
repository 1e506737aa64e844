import JoinDiscovery
import JoinTestKit

/// Responses of Google's services, and credentials files for them.
enum FakeGoogle {
  /// Returns a transport that responds to the requests of a lookup. By default, the project has one instance, and every
  /// token request succeeds. `intercept` can respond to any request first.
  static func transport(
    metadata: FakeGoogleMetadata = FakeGoogleMetadata(),
    api: @escaping @Sendable (CloudRequest) -> HTTPResponse = { _ in page(["10.0.0.1"]) },
    intercept: @escaping @Sendable (CloudRequest) -> HTTPResponse? = { _ in nil }
  ) -> ScriptedTransport {
    ScriptedTransport { request in
      if let response = intercept(request) { return response }
      if request.isForGoogleMetadata { return metadata.response(to: request) }
      if request.url.contains("/compute/v1/") { return api(request) }
      if request.url == impersonationURL {
        return .text(200, #"{"accessToken":"canary-impersonated","expireTime":"2026-11-23T11:00:00Z"}"#)
      }
      return tokenResponse()
    }
  }

  // MARK: - Responses

  /// Returns a page with running instances that have the tag `dkron-server`.
  static func page(_ addresses: [String], next: String? = nil) -> HTTPResponse {
    let instances = addresses.map(instance).joined(separator: ",")
    let token = next.map { #","nextPageToken":"\#($0)""# } ?? ""
    return .text(200, #"{"items":{"zones/us-east1-b":{"instances":[\#(instances)]}}\#(token)}"#)
  }

  static func instance(_ address: String) -> String {
    """
    {"name":"vm-\(address)","status":"RUNNING","tags":{"items":["dkron-server"]},"networkInterfaces":[{"networkIP":\
    "\(address)"}]}
    """
  }

  static func error(_ status: Int, _ reason: String, _ message: String = "message from Google") -> HTTPResponse {
    .text(status, errorBody(reason, message))
  }

  static func errorBody(_ reason: String, _ message: String, detail: String? = nil) -> String {
    let details = detail.map { #","details":[{"reason":"\#($0)"}]"# } ?? ""
    return #"{"error":{"message":"\#(message)","errors":[{"reason":"\#(reason)"}]\#(details)}}"#
  }

  /// Returns the response that contains an access token. Secrets in tests contain the word "canary", so that tests can
  /// search logs and errors for them.
  static func tokenResponse() -> HTTPResponse {
    .text(200, #"{"access_token":"canary-access-token","expires_in":3599,"token_type":"Bearer"}"#)
  }

  // MARK: - Credentials files

  /// Returns the file of a service account. `extraFields` is JSON that begins with a comma.
  static func serviceAccountFile(extraFields: String = "") throws -> String {
    let pem = try Fixture.text("gce/key.pem").replacing("\n", with: "\\n")
    return """
      {"type":"service_account","project_id":"key-project","private_key_id":"0123456789abcdef","private_key":"\(pem)",
      "client_email":"dk@key-project.iam.gserviceaccount.com","token_uri":"https://oauth2.googleapis.com/token"
      \(extraFields)}
      """
  }

  static let userFile = """
    {"type":"authorized_user","client_id":"id.apps","client_secret":"canary-client-secret",
    "refresh_token":"canary-refresh-token","quota_project_id":"payer"}
    """

  /// Returns the file of an external account. `source` is its `credential_source`.
  static func externalAccountFile(_ source: String, extraFields: String = "") -> String {
    """
    {"type":"external_account","audience":"//iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/p/providers/x",
    "subject_token_type":"urn:ietf:params:oauth:token-type:jwt","token_url":"https://sts.googleapis.com/v1/token",
    "credential_source":\(source)\(extraFields)}
    """
  }

  static func impersonationFile(source: String) -> String {
    """
    {"type":"impersonated_service_account","service_account_impersonation_url":"\(impersonationURL)",
    "delegates":["projects/-/serviceAccounts/mid@p.iam.gserviceaccount.com"],"source_credentials":\(source)}
    """
  }

  static let impersonationURL =
    "https://iamcredentials.googleapis.com/v1/projects/-/serviceAccounts/dk@p.iam.gserviceaccount.com:generateAccessToken"
}

/// The metadata server of an instance. If a value is nil, the server responds with 404.
struct FakeGoogleMetadata: Sendable {
  var token: String? = "canary-instance-token"
  var project: String? = "instance-project"
  var universeDomain: String?
  /// Whether responses have the header that identifies Google.
  var isGoogle = true

  func response(to request: CloudRequest) -> HTTPResponse {
    guard request.header("Metadata-Flavor") == "Google", request.bypassesProxy else { return .text(403) }
    let text: String? =
      if request.url.hasSuffix("/computeMetadata/v1/project/project-id") {
        project
      } else if request.url.hasSuffix("/computeMetadata/v1/universe/universe-domain") {
        universeDomain
      } else {
        token.map { #"{"access_token":"\#($0)","expires_in":3599,"token_type":"Bearer"}"# }
      }
    return .text(text == nil ? 404 : 200, headers: isGoogle ? [("Metadata-Flavor", "Google")] : [], text ?? "")
  }
}

extension CloudRequest {
  var isForGoogleMetadata: Bool { url.contains("/computeMetadata/") }
  var isForInstances: Bool { url.contains("/aggregated/instances?") }

  /// The parameters in the URL, still percent-encoded.
  var query: [String: String] {
    let text = url.split(separator: "?", maxSplits: 1).dropFirst().first ?? ""
    let pairs = text.split(separator: "&").map { $0.split(separator: "=", maxSplits: 1).map(String.init) }
    return Dictionary(pairs.map { ($0[0], $0.count > 1 ? $0[1] : "") }) { _, last in last }
  }
}
