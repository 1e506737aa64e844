import JoinCryptography
import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite("Google's sovereign clouds, and the variables of its tools")
struct SovereignCloudTests {
  private static let entry = "provider=gce project_name=p tag_value=dkron-server"
  private static let universe = #","universe_domain":"sovereign.example""#

  @Test(
    "The metadata server names the domain for the service account of the instance",
    arguments: [
      ("sovereign.example", "sovereign.example"), ("", "googleapis.com"), (nil, "googleapis.com"),
      (#"{"access_token":"canary"}"#, "googleapis.com"),
    ] as [(String?, String)])
  func instance(answer: String?, domain: String) async throws {
    let transport = FakeGoogle.transport(metadata: FakeGoogleMetadata(universeDomain: answer))
    _ = try await ProviderLookup().run(Self.entry, transport)
    #expect(transport.requests.last?.url.hasPrefix("https://compute.\(domain)/") == true)
  }

  @Test("If the metadata server fails to name the domain, the token is sent nowhere")
  func failure() async {
    let transport = FakeGoogle.transport(intercept: { request in
      request.url.contains("/universe/") ? .text(503, headers: [("Metadata-Flavor", "Google")]) : nil
    })
    #expect(await ProviderLookup().failure(Self.entry, transport)?.code == .serverFault)
    #expect(transport.requests.allSatisfy { $0.isForGoogleMetadata })
  }

  @Test("A key signs its own token, also for an impersonation", arguments: [false, true])
  func key(impersonates: Bool) async throws {
    let key = try FakeGoogle.serviceAccountFile(extraFields: Self.universe)
    let files = InMemoryFiles(["/c.json": impersonates ? FakeGoogle.impersonationFile(source: key) : key])
    let transport = FakeGoogle.transport()
    _ = try await ProviderLookup(files: files).run("\(Self.entry) credentials_file=/c.json", transport)
    #expect(transport.requests.count == (impersonates ? 2 : 1))
    #expect(transport.requests.last?.url.hasPrefix("https://compute.sovereign.example/") == true)
    let part = try #require(transport.requests[0].header("Authorization")?.split(separator: ".").dropFirst().first)
    let padding = String(repeating: "=", count: (4 - part.count % 4) % 4)
    let bytes = Base64.decode(part.replacing("-", with: "+").replacing("_", with: "/") + padding)
    let claims = String(decoding: try #require(bytes), as: UTF8.self)
    #expect(claims.contains(#""sub":"dk@key-project"#) && claims.contains("scope") && !claims.contains("aud"))
  }

  @Test("CLOUDSDK_CONFIG names the folder of a file, which may have comments, and a variable names the quota project")
  func variables() async throws {
    let lookup = ProviderLookup(
      environment: ["CLOUDSDK_CONFIG": "/g", "GOOGLE_CLOUD_QUOTA_PROJECT": "other"],
      files: InMemoryFiles(["/g/application_default_credentials.json": "// mine\n\(FakeGoogle.userFile)"]))
    let transport = FakeGoogle.transport()
    _ = try await lookup.run(Self.entry, transport)
    #expect(transport.requests.last?.header("x-goog-user-project") == "other")
  }
}
