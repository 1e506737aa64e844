import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// A client for the Elastic Compute Service (ECS) of one region.
struct AliyunClient {
  /// The finance and government regions that have no host of their own, as in the SDK.
  private static let sharedHosts: [String: String] = [
    "cn-shanghai-finance-1": "ecs-cn-hangzhou", "cn-shenzhen-finance-1": "ecs-cn-hangzhou",
    "cn-hangzhou-finance": "ecs",
    "cn-north-2-gov-1": "ecs", "cn-beijing-gov-1": "ecs",
  ]

  let clockSkew: ClockSkew
  private let region: String
  private let endpoint: ServiceEndpoint?
  /// The hosts for entries without an endpoint. An instance without a path to the internet reaches only `ecs-vpc`.
  private let hosts: AlternativeHosts
  private let http: CloudClient
  private var credentials: AliyunCredentials

  init(_ options: ResolvedOptions, in context: DiscoveryContext) async throws(DiscoveryError) {
    region = try options.require(Aliyun.region)
    endpoint = options[Aliyun.endpoint]
    hosts = .of(Self.sharedHosts[region] ?? "ecs.\(region)", or: "ecs-vpc.\(region)", in: context)
    http = CloudClient(context, provider: Aliyun.declaration.name)
    clockSkew = .of(Aliyun.declaration.name, service: "Alibaba Cloud", in: context)
    credentials = try await AliyunCredentials(options, in: context)
  }

  /// The origin of the results: `region cn-hangzhou, credentials from the entry`.
  var origin: String { "region \(region), credentials from \(credentials.origin)" }

  /// Returns a page of the running instances with these tags. `token` is the `nextToken` of the previous page.
  ///
  /// The service can filter by only one value of each tag. If a tag has several, the page also contains instances with
  /// other values.
  mutating func instances(
    withTags tags: [(key: String, values: [String])], after token: String?
  ) async throws(DiscoveryError) -> AliyunPage {
    // Without the additional attribute, the response has no IPv6 addresses.
    var query = [("RegionId", region), ("Status", "Running"), ("AdditionalAttributes.1", "NETWORK_PRIMARY_ENI_IP")]
    for (index, tag) in tags.filter({ $0.values.count == 1 }).enumerated() {
      query += [("Tag.\(index + 1).Key", tag.key), ("Tag.\(index + 1).Value", tag.values[0])]
    }
    query.append(("MaxResults", "100"))
    if let token { query.append(("NextToken", token)) }
    let encodedQuery = PercentEncoding.query(query)

    return try await retryingAfterRefusal { () throws(DiscoveryError) in
      if let endpoint { return try await describeInstances("\(endpoint.base)?\(encodedQuery)") }
      return try await hosts.trying { host throws(DiscoveryError) in
        try await describeInstances("https://\(host).aliyuncs.com/?\(encodedQuery)")
      }
    } recover: { error throws(DiscoveryError) in
      if clockSkew.adjust(after: error) { return true }
      return try await credentials.renew()
    }
  }

  private func describeInstances(_ url: String) async throws(DiscoveryError) -> AliyunPage {
    let signer = ACS3(key: credentials.key, apiVersion: "2014-05-26")
    return try await http.json(AliyunPage.self) { () throws(DiscoveryError) in
      let signed = signer.sign(
        method: "POST", url: url, action: "DescribeInstances",
        date: clockSkew.serviceDate(from: http.context.wallClock),
        nonce: try Aliyun.nonce())
      return CloudRequest(
        method: "POST", url: url, headers: signed.headers + [("Accept", "application/json")], secrets: signed.secrets)
    } classify: {
      Self.classify($0, region: region, origin: credentials.origin)
    } remedy: { error in
      guard error.isMissingName, endpoint == nil else { return nil }
      return "check that the region \(region) exists; if it does, use name servers that know public names"
    }
  }
}

// MARK: - Errors

extension AliyunClient {
  /// Returns the meaning of an error response and its remedy; nil if the response is not from Alibaba Cloud. `origin`
  /// is the source of the access key.
  static func classify(_ response: ErrorResponse, region: String, origin: String) -> ErrorClassification? {
    let body = response.document
    guard let code = body.string("Code") else { return nil }
    let requestID = body.string("RequestId").map { "; request ID \(UntrustedText.excerpt($0))" } ?? ""
    let serviceMessage = UntrustedText.excerpt(code: code, message: body.string("Message"), limit: 300) + requestID
    let table = ErrorTable(
      service: "region \(region)", credentials: "the access key from \(origin)", action: "search for instances",
      rows: [
        .throttled(["Throttling", "ServiceUnavailableThrottling", "FlowControl"]),
        // `SignatureNonceUsed` is in this row because a retry has a new nonce.
        .unavailable(
          [
            "ServiceUnavailable", "InternalError", "ServiceTimeout", "RequestTimeout", "SignatureNonceUsed",
            "UnknownError",
          ], statusPage: "the status page of Alibaba Cloud"),
        .invalidCredentials(
          ["InvalidSecurityToken", "MissingSecurityToken", "SecurityTokenExpired"],
          remedy: "renew the temporary access key, or use the role of the instance, whose access key is renewed "
            + "automatically"),
        .invalidCredentials(
          ["InvalidTimeStamp"], remedy: "set the clock of this machine, which is more than fifteen minutes off"),
        .invalidCredentials(
          ["SignatureDoesNotMatch", "IncompleteSignature", "InvalidSignature", "InvalidAccessKeySecret"],
          remedy: "check the secret of the access key, which does not belong to its ID"),
        .invalidCredentials(
          [
            "InvalidAccessKeyId.NotFound", "InvalidAccessKeyId.Inactive", "Forbidden.AccessKeyDisabled",
            "Forbidden.AccessKey", "MissingAccessKeyId", "InvalidAccessKey",
          ], remedy: "check that the access key exists and is active"),
        .missingPermission(
          ["InvalidAccessKeyId.AccessPolicyDenied"],
          remedy: "allow this machine's address or VPC in the network policy of the access key or its account"),
        .missingPermission(
          ["Forbidden.RAM", "Forbidden.SubUser", "Forbidden.Unauthorized", "NoPermission", "UnauthorizedOperation"],
          remedy: "allow ecs:DescribeInstances in a RAM policy of the access key's user or role"),
        .missingPermission(
          ["Forbidden.RiskControl", "RealNameAuthenticationError"],
          remedy: "check the state of the account in the console, or ask Alibaba Cloud's support"),
        // These codes have many meanings, which depend on the part after the dot.
        .invalidCredentials(["InvalidAccessKeyId"], remedy: "check the access key in the RAM console"),
        .missingPermission(["Forbidden"], remedy: "check the access key, its permissions and the state of its account"),
        .custom(
          ["InvalidRegionId", "InvalidRegion", "UnsupportedRegion"], .configuration, "region \(region) does not exist",
          remedy: "correct region=, for example to cn-hangzhou"),
        .invalid(
          ["MissingParameter", "InvalidParameter", "InvalidTagKey", "InvalidTagValue", "InvalidTag"],
          remedy: "check tag_key=, tag_value= and tag.NAME= in the entry"),
        .invalid(["InvalidNextToken"], remedy: ErrorClassification.retryRemedy("narrow the query")),
      ])
    return table.classification(of: response, codes: [code], serviceMessage: serviceMessage)
  }
}
