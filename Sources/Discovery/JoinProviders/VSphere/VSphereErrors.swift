import CloudHTTP
import JoinDiscovery
import JoinPrimitives

extension VCenter {
  static let hostRemedy = "check that host= is a vCenter of version 6.5 or later; a standalone ESXi host has no tags"
  /// The SOAP API is used only after the host has listed its tags, so it is a vCenter.
  static let soapRemedy = "check that any proxy in between passes on requests for /sdk, with their cookies"
  static let endedSessionRemedy = ErrorClassification.retryRemedy("check what ends the sessions of this user")
  fileprivate static let loginRemedy =
    "check the password and the user with its domain, as in dkron@vsphere.local, and that the account is neither "
    + "locked nor expired"

  static func tagPermissionRemedy(user: String) -> String {
    "give user \(user) read access to tags, with the role Read-only as a global permission, "
      + "and select 'Propagate to children'"
  }
}

extension ErrorClassification {
  /// Explains the error response to a login at the REST API.
  init(vSphereLogin response: ErrorResponse, user: String) {
    let reason = response.vSphereMessage
    self.init(statusOf: response, serviceMessage: reason)
    switch response.status {
    case 401:
      message =
        "\(response.url) does not accept user \(user) with this password (401)\(reason.map { ": \($0)" } ?? "")"
      remedy = VCenter.loginRemedy
    case 403:
      refusesCredentials = true
      remedy = "give user \(user) access to the vCenter, or unlock the account"
    case 404:
      code = .configuration
      remedy = VCenter.hostRemedy
    default: break
    }
  }

  /// Explains the error response to a request for tags at the REST API.
  init(vSphereTags response: ErrorResponse, user: String) {
    self.init(statusOf: response, serviceMessage: response.vSphereMessage)
    switch response.status {
    case 401: remedy = VCenter.endedSessionRemedy
    case 403: remedy = VCenter.tagPermissionRemedy(user: user)
    default: break
    }
  }

  /// Explains an error response from the SOAP API.
  init(vSphereSOAP response: ErrorResponse, user: String) {
    let fault = (try? XMLElement(parsing: response.body, allowsIncomplete: true))?["Body"]?["Fault"]
    let detail = fault?["detail"]?.children.first
    // The error type, such as InvalidLogin, is an attribute. If it is missing, the element's name, InvalidLoginFault,
    // contains the type.
    let type = detail.map { $0.type ?? $0.name.replacing(/Fault$/, with: "") }
    let message = fault?["faultstring"].map { UntrustedText.excerpt($0.text) }
    let reason = [type, message].compactMap(\.self).filter { !$0.isEmpty }.joined(separator: ": ")

    let table = ErrorTable(
      service: "the vCenter", credentials: "user \(user)", action: "read the machines",
      rows: [
        .invalidCredentials(["InvalidLogin"], remedy: VCenter.loginRemedy),
        .custom(["NotAuthenticated"], .denied, "the vCenter has ended the session", remedy: VCenter.endedSessionRemedy),
        .missingPermission(
          ["NoPermission"],
          remedy:
            "give user \(user) the role Read-only on the machines, or on their folder with 'Propagate to children'"),
        .custom(
          ["ManagedObjectNotFound"], .badResponse, "a machine was deleted during the lookup",
          remedy: ErrorClassification.retryRemedy("see the log of vCenter")),
        .custom(
          ["InvalidProperty", "InvalidArgument", "InvalidRequest"], .badResponse,
          "the vCenter rejected the request as invalid",
          remedy: "check that the vCenter has version 6.5 or later"),
      ])
    if let type, let classification = table.classification(of: [type], serviceMessage: reason) {
      self = classification
      return
    }
    self.init(statusOf: response, serviceMessage: reason.isEmpty ? nil : reason)
    if response.status == 404 {
      code = .configuration
      remedy = VCenter.soapRemedy
    }
  }
}

extension ErrorResponse {
  /// The type and message of a REST API error, for example `NOT_FOUND: The tag was not found`.
  fileprivate var vSphereMessage: String? {
    let body = document
    // The legacy API has the keys `type`, such as `com.vmware.vapi.std.errors.not_found`, and `value`.
    let type = body.string("error_type") ?? body.string("type")?.split(separator: ".").last?.uppercased()
    let messages = (body["messages"] ?? body["value"]?["messages"])?.elements ?? []
    let message = messages.compactMap { $0.string("default_message") }.first
    let text = UntrustedText.excerpt(code: type, message: message)
    return text.isEmpty ? nil : text
  }
}
