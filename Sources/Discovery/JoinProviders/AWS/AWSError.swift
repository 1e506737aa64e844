import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// The error code and message in an AWS response.
struct AWSError: Sendable {
  /// The maximum wait before a retry. Longer values in the header `x-amz-retry-after` are reduced to it.
  private static let retryAfterLimit = Duration.seconds(5)

  /// For example `UnauthorizedOperation`.
  let code: String?
  let message: String?

  /// Reads the JSON of ECS, or the XML of EC2 and STS.
  init(_ response: ErrorResponse) {
    let codeInHeader = Self.code(ofType: response.header("x-amzn-ErrorType"))
    let body = response.document
    if case .object = body {
      code = Self.code(ofType: body.string("__type")) ?? codeInHeader
      message = Self.excerpt(body.string("message") ?? body.string("Message"))
    } else {
      let root = try? XMLElement(parsing: response.body, allowsIncomplete: true)
      let error = root?["Errors"]?["Error"] ?? root?["Error"]
      code = Self.excerpt(error?["Code"]?.text) ?? codeInHeader
      message = Self.excerpt(error?["Message"]?.text)
    }
  }

  /// Returns the code in an error type: `ClientException` for
  /// `com.amazonaws.ecs#ClientException:http://internal.amazon.com/`.
  private static func code(ofType type: String?) -> String? {
    let code = type?.split(separator: "#").last?.prefix { $0 != ":" }
    return excerpt(code.map { String($0) })
  }

  /// Returns the start of a text for use in messages; nil if the text is empty.
  private static func excerpt(_ text: String?) -> String? {
    let text = text.map { UntrustedText.excerpt($0).trimming(while: \.isWhitespace) } ?? ""
    return text.isEmpty ? nil : String(text)
  }

  /// Returns the meaning of the error and its remedy; nil if it has no code.
  func classification(
    of response: ErrorResponse, to request: AWSRequest, from identity: AWSIdentity, region: AWSRegion
  ) -> ErrorClassification? {
    guard let code else { return nil }
    let serviceMessage = message.map { "\(code): \($0)" } ?? code
    let milliseconds = response.header("x-amz-retry-after").flatMap { UInt32($0) }
    let retryAfter = milliseconds.map { min(.milliseconds($0), Self.retryAfterLimit) }
    return Self.table(response, request, identity, region).classification(
      of: response, codes: [code], serviceMessage: serviceMessage, retryAfter: retryAfter)
  }

  /// Returns the remedy if AWS names the kind of policy that refuses a request, and a permission for the user or role
  /// would not help.
  ///
  /// Messages: https://docs.aws.amazon.com/IAM/latest/UserGuide/troubleshoot_access-denied.html
  private static func policyRemedy(_ response: ErrorResponse) -> String? {
    // The excerpt of the message may end before these words.
    let text = String(decoding: response.body, as: UTF8.self)
    if let match = text.firstMatch(of: /with an explicit deny in an? ([A-Za-z -]{1,30}? (?:policy|boundary))/) {
      return "change the \(match.output.1) that denies it"
    }
    let limit = /because no ((?:service control|session|VPC endpoint) policy|permissions boundary) allows/
    return text.firstMatch(of: limit).map { "allow it in the \($0.output.1)" }
  }

