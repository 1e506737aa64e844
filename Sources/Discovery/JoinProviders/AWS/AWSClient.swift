import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// A request to an AWS service.
struct AWSRequest: Sendable {
  /// The headers, except those that the signature adds.
  let headers: [(name: String, value: String)]
  let body: [UInt8]
  /// The secrets in the body, which error messages mask.
  var secrets: [Secret] = []
  /// The purpose of the request, for error messages: `search for instances`.
  let action: String
  /// The remedy if a permission is missing.
  let permissionRemedy: String
  /// The settings that the user should check if the service rejects the request as invalid.
  let settingsToCheck: String

  /// Creates a request with a form in its body, as EC2 and STS expect it.
  static func form(
    _ fields: [FormField], action: String, permissionRemedy: String, settingsToCheck: String
  ) -> AWSRequest {
    AWSRequest(
      headers: [("Content-Type", "application/x-www-form-urlencoded; charset=utf-8")], body: fields.encoded,
      secrets: fields.secrets, action: action, permissionRemedy: permissionRemedy, settingsToCheck: settingsToCheck)
  }

  /// Creates a request to EC2 for a list of instances.
  static func describeInstances(_ fields: [FormField], action: String, settingsToCheck: String) -> AWSRequest {
    form(
      [FormField("Action", "DescribeInstances"), FormField("Version", "2016-11-15")] + fields, action: action,
      permissionRemedy: "allow ec2:DescribeInstances in the IAM policy of the access key's user or role",
      settingsToCheck: settingsToCheck)
  }
}

/// The credentials that authenticate a request.
enum AWSIdentity: Sendable {
  /// An access key, which signs the request.
  case accessKey(AccessKeyCredentials)
  /// A web identity token, which is in the body of the request. The request is not signed. `file` is the path of the
  /// file that contains the token.
  case webIdentityToken(file: String)
}

/// A client for one AWS service.
struct AWSClient: Sendable {
  let aws: AWSContext
  private let service: String
  private let endpoint: AWSEndpoint

  /// Creates a client. `service` is the service's name in host names and signatures, for example `ec2`.
  /// `endpoint` is the endpoint in the entry, if any.
  init(_ service: String, endpoint: AWSEndpoint? = nil, in aws: AWSContext) throws(DiscoveryError) {
    self.aws = aws
    self.service = service
    self.endpoint = try AWSEndpoint(of: service, option: endpoint, in: aws)
  }

  /// Sends a request, and returns the value that `read` finds in the response.
  func send<Value: Sendable>(
    _ request: AWSRequest, as identity: AWSIdentity, read: (HTTPResponse) async throws -> Value
  ) async throws(DiscoveryError) -> Value {
    try await CloudClient(aws.context, provider: AWS.declaration.name).perform {
      httpRequest(for: request, as: identity)
    } classify: { response in
      AWSError(response).classification(of: response, to: request, from: identity, region: aws.region)
    } remedy: { error in
      remedy(for: error)
    } read: { response in
      try await read(response)
    }
  }

  /// Returns a remedy if the settings that form the name of the endpoint can explain an error.
  private func remedy(for error: HTTPTransportError) -> String? {
    if endpoint.isCustom { return nil }
    if error.isMissingName {
      let check = "check the region '\(aws.region)'"
      guard aws.region.isWellFormed else { return "\(check), which looks misspelled" }
      // Not every region has these variants.
      let variants = (aws.usesFIPS ? ["FIPS"] : []) + (aws.usesDualStack ? ["dual-stack"] : [])
      let variant = variants.isEmpty ? "" : ", that it has \(variants.joined(separator: " ")) endpoints"
      return "\(check)\(variant), and that the name servers resolve public names"
    }
    guard error.cause == .noRoute, !aws.usesDualStack else { return nil }
    return "check the routes of this machine; without IPv4, add use_dualstack=true"
  }

  private func httpRequest(for request: AWSRequest, as identity: AWSIdentity) -> CloudRequest {
    var httpRequest = CloudRequest(
      method: "POST", url: endpoint.url, headers: request.headers, body: request.body, secrets: request.secrets)
    if AWS.Service(rawValue: service) != nil { httpRequest.tls = aws.tls }
    if case .accessKey(let credentials) = identity {
      let signed = SigV4(key: credentials.key, region: aws.region.name, service: service).sign(
        method: httpRequest.method, url: httpRequest.url, headers: httpRequest.headers, body: httpRequest.body,
        date: aws.clockSkew.serviceDate(from: aws.context.wallClock))
      httpRequest.headers = signed.headers
      httpRequest.secrets += signed.secrets
    }
    return httpRequest
  }
}

/// A client for one AWS service that signs its requests. It renews its credentials when they expire or are refused.
struct AWSSession: Sendable {
  let client: AWSClient
  let credentials: AWSCredentialsProvider
}

extension AWSSession {
  /// Creates a session with the endpoint and the credentials of an entry.
  init(_ service: AWS.Service, _ options: ResolvedOptions, in aws: AWSContext) throws(DiscoveryError) {
    client = try AWSClient(service.rawValue, endpoint: options[AWS.endpoint], in: aws)
    credentials = AWSCredentialSources.credentialsProvider(options, in: aws)
  }

  /// The origin of the results: `region eu-west-1, credentials from profile ops`.
  var origin: String {
    get async throws(DiscoveryError) {
      let regions = client.aws.regions.map(\.name).joined(separator: ", ")
      return "region \(regions), credentials from \(try await credentials().origin)"
    }
  }

  /// Sends a request. If the service refuses it, repeats it once with the corrected time or with new credentials.
  func send<Value: Sendable>(
    _ request: AWSRequest, read: (HTTPResponse) async throws -> Value
  ) async throws(DiscoveryError) -> Value {
    var current = try await credentials()
    return try await retryingAfterRefusal { () throws(DiscoveryError) in
      try await client.send(request, as: .accessKey(current), read: read)
    } recover: { (error) throws(DiscoveryError) in
      if client.aws.clockSkew.adjust(after: error) { return true }
      let refusedKey = current.key
      client.aws.credentialCache.invalidate()
      current = try await credentials()
      return current.key != refusedKey
    }
  }

  /// Returns the warning about a wrong clock, unless an earlier call has returned it.
  func takeClockWarning() -> String? { client.aws.clockSkew.takeWarning() }
}
