import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// A client for the metadata service of an EC2 instance (IMDS).
///
/// Settings: https://docs.aws.amazon.com/sdkref/latest/guide/feature-imds-credentials.html
struct EC2Metadata: Sendable {
  private static let ipv4URL: String = "http://169.254.169.254/"
  private static let ipv6URL: String = "http://[fd00:ec2::254]/"

  private let client: InstanceMetadataClient

  /// Creates a client; nil if AWS_EC2_METADATA_DISABLED is true.
  init?(_ profile: AWSProfile, in context: DiscoveryContext) throws(DiscoveryError) {
    // Each variable replaces a setting of the profile.
    var variables: [String: String] = context.environment.variables.filter { !$0.value.isEmpty }
    for key in ["ec2_metadata_service_endpoint", "ec2_metadata_service_endpoint_mode", "ec2_metadata_v1_disabled"] {
      let variable: String = "AWS_\(key.uppercased())"
      variables[variable] = variables[variable] ?? profile[key]
    }
    let environment = Environment(variables)
    if environment.isTrue("AWS_EC2_METADATA_DISABLED") { return nil }
    // Version 1 of the service works without a token.
    let v1DisabledVariable = "AWS_EC2_METADATA_V1_DISABLED"
    let url = try Self.chosenURL(environment)
    var service = InstanceMetadataClient.Service(
      name: "the metadata service of EC2", url: url ?? Self.ipv4URL, tokenHeader: "X-aws-ec2-metadata-token",
      tokenRequiredBy: environment.isTrue(v1DisabledVariable) ? v1DisabledVariable : nil,
      unreachableRemedy: "enable the metadata service if this is an EC2 instance",
      tokenTimeoutRemedy: "if this process runs in a container, set the metadata hop limit of the instance to 2")
    if url == nil { service.otherURL = Self.ipv6URL }
    client = InstanceMetadataClient(service, provider: AWS.declaration.name, in: context)
  }

  /// Returns the URL that the settings choose; nil if they leave it open.
  private static func chosenURL(_ environment: Environment) throws(DiscoveryError) -> String? {
    let endpointVariable = "AWS_EC2_METADATA_SERVICE_ENDPOINT"
    let url = try AWS.serviceURL(
      in: endpointVariable, of: environment, subject: "\(endpointVariable), or the same setting in the profile,",
      remedy: "correct it, for example to http://169.254.169.254")
    if let url { return url.base + "/" }
    let modeVariable = "AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE"
    switch environment[modeVariable]?.lowercased() {
    case nil: return nil
    case "ipv4": return ipv4URL
    case "ipv6": return ipv6URL
    default:
      throw AWS.error(
        .configuration, "\(modeVariable), or the same setting in the profile, is invalid",
        remedy: "set it to IPv4 or IPv6")
    }
  }

  /// Returns the region of the instance; nil if the service does not return a valid one.
  func region() async throws(DiscoveryError) -> AWSRegion? {
    struct IdentityDocument: Decodable {
      let region: String
    }
    guard let json = try await client.text(at: "latest/dynamic/instance-identity/document") else { return nil }
    let document = try CloudJSON.decode(
      IdentityDocument.self, from: Array(json.utf8), provider: AWS.declaration.name)
    return AWSRegion(document.region)
  }

  /// Returns the ID of the instance; nil if the service does not return it.
  func instanceID() async throws(DiscoveryError) -> String? {
    try await client.text(at: "latest/meta-data/instance-id")
  }

  /// Returns the value of a tag; nil if the instance does not have the tag, or does not allow access to its tags.
  func tag(_ key: String) async throws(DiscoveryError) -> String? {
    try await client.text(at: "latest/meta-data/tags/instance/\(key)")
  }

  /// Returns the credentials of the instance's role.
  func credentials() async throws(DiscoveryError) -> AccessKeyCredentials {
    if let credentials = try await client.roleCredentials(at: "latest/meta-data/iam/security-credentials/") {
      return credentials
    }
    throw AWS.error(.noCredentials, "the instance has no role", remedy: "attach an IAM role to the instance")
  }
}

/// The description of the ECS task in which this process runs.
///
/// API: https://docs.aws.amazon.com/AmazonECS/latest/developerguide/task-metadata-endpoint-v4.html
struct ECSTaskMetadata: JSONObject {
  /// Nil if the service does not return a valid region.
  let region: AWSRegion?

  init(_ fields: JSONFields) throws {
    // The ARN has the form arn:aws:ecs:REGION:ACCOUNT:task/CLUSTER/ID.
    let parts = try fields.requiredString("TaskARN").split(separator: ":", omittingEmptySubsequences: false)
    region = parts.count == 6 ? AWSRegion(String(parts[3])) : nil
  }

  /// Asks the metadata service of the task; nil if this process does not run in one.
  static func read(in context: DiscoveryContext) async throws(DiscoveryError) -> ECSTaskMetadata? {
    let url = try AWS.serviceURL(
      in: "ECS_CONTAINER_METADATA_URI_V4", of: context.environment, remedy: "keep the value that ECS sets, or unset it")
    guard let url else { return nil }
    let client = CloudClient(context, provider: AWS.declaration.name, retries: .metadata)
    return try await client.json(Self.self) { .metadata(url.originAndPath + "/task", in: context) }
  }
}

