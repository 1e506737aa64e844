import CloudHTTP
import FoundationEssentials
import JoinDiscovery
import JoinPrimitives
import LocalSystem

extension ExternalAccount {
  /// Returns the subject token from its source.
  func subjectToken(in context: DiscoveryContext) async throws(DiscoveryError) -> Secret {
    let text: String
    let location: String
    switch source {
    case .file(let path):
      location = path.escapingControls
      do {
        text = String(decoding: try context.files.readUTF8(path, limit: CloudClient.textLimit), as: UTF8.self)
      } catch {
        throw GCE.subjectTokenError("\(error)", remedy: error.remedy(or: GCE.subjectTokenRemedy))
      }
    case .url(let url, let headers):
      location = Secret.shownURL(url)
      let headers = headers.sorted { $0.key < $1.key }.map { (name: $0.key, value: $0.value) }
      for (name, value) in headers {
        try GCE.checkHeaderValue(Secret(value), from: "the header \(name.escapingControls) in the credentials file")
      }
      let client = CloudClient(context, provider: GCE.declaration.name)
      guard let body = try await client.text(at: url, headers: headers) else {
        throw GCE.subjectTokenError("\(location) answered 404")
      }
      text = body
    case .aws(let request): return try await request.sign(audience: audience, in: context)
    case .program(let program): return try await program.run(for: self, in: context)
    }

    let token: String? =
      if let subjectTokenField { (try? JSONValue(Array(text.utf8)))?.string(subjectTokenField) } else { text }
    guard let token = token?.trimming(while: \.isWhitespace), !token.isEmpty else {
      let field = subjectTokenField.map { " in the field '\(UntrustedText.excerpt($0, limit: 60))'" } ?? ""
      throw GCE.subjectTokenError(
        "\(location) contains no token\(field)",
        remedy: "check the program that provides it, or \(GCE.subjectTokenRemedy)")
    }
    return Secret(String(token))
  }
}

extension GCE {
  fileprivate static let subjectTokenRemedy = "correct credential_source in the credentials file"

  fileprivate static func subjectTokenError(
    _ cause: String, code: DiscoveryError.Code = .noCredentials,
    remedy: String = subjectTokenRemedy
  ) -> DiscoveryError {
    error(code, "cannot read the subject token of the external account: \(cause)", remedy: remedy)
  }
}

extension CloudClient {
  /// Returns the text at a URL, or nil if the URL does not exist (404). Headers may contain secrets.
  fileprivate func text(
    at url: String, method: String = "GET", headers: [(name: String, value: String)]
  ) async throws(DiscoveryError) -> String? {
    do {
      return try await text {
        CloudRequest(
          method: method, url: url, headers: headers, secrets: headers.map { Secret($0.value) },
          bypassesProxy: GoogleCredentialsFile.isLocal(url))
      }
    } catch {
      if error.response?.status == 404 { return nil }
      throw error
    }
  }
}

// MARK: - AWS

/// The subject token of a workload on AWS: a signed `GetCallerIdentity` request. Google sends it to AWS to check the
/// identity.
struct AWSSubjectToken: Sendable {
  /// The URL that returns the instance's availability zone.
  let zoneURL: String?
  /// The URL that returns the name of the instance's role. With `/` and that name appended, it returns the access key.
  let roleURL: String?
  /// The URL that returns a token of the metadata service (IMDSv2), which requests to `zoneURL` and `roleURL` need.
  let metadataTokenURL: String?
  /// The URL of the signed request, with `{region}` instead of the region.
  let verificationURL: String

  /// Returns the signed request as percent-encoded JSON.
  func sign(audience: String, in context: DiscoveryContext) async throws(DiscoveryError) -> Secret {
    let (region, key) = try await regionAndKey(in: context)
    guard let url = URLParts(verificationURL.replacing("{region}", with: region)) else {
      throw GCE.subjectTokenError(
        "'\(UntrustedText.excerpt(region, limit: 60))' is not an AWS region",
        remedy: "set AWS_REGION to a region such as eu-west-1")
    }
    let signed = SigV4(key: key, region: region, service: "sts").sign(
      method: "POST", url: url.origin + url.target, headers: [("x-goog-cloud-target-resource", audience)], body: [],
      date: context.wallClock.now)
    let headers = (signed.headers + [("host", url.authority)]).map { ($0.name.lowercased(), $0.value) }.sorted(by: <)
    let request: JSONValue = [
      "url": .string(url.origin + url.target), "method": "POST",
      "headers": .array(headers.map { ["key": .string($0), "value": .string($1)] }),
    ]
    return Secret(PercentEncoding.encode(request.compactText))
  }

