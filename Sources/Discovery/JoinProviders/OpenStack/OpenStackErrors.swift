import CloudHTTP
import JoinDiscovery

extension ErrorClassification {
  /// Explains an error response from Keystone. `project` is the one that the request has asked for.
  init(keystone response: ErrorResponse, _ settings: OpenStackSettings, project: KeystoneReference?) {
    self.init(openStack: response)
    let reason = response.openStackMessage ?? response.excerpt ?? "no explanation"
    // `retryingAfterRefusal` must not repeat the call: it would send the same credentials from the settings.
    refusesCredentials = false
    switch response.status {
    // Keystone sends a receipt if the first factor was right.
    case 401 where response.header("Openstack-Auth-Receipt") != nil:
      message = "Keystone requires a second factor for the credentials from \(settings.origin)"
      remedy = "use an account without multi-factor authentication"
    // Keystone also returns 404 for an expired token or an unknown application credential.
    case 401,
      404 where settings.credentials.areMentioned(in: response.openStackMessage):
      code = .denied
      let project = response.status == 401 ? project : nil
      let scope = project.map { " for the project \($0.shownName)" } ?? ""
      message = "Keystone does not accept the credentials from \(settings.origin)\(scope) (\(reason))"
      remedy = settings.credentials.remedy(forRefusal: reason, hasProject: project != nil)
    case 400:
      code = .configuration
      message = "Keystone rejected the request for a token as invalid (\(reason))"
      remedy = "check the user, the project and the options for their domains"
    case 404:
      message = "\(response.url) does not exist (\(reason))"
      remedy = "check auth_url: it is the URL of Keystone, usually with port 5000 or the path /identity"
    default: break
    }
  }

  /// Explains an error response from Nova.
  init(nova response: ErrorResponse, _ settings: OpenStackSettings) {
    self.init(openStack: response)
    let reason = response.openStackMessage ?? response.excerpt ?? "no explanation"
    switch response.status {
    case 401:
      message = "\(response.url) does not accept the token from Keystone (\(reason))"
      remedy =
        settings.computeEndpoint == nil
        ? "ask the operator of the cloud, whose catalog names this endpoint"
        : "check that compute_endpoint and auth_url belong to the same cloud; if they do, ask its operator"
    case 403:
      message = "Nova does not allow the credentials from \(settings.origin) to list servers (\(reason))"
      remedy = "give the user the role reader or member in the project"
    case 404:
      message = "\(response.url) does not exist (\(reason))"
      remedy = settings.computeEndpoint == nil ? "" : "check compute_endpoint"
    default: break
    }
  }

  private init(openStack response: ErrorResponse) {
    self.init(statusOf: response, serviceMessage: response.openStackMessage)
    // Nova reports too many requests with status 413, and some gateways with 498.
    if [413, 498].contains(response.status) {
      code = .throttled
      remedy = Self.throttlingRemedy
      isTransient = true
    }
  }
}

extension ErrorResponse {
  /// The message in a body such as `{"itemNotFound": {"code": 404, "message": "…"}}`. The outer key varies.
  fileprivate var openStackMessage: String? {
    let errors = document.fields
    guard errors.count == 1 else { return nil }
    return errors[0].value.string("message").map { UntrustedText.excerpt($0, limit: 300) }
  }
}

extension KeystoneReference {
  /// The ID or the name, for messages.
  fileprivate var shownName: String {
    switch self {
    case .id(let text), .name(let text, domain: _): "'\(UntrustedText.excerpt(text, limit: 64))'"
    }
  }
}

extension KeystoneCredentials {
  /// Returns whether an error message from Keystone is about this kind of credentials.
  fileprivate func areMentioned(in message: String?) -> Bool {
    let message = message?.lowercased() ?? ""
    return switch self {
    case .password: false
    case .token: message.contains("token")
    case .applicationCredential, .namedApplicationCredential: message.contains("application credential")
    }
  }

  /// Returns the remedy for a refusal. Unless Keystone runs with `insecure_debug`, its `reason` is the same for wrong
  /// credentials, an unknown project and a missing role. Current versions also hide a locked or disabled account.
  fileprivate func remedy(forRefusal reason: String, hasProject: Bool) -> String {
    if reason.contains("has no access to project") { return "give the user a role in the project, for example reader" }
    if reason.contains("password is expired") { return "change the password of the user" }
    if reason.contains(/account is (locked|disabled)/) { return "ask the operator of the cloud to restore the account" }
    guard hasProject else { return remedy }
    return "\(remedy); otherwise, check that the project exists in its domain and that the user has a role in it"
  }

  private var remedy: String {
    switch self {
    case .password:
      "check username, password and the domain of the user, and that the account is not locked or disabled"
    case .token: "renew the token, which may have expired, or use a password or an application credential instead"
    case .applicationCredential, .namedApplicationCredential:
      "check that the application credential exists and has not expired, and that this is its secret"
    }
  }
}
