import CloudHTTP
import JoinDiscovery
import JoinPrimitives

/// Finds the hosts in a list on a web server.
enum HTTPList: DiscoveryProvider {
  static let declaration = ProviderDeclaration(
    name: "http", title: "Web server", summary: "Finds the hosts in a list that a web server returns.",
    options: [url.spec, HostList.path.spec, token.spec, user.spec, password.spec] + tls.specs,
    rules: [.together(["user", "password"]), .incompatible("token", with: ["user"]), TLSSettings.rule],
    example: "provider=http url=https://inventory.example/members.json", rowNoun: "host"
  ).whenEmpty { _ in .members("check that the response lists the hosts of the members") }

  static let url = ProviderOption<URLParts>(
    "url", "The URL of the list.", placeholder: "URL", expecting: "an http or https URL without a user"
  ) { text in
    guard let url = URLParts(withAnyTarget: text) else { return nil }
    // A path can have an `@`, but so can a token with a slash before the host. Its start must not reach a name server.
    let isHost: Bool = url.host.contains { $0 == "." || $0 == ":" } || url.host == "localhost"
    return !text.contains("@") || isHost && !text.contains(/^\w+:\/\/[^\/?#]*@/) ? url : nil
  }.required
  static let token = ProviderOption.secret("token", "A bearer token for the web server.")
  static let user = ProviderOption.text("user", "The user name for the web server.")
  static let password = ProviderOption.secret("password", "The password of the user.")
  static let tls: TLSSettings = .init()

  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) {
    let context: DiscoveryContext = try await tls.apply(options, to: context, report: report)
    let url = try options.require(url)
    let authorization = authorization(options)
    if authorization != nil, url.scheme != "https", !ServiceEndpoint.isThisMachine(url.host) {
      throw options.error("the URL would send the credentials without encryption", remedy: "use an https URL")
    }
    let (bytes, gap, isEndedByClose) = try await CloudClient(context, provider: declaration.name).perform {
      () throws(DiscoveryError) in
      // The path and the query may contain a token, which the server may repeat.
      try CloudRequest(
        url: url.origin + url.target, headers: [("Accept", "application/json, text/plain")],
        secrets: [url.path == "/" ? "" : url.path, url.query ?? ""].map { Secret($0) }
      ).authorized(by: authorization, provider: declaration.name)
    } classify: {
      classify($0, options)
    } read: { response in
      (try await response.body.collect(limit: CloudClient.pageLimit), Self.gap(in: response), response.isEndedByClose)
    }
    if let gap { try await report(.partial(because: gap, warns: true)) }
    let list = HostList(bytes: bytes, source: url.shown, provider: declaration.name, mayBeCutOff: isEndedByClose)
    try await list.report(options, to: report)
  }

  /// Returns what in its head shows that a response is only a part of the list; nil if nothing does.
  private static func gap(in response: HTTPResponse) -> String? {
    let links = response.headers.filter { $0.name.lowercased() == "link" }.map { $0.value.lowercased() }
    if links.contains(where: { $0.contains(/rel\s*=\s*("[^"]*|'?)\bnext/) }) { return HostList.nextPageWarning }
    return response.status == 200 ? nil : "the status is \(response.status), and only 200 stands for a whole list"
  }

  private static func authorization(_ options: ResolvedOptions) -> Authorization? {
    switch (options[token], options[user], options[password]) {
    case (let token?, _, _): .bearer(token)
    case (_, let user?, let password?): .basic(user: user, password: password)
    default: nil
    }
  }

  /// Explains an error response with the names of the options.
  private static func classify(_ response: ErrorResponse, _ options: ResolvedOptions) -> ErrorClassification {
    var classification = ErrorClassification(
      statusOf: response, credentialsRemedy: credentialsRemedy(options, isForbidden: response.status == 403))
    switch response.status {
    case 300..<400:
      classification.remedy = "write the URL that it redirects to in url=; if that is a login page, give credentials"
    case 404, 410: classification.remedy = "correct url=, or publish the list there"
    case 500..<600: classification.remedy = ErrorClassification.retryRemedy("see the log of the web server")
    default: break
    }
    return classification
  }

  /// Returns the remedy for a refusal, which names only the credentials that were sent. Some servers also answer wrong
  /// or missing ones with the status 403.
  private static func credentialsRemedy(_ options: ResolvedOptions, isForbidden: Bool) -> String {
    if options[token] != nil {
      let name = "the token from \(options.origin(of: token))"
      return isForbidden ? "check that \(name) may read the list, and is valid" : "correct or renew \(name)"
    }
    if options[user] != nil {
      let check = "check user, and the password from \(options.origin(of: password))"
      return isForbidden ? "let the user read the list, or \(check)" : check
    }
    let addition = "add token=, or user= and password="
    let remedy = isForbidden ? "let the web server show the list to this machine, or \(addition)" : addition
    return options[url]?.query == nil ? remedy : "\(remedy); if the query of url= has a key, check that"
  }
}
