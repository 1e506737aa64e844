import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// The error in a response of a Google API or token endpoint.
enum GoogleError {
  /// Explains an error response; nil if it is not from Google.
  static func classify(_ response: ErrorResponse, by table: ErrorTable) -> ErrorClassification? {
    let body = response.document
    guard let error = body["error"] else { return nil }
    // Token endpoints return a code and a description (RFC 6749, section 5.2). APIs return an object.
    let items = (error["details"]?.elements ?? []) + (error["errors"]?.elements ?? [])
    // The most specific code is the first.
    let codes = (items.map { $0.string("reason") } + [error.string("status") ?? error.string()]).compactMap(\.self)
    let message = error.string("message") ?? body.string("error_description")
    let excerpt = UntrustedText.excerpt(code: codes.first, message: message)
    return excerpt.isEmpty ? nil : table.classification(of: response, codes: codes, serviceMessage: excerpt)
  }
}

extension ErrorTable {
  private static let throttlingRemedy = ErrorClassification.retryRemedy("raise the quota of read requests per minute")
  private static let rateLimitCodes = [
    "rateLimitExceeded", "userRateLimitExceeded", "concurrentLimitExceeded", "RATE_LIMIT_EXCEEDED",
    "RESOURCE_EXHAUSTED", "slow_down",
  ]
  private static let disabledAPICodes = ["accessNotConfigured", "SERVICE_DISABLED"]
  private static let forbiddenCodes = ["forbidden", "IAM_PERMISSION_DENIED", "PERMISSION_DENIED"]

  /// Explains the error codes of the Compute Engine API. `resource` is what the request lists: `instances` or `zones`.
  static func computeEngine(
    project: String, credentialsOrigin: String, isInstanceServiceAccount: Bool, resource: String
  ) -> ErrorTable {
    ErrorTable(
      service: "project \(project)", credentials: "the credentials from \(credentialsOrigin)",
      action: "list \(resource)",
      rows: [
        .throttled(rateLimitCodes, remedy: throttlingRemedy),
        // An exhausted quota rarely refills within seconds, so the request is not repeated.
        .throttled(["quotaExceeded"], remedy: throttlingRemedy, isTransient: false),
        .custom(
          disabledAPICodes, .denied, "the Compute Engine API is not enabled for project \(project)",
          remedy:
            "run gcloud services enable compute.googleapis.com --project \(project.shellWord), or correct project_name="
        ),
        .custom(
          ["billingNotEnabled", "BILLING_DISABLED"], .denied, "project \(project) has no billing account",
          remedy: "link a billing account to the project, or correct project_name="),
        .missingPermission(
          ["insufficientPermissions", "ACCESS_TOKEN_SCOPE_INSUFFICIENT"],
          remedy: isInstanceServiceAccount
            ? "stop the instance, run gcloud compute instances set-service-account NAME --scopes=cloud-platform, "
              + "and start it again; or add credentials_file=… to the entry"
            : "create the credentials again with the scope cloud-platform or compute.readonly"),
        .missingPermission(
          ["USER_PROJECT_DENIED"],
          remedy: "grant the permission serviceusage.services.use on the quota project to the account of the "
            + "credentials, or remove that project: GOOGLE_CLOUD_QUOTA_PROJECT sets it, or else quota_project_id "
            + "in the credentials file"),
        .missingPermission(
          forbiddenCodes,
          remedy: "grant the Compute Viewer role (roles/compute.viewer) or the permission compute.\(resource).list on "
            + "project \(project) to the account of the credentials, or correct project_name="),
        .custom(
          ["notFound", "NOT_FOUND", "CONSUMER_INVALID"], .configuration, "project \(project) was not found",
          remedy: "correct project_name=: it is the ID of the project, not its display name"),
        .invalidCredentials(
          ["authError", "required", "UNAUTHENTICATED", "ACCESS_TOKEN_EXPIRED"],
          remedy: "check that the account of the credentials still exists and is enabled"),
        .invalid(
          ["invalid", "badRequest", "invalidParameter", "INVALID_ARGUMENT"], remedy: "check the options of the entry"),
      ])
  }

  /// What a request for a token presents.
  enum GoogleGrant: Sendable {
    case key, login, subjectToken, impersonation
  }

  /// Explains the error codes of a token endpoint. `account` is the account that the token is for.
  static func tokenEndpoint(_ url: String, account: String, grant: GoogleGrant) -> ErrorTable {
    let invalidGrantCodes = ["invalid_grant", "invalid_rapt"]
    let clientCodes = ["invalid_client", "unauthorized_client"]
    let remedies: [(codes: [String], remedy: String)] =
      switch grant {
      case .key:
        [
          (
            invalidGrantCodes,
            "check that the account and its key still exist, and that the clock of this machine is correct"
          ), (clientCodes, "create the credentials file again"),
        ]
      case .login: [(invalidGrantCodes + clientCodes, "run gcloud auth application-default login again")]
      case .subjectToken:
        [
          (invalidGrantCodes, "check that the subject token is current, and has the provider's issuer and audience"),
          (["invalid_target"], "check audience in the credentials file, and that its pool and provider are enabled"),
          (["invalid_client"], "create the credentials file again"),
          (disabledAPICodes, "run gcloud services enable sts.googleapis.com"),
        ]
      case .impersonation:
        [
          (
            forbiddenCodes,
            "grant the Service Account Token Creator role on \(account) to the account that impersonates it"
          ), (disabledAPICodes, "run gcloud services enable iamcredentials.googleapis.com"),
          (["NOT_FOUND"], "check the account in service_account_impersonation_url in the credentials file"),
        ]
      }
    let otherCodes = [
      "access_denied", "invalid_target", "invalid_scope", "invalid_request", "INVALID_ARGUMENT", "NOT_FOUND",
      "UNAUTHENTICATED",
    ]
    let refusalCodes = invalidGrantCodes + clientCodes + forbiddenCodes + disabledAPICodes + otherCodes
    // The first row with a code applies, so the last one contains the refusals without a remedy.
    let refusals = (remedies + [(refusalCodes, "")]).map { codes, remedy in
      Row.custom(codes, .denied, "\(url) returned no token for \(account)", remedy: remedy)
    }
    return ErrorTable(
      service: url, credentials: account, action: "get a token",
      rows: [.throttled(rateLimitCodes, remedy: throttlingRemedy)] + refusals)
  }
}