  private static func table(
    _ response: ErrorResponse, _ request: AWSRequest, _ identity: AWSIdentity, _ region: AWSRegion
  ) -> ErrorTable {
    let clockRemedy = "set the clock of this machine, because AWS accepts a difference of at most five minutes"
    // The date of the response can rule out the clock.
    let isClockRight = response.clockSkew.map { abs($0) < 60 } ?? false
    let keyRemedy =
      identity.lacksSessionToken
      ? "add the session token: an access key ID that begins with ASIA is temporary, and needs one"
      : "check that the access key exists and has this secret access key, and that region \(region) is enabled"
    // EC2 also returns AuthFailure and RequestExpired for expired credentials.
    let expiryHint = identity.isTemporary ? "; a temporary access key may also have expired" : ""
    let expiredKeyRemedy = identity.isTemporary ? identity.expiryRemedy : ""
    let clockHint = isClockRight ? "" : ", and check the clock of this machine"
    return ErrorTable(
      service: "region \(region)", credentials: identity.credentialsDescription, action: request.action,
      rows: [
        .throttled([
          "Throttling", "ThrottlingException", "ThrottledException", "RequestThrottledException", "RequestThrottled",
          "TooManyRequestsException", "ProvisionedThroughputExceededException", "TransactionInProgressException",
          "RequestLimitExceeded", "BandwidthLimitExceeded", "LimitExceededException", "SlowDown",
          "PriorRequestNotComplete", "EC2ThrottledException",
        ]),
        .unavailable(
          [
            "RequestTimeout", "RequestTimeoutException", "InternalError", "InternalFailure", "ServiceUnavailable",
            "Unavailable", "ServerException", "IDPCommunicationError",
          ], statusPage: "the AWS health page"),
        .invalidCredentials(["ExpiredToken", "ExpiredTokenException"], remedy: identity.expiryRemedy),
        .invalidCredentials(["RequestExpired"], remedy: isClockRight ? expiredKeyRemedy : clockRemedy + expiryHint),
        .invalidCredentials(["RequestTimeTooSkewed"], remedy: clockRemedy),
        .invalidCredentials(
          ["SignatureDoesNotMatch", "InvalidSignatureException", "IncompleteSignature"],
          remedy: "check that the secret access key belongs to the access key ID\(clockHint)"),
        .invalidCredentials(["AuthFailure"], remedy: keyRemedy + expiryHint),
        .invalidCredentials(
          [
            "InvalidClientTokenId", "UnrecognizedClientException", "InvalidAccessKeyId", "MissingAuthenticationToken",
            "MissingAuthenticationTokenException",
          ], remedy: keyRemedy),
        .invalidCredentials(["InvalidIdentityToken", "IDPRejectedClaim"], remedy: request.permissionRemedy),
        .missingPermission(
          ["UnauthorizedOperation", "AccessDenied", "AccessDeniedException"],
          remedy: policyRemedy(response) ?? request.permissionRemedy),
        .custom(
          ["OptInRequired", "RegionDisabledException"], .denied,
          "the account cannot use region \(region)",
          remedy: "enable the region and its services for the account, or correct region="),
        .custom(["Blocked", "PendingVerification"], .denied, "the account cannot use region \(region)", remedy: ""),
        .invalid(["ClusterNotFoundException"], remedy: "check ecs_cluster, the region and the account"),
        .invalid(
          [
            "InvalidParameterValue", "InvalidParameterCombination", "InvalidParameter", "MissingParameter",
            "FilterLimitExceeded", "UnknownParameter", "InvalidFilter", "ValidationError", "InvalidParameterException",
            "ClientException", "MalformedPolicyDocument", "PackedPolicyTooLarge",
          ], remedy: "check \(request.settingsToCheck)"),
      ])
  }
}

extension AWSIdentity {
  fileprivate var credentialsDescription: String {
    switch self {
    case .accessKey(let credentials): "the access key from \(credentials.origin)"
    case .webIdentityToken(let file): "the token in \(file)"
    }
  }

  /// Whether this is a temporary access key.
  fileprivate var isTemporary: Bool {
    if case .accessKey(let credentials) = self { credentials.key.sessionToken != nil } else { false }
  }

  /// Whether the ID is that of a temporary access key, but its session token is missing.
  fileprivate var lacksSessionToken: Bool {
    if case .accessKey(let credentials) = self { credentials.key.id.hasPrefix("ASIA") && !isTemporary } else { false }
  }

  /// The remedy if the credentials have expired.
  fileprivate var expiryRemedy: String {
    switch self {
    case .accessKey: "renew the access key, or use a role, whose access key is renewed automatically"
    case .webIdentityToken(let file): "check that the token in \(file) is still being renewed"
    }
  }
}

extension DiscoveryError {
  /// The AWS error code in the response; nil if the response is missing or has no code.
  var awsCode: String? { response.flatMap { AWSError($0).code } }
}
