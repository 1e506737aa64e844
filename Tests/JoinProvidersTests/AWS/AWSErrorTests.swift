import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import Testing

@testable import JoinProviders

@Suite("AWS errors")
struct AWSErrorTests {
  /// The error format of a service.
  enum Format: String, Sendable, CaseIterable {
    case ec2, ecs, sts

    /// Returns the body of an error response.
    func body(_ code: String) -> String {
      switch self {
      case .ec2:
        "<Response><Errors><Error><Code>\(code)</Code><Message>service message</Message></Error></Errors></Response>"
      case .ecs: #"{"__type":"com.amazonaws.ecs.v2014#\#(code):http://internal/","Message":"service message"}"#
      case .sts:
        "<ErrorResponse xmlns='https://sts.amazonaws.com/doc/2011-06-15/'><Error><Type>Sender</Type>"
          + "<Code>\(code)</Code><Message>service message</Message></Error><RequestId>r</RequestId></ErrorResponse>"
      }
    }
  }

  private static func accessKey(id: String = "AK", sessionToken: String? = nil) -> AWSIdentity {
    let key = AccessKey(id: id, secret: Secret("s"), sessionToken: sessionToken.map { Secret($0) })
    return .accessKey(AccessKeyCredentials(key: key, origin: "profile ops"))
  }