  /// Reads the region and the access key from the environment, or else from the metadata service of the instance.
  private func regionAndKey(in context: DiscoveryContext) async throws(DiscoveryError) -> (String, AccessKey) {
    let environment = context.environment
    var region = environment.first(of: ["AWS_REGION", "AWS_DEFAULT_REGION"])
    var key: AccessKey?
    if let id = environment["AWS_ACCESS_KEY_ID"], let secret = environment["AWS_SECRET_ACCESS_KEY"] {
      let token = environment.credential("AWS_SESSION_TOKEN").map { Secret($0) }
      try GCE.checkHeaderValue(token, from: "AWS_SESSION_TOKEN")
      key = AccessKey(id: id, secret: Secret(secret), sessionToken: token)
    }
    if let region, let key { return (region, key) }

    let client = CloudClient(context, provider: GCE.declaration.name)
    var headers: [(name: String, value: String)] = []
    if let metadataTokenURL {
      let lifetime = (name: "X-aws-ec2-metadata-token-ttl-seconds", value: "300")
      let token = try await client.text(at: metadataTokenURL, method: "PUT", headers: [lifetime])
      headers = token.map { [("X-aws-ec2-metadata-token", $0)] } ?? []
    }
    if region == nil, let zoneURL, let zone = try await client.text(at: zoneURL, headers: headers) {
      // The zone us-east-2b is in the region us-east-2.
      region = String(zone.dropLast())
    }
    if key == nil, let roleURL, let role = try await client.text(at: roleURL, headers: headers), !role.isEmpty,
      let json = try await client.text(at: "\(roleURL)/\(PercentEncoding.encode(role))", headers: headers)
    {
      key = try AccessKeyCredentials(
        json: Array(json.utf8), returnedBy: "the role \(role) of the AWS instance", origin: role,
        provider: GCE.declaration.name
      ).key
    }
    guard let region, !region.isEmpty else {
      throw GCE.subjectTokenError("the AWS region is unknown", remedy: "set AWS_REGION")
    }
    guard let key else {
      throw GCE.subjectTokenError(
        "the AWS access key is missing",
        remedy: "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or attach a role to the instance")
    }
    return (region, key)
  }
}

// MARK: - Programs

/// A program that prints a subject token.
struct SubjectTokenProgram: Sendable {
  /// The program and its arguments. `run` adds the environment.
  let command: Command
  /// The file in which the program may save its response.
  let outputFile: String?

  /// Returns the token from the output file if it is still valid, or else runs the program.
  func run(for account: ExternalAccount, in context: DiscoveryContext) async throws(DiscoveryError) -> Secret {
    // Without this permission, anyone who can change the credentials file could run any program.
    let permission = "GOOGLE_EXTERNAL_ACCOUNT_ALLOW_EXECUTABLES"
    guard context.environment[permission] == "1" else {
      throw GCE.subjectTokenError(
        "the program \(command.program) is not allowed to run", code: .configuration,
        remedy: "set \(permission)=1 if you trust the credentials file")
    }
    let now = context.wallClock.now
    if let outputFile, let bytes = try? context.files.read(outputFile, limit: CloudClient.textLimit),
      let response = response(bytes), response["expiration_time"]?.text != nil, let token = token(in: response, at: now)
    {
      return token
    }

    var command = command
    command.environment = context.environment.variables.merging(variables(for: account)) { _, new in new }
    let output: [UInt8]
    do {
      output = try await context.commands.run(command)
    } catch {
      throw GCE.subjectTokenError(
        "\(error)", code: error.reason == .cancelled ? .cancelled : .noCredentials,
        remedy: error.remedy ?? "run the program by hand as the same user, and correct the problem")
    }
    // Errors show only the program's own error message, because the rest of its output may contain a token.
    guard let response = response(output) else {
      throw GCE.subjectTokenError(
        "the output of \(command.program) is not a JSON object with version 1", remedy: "correct the program")
    }
    if let token = token(in: response, at: now) { return token }
    let message = ["code", "message"].compactMap { response.string($0) }.joined(separator: ": ").prefix(4096)
    let reason = UntrustedText.excerpt(Secret.withoutTokens(String(message)))
    throw GCE.subjectTokenError(
      "\(command.program) returned no valid token\(reason.isEmpty ? "" : ": \(reason)")",
      remedy: "run the program by hand to see its output")
  }

  /// Decodes a response, or returns nil if it is invalid.
  private func response(_ bytes: [UInt8]) -> JSONValue? {
    guard let response = try? JSONValue(bytes), response["version"]?.compactText == "1", response["success"] != nil
    else { return nil }
    return response
  }

  /// Returns the token in a response, or nil if it is missing or has expired.
  private func token(in response: JSONValue, at now: Date) -> Secret? {
    let token = response.string(
      response.string("token_type")?.hasSuffix(":saml2") == true ? "saml_response" : "id_token")
    guard response["success"]?.compactText == "true", let token, !token.isEmpty else { return nil }
    if let end = response["expiration_time"]?.text, Double(end) ?? 0 <= now.timeIntervalSince1970 { return nil }
    return Secret(token)
  }

  /// Returns the environment variables that describe the request to the program.
  private func variables(for account: ExternalAccount) -> [String: String] {
    var variables = [
      "GOOGLE_EXTERNAL_ACCOUNT_AUDIENCE": account.audience,
      "GOOGLE_EXTERNAL_ACCOUNT_TOKEN_TYPE": account.subjectTokenType,
      "GOOGLE_EXTERNAL_ACCOUNT_INTERACTIVE": "0",
    ]
    variables["GOOGLE_EXTERNAL_ACCOUNT_IMPERSONATED_EMAIL"] = account.impersonatedEmail
    variables["GOOGLE_EXTERNAL_ACCOUNT_OUTPUT_FILE"] = outputFile
    return variables
  }
}