/// A client for the service that returns the credentials of an ECS task or of an EKS pod (Pod Identity).
///
/// Settings: https://docs.aws.amazon.com/sdkref/latest/guide/feature-container-credentials.html
struct ContainerCredentialsClient: Sendable {
  /// The variable that ECS sets.
  static let relativeURIVariable = "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"
  /// The variable that EKS sets.
  static let fullURIVariable = "AWS_CONTAINER_CREDENTIALS_FULL_URI"
  /// The hosts that may be used without TLS, in addition to loopback addresses. 169.254.170.2 belongs to ECS, and the
  /// other two addresses to EKS.
  private static let trustedHosts = ["localhost", "169.254.170.2", "169.254.170.23", "fd00:ec2::23"]
  private static let addOnRemedy = "check that the add-on eks-pod-identity-agent runs on this node, and see its log"

  private let url: URLParts
  /// Whether the service is that of EKS Pod Identity, which sets a full URL and a token file.
  private let isPodIdentity: Bool

  /// Creates a client for the URL in the environment; nil if neither variable is set.
  init?(_ environment: Environment) throws(DiscoveryError) {
    isPodIdentity =
      environment[Self.relativeURIVariable] == nil && environment["AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"] != nil
    if let path = environment[Self.relativeURIVariable] {
      guard path.hasPrefix("/"), let url = URLParts("http://169.254.170.2" + path) else {
        throw AWS.error(
          .configuration, "\(Self.relativeURIVariable) is not a valid path that begins with '/'",
          remedy: "keep the value that ECS sets, or unset it")
      }
      self.url = url
    } else if let text = environment[Self.fullURIVariable] {
      guard let url = URLParts(text) else {
        throw AWS.error(
          .configuration, "\(Self.fullURIVariable) is not an http or https URL",
          remedy: "keep the value that EKS sets, or unset it")
      }
      guard url.scheme == "https" || Self.trustedHosts.contains(url.host) || IPAddress(url.host)?.isLoopback == true
      else {
        throw AWS.error(
          .configuration,
          "cannot use \(url.origin) from \(Self.fullURIVariable): credentials would be sent unencrypted",
          remedy: "use an https URL, or a loopback address such as 127.0.0.1")
      }
      self.url = url
    } else {
      return nil
    }
  }

  /// Returns the credentials of the container's role.
  func credentials(in aws: AWSContext) async throws(DiscoveryError) -> AccessKeyCredentials {
    try await aws.cachedCredentials(from: "container") { () throws(DiscoveryError) in
      let client = CloudClient(aws.context, provider: AWS.declaration.name, retries: .metadata)
      let json = try await client.text { () throws(DiscoveryError) in
        var request = CloudRequest.metadata(
          url.origin + url.target, headers: [("Accept", "application/json")], in: aws.context)
        request.bypassesProxy = url.scheme == "http"
        guard let token = try Self.token(in: aws.context) else { return request }
        return try request.authorized(by: .token(token, in: "Authorization"), provider: AWS.declaration.name)
      } classify: {
        isPodIdentity ? Self.classify(podIdentity: $0) : nil
      } remedy: {
        isPodIdentity && [.refused, .timedOut].contains($0.code) ? Self.addOnRemedy : nil
      }
      return try AccessKeyCredentials(
        json: Array(json.utf8), returnedBy: "the service at \(url.shown)", origin: "the container's role",
        provider: AWS.declaration.name)
    }
  }

  /// Explains an error of Pod Identity. The add-on passes on those of EKS as `[REQUEST]: (CODE): MESSAGE`.
  private static func classify(podIdentity response: ErrorResponse) -> ErrorClassification {
    var classification = ErrorClassification(statusOf: response)
    classification.remedy =
      switch response.excerpt?.firstMatch(of: /\((\w+)Exception\)/)?.1 {
      case "AccessDenied":
        "check that the role's trust policy allows sts:AssumeRole and sts:TagSession for pods.eks.amazonaws.com, "
          + "and that the node's role allows eks-auth:AssumeRoleForPodIdentity"
      case "ResourceNotFound": "create a Pod Identity association for the service account of this pod"
      default: "see the log of the add-on eks-pod-identity-agent on this node"
      }
    return classification
  }

  /// Returns the token that the service requires; nil if the environment sets none. A token file is read for each
  /// request, because EKS replaces its content regularly.
  private static func token(in context: DiscoveryContext) throws(DiscoveryError) -> Secret? {
    let variable = "AWS_CONTAINER_AUTHORIZATION_TOKEN"
    guard let path = context.environment["\(variable)_FILE"] else {
      let token = context.environment.credential(variable).map { Secret($0) }
      try AWS.checkHeaderValue(token, from: variable)
      return token
    }
    let file = try NamedFile(path, setting: "\(variable)_FILE", provider: AWS.declaration.name, in: context)
    let token = try file.text(limit: 64 << 10).trimming(while: \.isWhitespace)
    guard !token.isEmpty, !token.contains(where: \.isNewline) else {
      throw AWS.error(
        .configuration, "\(variable)_FILE: \(file.path.escapingControls) must contain the token on a single line",
        remedy: "check the program that writes the file")
    }
    let secret = Secret(String(token))
    try AWS.checkHeaderValue(secret, from: "\(variable)_FILE: \(file.path.escapingControls)")
    return secret
  }
}