  private func classify(
    _ response: ErrorResponse, from identity: AWSIdentity = accessKey()
  ) throws -> ErrorClassification? {
    let request = AWSRequest.form(
      [], action: "search for instances", permissionRemedy: "allow some:Action", settingsToCheck: "some_setting")
    return AWSError(response).classification(
      of: response, to: request, from: identity, region: try #require(AWSRegion("eu-west-1")))
  }

  static let examples = [
    ErrorExample(400, "RequestLimitExceeded", .throttled, "if this persists", isTransient: true),
    ErrorExample(400, "ThrottlingException", .throttled, "if this persists", isTransient: true),
    ErrorExample(
      400, "Throttling", headers: [("x-amz-retry-after", "1500")], .throttled, "if this persists", isTransient: true,
      retryAfter: .milliseconds(1500)),
    ErrorExample(400, "InternalError", .serverFault, "if this persists", isTransient: true),
    ErrorExample(400, "IDPCommunicationError", .serverFault, "if this persists", isTransient: true),
    ErrorExample(400, "ExpiredToken", .denied, "renew the access key"),
    ErrorExample(400, "ExpiredTokenException", .denied, "renew the access key"),
    ErrorExample(400, "RequestExpired", .denied, "set the clock"),
    ErrorExample(400, "SignatureDoesNotMatch", .denied, "check that the secret access key"),
    ErrorExample(400, "InvalidSignatureException", .denied, "check that the secret access key"),
    ErrorExample(400, "AuthFailure", .denied, "region eu-west-1 is enabled"),
    ErrorExample(400, "InvalidClientTokenId", .denied, "region eu-west-1 is enabled"),
    ErrorExample(400, "UnrecognizedClientException", .denied, "region eu-west-1 is enabled"),
    ErrorExample(400, "InvalidIdentityToken", .denied, "allow some:Action"),
    ErrorExample(400, "UnauthorizedOperation", .denied, "allow some:Action"),
    ErrorExample(400, "AccessDeniedException", .denied, "allow some:Action"),
    ErrorExample(400, "OptInRequired", .denied, "enable the region"),
    ErrorExample(400, "RegionDisabledException", .denied, "enable the region"),
    ErrorExample(400, "InvalidParameterValue", .configuration, "check some_setting"),
    ErrorExample(400, "ClusterNotFoundException", .configuration, "check ecs_cluster, the region and the account"),
    ErrorExample(400, "ValidationError", .configuration, "check some_setting"),
    ErrorExample(400, "SomethingNew", .badResponse, "check the options"),
    ErrorExample(403, "SomethingNew", .denied, "check the credentials"),
    ErrorExample(500, "SomethingNew", .serverFault, "if this persists", isTransient: true),
  ]

  @Test(
    "Each error code has a remedy, and the message quotes the service", arguments: examples, Format.allCases)
  func codes(example: ErrorExample, format: Format) throws {
    let errorCode = example.serviceCode
    try example.check(classify(example.response(format.body(errorCode))), says: "\(errorCode): service message")
  }

  @Test("An error message names the credentials")
  func credentials() throws {
    let forbidden = try #require(try classify(.test(403, Format.ec2.body("UnauthorizedOperation"))))
    #expect(
      forbidden.message.hasPrefix(
        "region eu-west-1 does not allow the access key from profile ops to search for instances ("))
    let expired = try #require(
      try classify(.test(400, Format.sts.body("ExpiredTokenException")), from: .webIdentityToken(file: "/var/token")))
    #expect(expired.message.hasPrefix("region eu-west-1 refused the token in /var/token"))
    #expect(expired.remedy == "check that the token in /var/token is still being renewed")
  }

  @Test(
    "If a temporary access key may have expired, the remedy says so",
    arguments: [
      ("AuthFailure", "t", true), ("RequestExpired", "t", true), ("RequestTimeTooSkewed", "t", false),
      ("InvalidClientTokenId", "t", false), ("AuthFailure", nil, false), ("RequestExpired", nil, false),
    ] as [(String, String?, Bool)])
  func expiredSession(code: String, sessionToken: String?, mayHaveExpired: Bool) throws {
    let classification = try #require(
      try classify(.test(400, Format.ec2.body(code)), from: Self.accessKey(sessionToken: sessionToken)))
    #expect(classification.remedy.contains("may also have expired") == mayHaveExpired, "\(classification.remedy)")
  }

  @Test(
    "The clock is a suspect only if the date of the response differs from it",
    arguments: ["RequestExpired", "SignatureDoesNotMatch"], [("10:00:03", false), ("10:20:00", true)])
  func clock(code: String, date: (time: String, isSuspect: Bool)) throws {
    let response = ErrorResponse.test(
      400, Format.ec2.body(code), headers: [("Date", "Mon, 23 Nov 2026 \(date.time) GMT")])
    let classification = try #require(try classify(response, from: Self.accessKey(sessionToken: "t")))
    #expect(classification.remedy.contains("clock") == date.isSuspect, "\(classification.remedy)")
  }

  @Test("A temporary access key without its session token is named", arguments: [nil, "t"])
  func missingSessionToken(token: String?) throws {
    let response = ErrorResponse.test(403, Format.sts.body("InvalidClientTokenId"))
    let classification = try #require(try classify(response, from: Self.accessKey(id: "ASIA1", sessionToken: token)))
    #expect(classification.remedy.hasPrefix("add the session token") == (token == nil))
  }

  @Test(
    "The remedy for a refusal follows the cause that AWS names",
    arguments: [
      ("UnauthorizedOperation", "because no identity-based policy allows the action", "allow some:Action"),
      (
        "UnauthorizedOperation", "with an explicit deny in a service control policy",
        "change the service control policy that denies it"
      ),
      ("AccessDenied", "because no permissions boundary allows the action", "allow it in the permissions boundary"),
      ("Blocked", "This account is currently blocked", ""), ("PendingVerification", "It is being validated", ""),
    ])
  func refusal(code: String, message: String, remedy: String) throws {
    let body = Format.ec2.body(code).replacing("service message", with: message)
    #expect(try classify(.test(403, body))?.remedy == remedy)
  }

  @Test(
    "The code and the message are found in all formats, even if the body is incomplete",
    arguments: [
      "<ErrorResponse><Errors><Error><Code>C</Code><Message>M</Message></Error></Errors></ErrorResponse>",
      "<?xml version='1.0'?>\n<Response><Errors><Error><Code>C</Code><Message> M\n</Message></Error>",
      #"{"__type":"C","message":"M"}"#, #" {"__type":"com.amazonaws.ecs#C","Message":" M "}"#,
    ])
  func formats(body: String) {
    let error = AWSError(.test(400, body))
    #expect(error.code == "C")
    #expect(error.message == "M")
  }

  @Test("A code in the header is used if the body has none", arguments: ["{}", "", "<html/>", "{\"message\":"])
  func header(body: String) {
    #expect(AWSError(.test(400, body, headers: [("X-Amzn-ErrorType", "C:http://internal/")])).code == "C")
  }

  @Test(
    "A response without an error code is not classified as an AWS error",
    arguments: ["", "<html>Bad Gateway</html>", "{\"message\":\"no\"}"])
  func withoutCode(body: String) throws {
    #expect(try classify(.test(502, body)) == nil)
  }
}
