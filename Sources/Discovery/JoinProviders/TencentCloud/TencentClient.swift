import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// A client for the Cloud Virtual Machine (CVM) service of one region.
struct TencentClient: Sendable {
  /// The number of instances on a page, the maximum that the service allows.
  static let pageSize = 100
  /// The limits of the service for one request.
  private static let filterLimit = (filters: 10, values: 5)

  let clockSkew: ClockSkew
  private let region: String
  private let url: String
  private let http: CloudClient
  private let key: AccessKey
  /// The source of the access key, for messages.
  private let keyOrigin: String

  init(_ options: ResolvedOptions, in context: DiscoveryContext) throws(DiscoveryError) {
    region = try options.require(TencentCloud.region)
    // The finance regions have hosts of their own.
    let hasOwnHost: Bool = region.hasSuffix("-fsi") && options.origin(of: TencentCloud.endpoint) == .defaultValue
    url = hasOwnHost ? "https://cvm.\(region).tencentcloudapi.com/" : try options.require(TencentCloud.endpoint).base
    http = CloudClient(context, provider: TencentCloud.declaration.name)
    clockSkew = .of(TencentCloud.declaration.name, service: "Tencent Cloud", in: context)
    (key, keyOrigin) = try Self.accessKey(options, in: context.environment)
  }

  /// The origin of the results: `region ap-guangzhou, access key from the entry`.
  var origin: String { "region \(region), access key from \(keyOrigin)" }

  /// Returns the access key of the entry, or else that of the environment, and its source.
  private static func accessKey(
    _ options: ResolvedOptions, in environment: Environment
  ) throws(DiscoveryError) -> (AccessKey, origin: String) {
    let provider = TencentCloud.declaration.name
    let entryKey = try AccessKey(
      id: options[TencentCloud.accessKeyID], secret: options[TencentCloud.accessKeySecret], sessionToken: nil,
      names: ("access_key_id", "access_key_secret"), provider: provider)
    if let entryKey { return (entryKey, "\(options.origin(of: TencentCloud.accessKeySecret))") }

    let names = (id: "TENCENTCLOUD_SECRET_ID", secret: "TENCENTCLOUD_SECRET_KEY")
    let environmentKey = try AccessKey(
      id: environment.credential(names.id), secret: environment.credential(names.secret).map { Secret($0) },
      sessionToken: environment.credential("TENCENTCLOUD_TOKEN").map { Secret($0) }, names: names, provider: provider)
    if let environmentKey { return (environmentKey, "the environment") }
    throw TencentCloud.error(
      .noCredentials, "cannot find an access key",
      remedy: "add access_key_id= and access_key_secret= to the entry, or set \(names.id) and \(names.secret)")
  }

  // MARK: - Requests

  /// Returns a page of the running instances with these tags. If there are more tags or values than the service can
  /// filter by, the page also contains other instances.
  func instances(
    withTags tags: [(key: String, values: [String])], offset: Int
  ) async throws(DiscoveryError) -> TencentPage {
    let tagFilters = tags.filter { $0.values.count <= Self.filterLimit.values }.map { ("tag:\($0.key)", $0.values) }
    let filters = ([("instance-state", ["RUNNING"])] + tagFilters).prefix(Self.filterLimit.filters).map {
      name, values -> JSONValue in
      ["Name": .string(name), "Values": .strings(values)]
    }
    let query: JSONValue = [
      "Filters": .array(filters), "Limit": .literal("\(Self.pageSize)"), "Offset": .literal("\(offset)"),
    ]

    return try await retryingAfterRefusal { () throws(DiscoveryError) in
      try await describeInstances(query.bytes)
    } recover: { error in
      clockSkew.adjust(after: error)
    }
  }

  private func describeInstances(_ body: [UInt8]) async throws(DiscoveryError) -> TencentPage {
    let signer = TC3(key: key, service: "cvm", apiVersion: "2017-03-12")
    return try await http.perform { () throws(DiscoveryError) in
      let signed = signer.sign(
        url: url, action: "DescribeInstances", region: region, body: body,
        date: clockSkew.serviceDate(from: http.context.wallClock))
      let headers = [(name: "Accept", value: "application/json"), (name: "X-TC-Language", value: "en-US")]
      return CloudRequest(
        method: "POST", url: url, headers: signed.headers + headers, body: body, secrets: signed.secrets)
    } classify: {
      classify($0)
    } read: { response in
      let bytes = try await response.body.collect(limit: CloudClient.pageLimit)
      let page = try CloudJSON.decode(TencentPage.self, from: bytes, provider: TencentCloud.declaration.name)
      if page.instances != nil { return page }
      // The service reports most errors with the HTTP status 200, and without a list.
      let errorResponse = ErrorResponse(
        status: response.status, headers: response.headers, body: bytes, url: url,
        receivedAt: http.context.wallClock.now)
      if let classification = classify(errorResponse) {
        throw DiscoveryError(classification, for: errorResponse, in: TencentCloud.declaration.name)
      }
      return page
    }
  }

  // MARK: - Errors

  /// Classifies a response; returns nil if it does not contain an error of Tencent Cloud.
  func classify(_ response: ErrorResponse) -> ErrorClassification? {
    guard let body = response.document["Response"], let code = body.string("Error", "Code") else { return nil }
    let requestID = body.string("RequestId").map { "; request ID \(UntrustedText.excerpt($0))" } ?? ""
    let message = UntrustedText.excerpt(code: code, message: body.string("Error", "Message"), limit: 300)
    let errors = ErrorTable(
      service: "region \(region)", credentials: "the access key from \(keyOrigin)", action: "search for instances",
      rows: [
        .throttled(["RequestLimitExceeded"]),
        .unavailable(["InternalError"], statusPage: "the status page of Tencent Cloud"),
        .invalidCredentials(
          ["AuthFailure.SignatureExpire"], remedy: "set the clock of this machine; it is more than five minutes off"),
        .invalidCredentials(
          ["AuthFailure.TokenFailure"],
          remedy: "renew the temporary access key: its ID, its secret and TENCENTCLOUD_TOKEN belong together"),
        .missingPermission(
          ["AuthFailure.UnauthorizedOperation", "UnauthorizedOperation"],
          remedy: "allow cvm:DescribeInstances in a CAM policy of the access key's user"),
        .invalidCredentials(
          ["AuthFailure"], remedy: "check that the access key exists and is enabled, and that its secret is complete"),
        .custom(
          ["UnsupportedRegion", "InvalidRegion.NotFound"], .configuration, "region \(region) does not exist",
          remedy: "correct region=, for example to ap-guangzhou"),
        .invalid(
          ["InvalidParameter", "InvalidParameterValue", "InvalidFilter", "MissingParameter"],
          remedy: "check the tags in the entry"),
      ])
    return errors.classification(of: response, codes: [code], serviceMessage: message + requestID)
  }
}
