import JoinDiscovery
import JoinTestKit
import LocalSystem

extension ConformanceCase {
  /// A case with the service account of the instance that `dkron` runs on.
  /// `GCE_METADATA_HOST` tells the provider that it runs on GCE.
  static let gce = gce(
    name: "gce", entry: "provider=gce tag_value=dkron-server", environment: ["GCE_METADATA_HOST": "169.254.169.254"]
  ) { request in
    request.isForGoogleMetadata ? FakeGoogleMetadata().response(to: request) : nil
  }

  /// A case with the credentials file that `gcloud auth application-default login` writes.
  ///
  /// `Regex(goSyntax:)` does not support `\pL`, so the provider asks GCE which zones match the `zone_pattern`. This
  /// case also covers that request.
  static let gceFile = gce(
    name: "gce-file",
    entry: #"provider=gce project_name=example-project tag_value=dkron-server zone_pattern='us-\pL+1-b' "#
      + "credentials_file=/adc.json", files: ["/adc.json": FakeGoogle.userFile]
  ) { request in
    if request.url.hasPrefix("https://oauth2.googleapis.com/") { return FakeGoogle.tokenResponse() }
    return request.isForInstances ? nil : .text(200, #"{"items":[{"name":"us-east1-b"}]}"#)
  }

  private static func gce(
    name: String, entry: String, environment: Environment = [:], files: [String: String] = [:],
    nonPageResponse: @escaping @Sendable (CloudRequest) -> HTTPResponse?
  ) -> ConformanceCase {
    ConformanceCase(
      name: name, entry: entry, paging: .token, environment: environment, files: files,
      nonPageResponse: nonPageResponse,
      page: { FakeGoogle.page($0.addresses, next: $0.nextToken) },
      emptyList: #"{"items":{"zones/us-east1-b":{"warning":{"code":"NO_RESULTS_ON_PAGE"}}}}"#,
      nullList: #"{"items":null}"#,
      listWithIncompleteMachines: """
        {"items":{"zones/us-east1-b":{"instances":[null,{},{"name":null,"status":"RUNNING","tags":{"items":null},
        "labels":null,"networkInterfaces":null},\(FakeGoogle.instance("10.0.0.9"))]}}}
        """,
      errorBody: { status, message in
        let reasons = [401: "authError", 403: "forbidden", 429: "rateLimitExceeded", 500: "backendError"]
        return FakeGoogle.errorBody(reasons[status] ?? "somethingNew", message)
      }, renewsCredentials: true)
  }
}
