import JoinTestKit
import LocalSystem
import Testing

@testable import JoinDiscovery

/// Tests the declaration and the options of every provider.
@Suite struct EntryConformanceTests {
  private static let names = ProviderLookup.registry.names

  private func declaration(of name: String) throws -> ProviderDeclaration {
    try #require(ProviderLookup.registry.provider(named: name)).declaration
  }

  /// Returns the `key='value'` pairs of an entry except that of `option`.
  private func pairs(of testCase: ConformanceCase, without option: OptionSpec) throws -> [String] {
    guard case .query(_, let pairs) = try JoinEntry.parse(testCase.entry).kind else { return [] }
    let declaration = try declaration(of: testCase.provider)
    return pairs.filter { declaration.canonicalKey(for: $0.key) != option.key }.map { "\($0.key)='\($0.value)'" }
  }

  @Test("No two providers have the same name")
  func differentNames() {
    #expect(Set(Self.names).count == Self.names.count)
  }

  @Test("Every provider has a conformance case")
  func completeness() throws {
    let localNames = try LocalSourceCase.all.compactMap { try JoinEntry.parse($0.entry)["provider"] }
    #expect(Set(ConformanceCase.all.map(\.provider) + localNames) == Set(Self.names))
    #expect(Set(ConformanceCase.all.map(\.name)).count == ConformanceCase.all.count)
  }

  @Test("Every declaration is valid, and its help and documentation contain all options", arguments: names)
  func declaration(name: String) throws {
    let declaration = try declaration(of: name)
    #expect(declaration.problems == [])
    // Every provider with the option `addr_type` also accepts `address_type`.
    #expect(declaration.canonicalKey(for: "addr_type") == declaration.canonicalKey(for: "address_type"))
    let help = declaration.help
    let page = declaration.markdown
    for option in declaration.options {
      #expect(help.contains("  \(option.key)"))
      #expect(page.contains("`\(option.key)"))
    }
  }

  @Test("Every provider reads all of its options", arguments: names)
  func optionsRead(name: String) async throws {
    let declaration = try declaration(of: name)
    // `DiscoverySession` applies the options that every provider has.
    var unread = Set(declaration.options.map(\.key)).subtracting(declaration.commonKeys)
    for testCase in ConformanceCase.all where testCase.provider == name {
      unread.subtract(try await ConformanceLookup(FakeService(testCase)).optionsRead)
    }
    for testCase in LocalSourceCase.all where try JoinEntry.parse(testCase.entry)["provider"] == name {
      unread.subtract(try await testCase.lookUp().optionsRead)
    }
    #expect(unread == [])
  }

  @Test("The entry of every case is valid, and its redacted form contains no secret", arguments: ConformanceCase.all)
  func entry(_ testCase: ConformanceCase) throws {
    let validator = ProviderLookup(environment: testCase.environment, files: InMemoryFiles(testCase.files)).validator
    let entry = try JoinEntry.parse(testCase.entry)
    #expect(validator.problems(in: entry).map(\.description) == [])
    let query = try validator.resolve(entry)
    let output = "\(entry.redacted(using: ProviderLookup.registry)) \(query) \(query.options)"
    #expect(!output.contains("canary"))
  }

  @Test("A missing required option is an error that names it", arguments: ConformanceCase.all)
  func missingOption(_ testCase: ConformanceCase) throws {
    for option in try declaration(of: testCase.provider).options where option.isRequired {
      let entry = try pairs(of: testCase, without: option).joined(separator: " ")
      let problems = ProviderLookup().validator.problems(in: try JoinEntry.parse(entry)).map(\.message)
      #expect(problems.contains { $0.contains(option.key) && $0.contains("missing") }, "\(option.key): \(problems)")
    }
  }

  @Test("tag_key and tag_value cause the same requests and results as tag.NAME", arguments: ConformanceCase.all)
  func tagPair(_ testCase: ConformanceCase) async throws {
    let declaration = try declaration(of: testCase.provider)
    guard declaration.option(for: "tag.a") != nil, !["k8s-service", "azure-scale-set"].contains(testCase.name) else {
      return
    }
    let others = testCase.entry.replacing(/\s(tag_key|tag_name|tag_value|tag\.[\w-]+)=\S+/, with: "")
    var results: [String] = []
    for options in ["tag.team=1_a", "tag_key=team tag_value=1_a"] {
      var changed = testCase
      changed.entry = "\(others) \(options)"
      let lookup = try await ConformanceLookup(FakeService(changed))
      #expect(lookup.error == nil && lookup.pages.addresses.isEmpty && !lookup.pages.skipped.isEmpty)
      results.append("\(RequestTranscript(lookup.requests, of: changed).text) \(lookup.pages.skipped)")
    }
    #expect(results[0] == results[1])
    for options in ["tag_key=team tag_value=a tag.team=b"] + (testCase.provider == "triton" ? [] : ["tag_key=team"]) {
      #expect(
        !ProviderLookup(files: InMemoryFiles(testCase.files)).validator.problems(
          in: try JoinEntry.parse("\(others) \(options)")
        ).isEmpty)
    }
  }

  // MARK: - Secrets in the wrong place

  /// Some of the environment variables that providers read although no option declares them.
  private static let undeclaredVariables = [
    "aws": [
      "AWS_PROFILE", "AWS_ROLE_ARN", "AWS_ROLE_SESSION_NAME", "AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_CA_BUNDLE",
      "AWS_ENDPOINT_URL", "AWS_SHARED_CREDENTIALS_FILE", "AWS_CONFIG_FILE", "AWS_EC2_METADATA_SERVICE_ENDPOINT",
      "AWS_CONTAINER_CREDENTIALS_FULL_URI", "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
    ],
    "azure": ["AZURE_CLIENT_CERTIFICATE_PATH", "AZURE_FEDERATED_TOKEN_FILE", "IDENTITY_ENDPOINT"],
    "gce": ["GOOGLE_APPLICATION_CREDENTIALS", "GOOGLE_CLOUD_PROJECT"],
    "k8s": ["KUBECONFIG", "KUBERNETES_SERVICE_HOST"],
    "os": ["OS_CLIENT_CONFIG_FILE", "OS_CLIENT_SECURE_FILE"],
    "triton": ["SSH_AUTH_SOCK"],
  ]

  @Test(
    "A private key in any option or environment variable is never shown",
    arguments: LongTests.sample(ConformanceCase.all, step: 4))
  func misplacedPrivateKey(_ testCase: ConformanceCase) async throws {
    let key = "-----BEGIN PRIVATE KEY-----\ncanary\n-----END PRIVATE KEY-----"
    let options = try declaration(of: testCase.provider).options
    // Each `ConformanceLookup` checks that no output contains `canary`.
    for option in options {
      var changed = testCase
      let pair = "\(option.key)\(option.isPrefix ? "x" : "")='\(key)'"
      changed.entry = (try pairs(of: testCase, without: option) + [pair]).joined(separator: " ")
      #expect(!(try JoinEntry.parse(changed.entry)).redacted(using: ProviderLookup.registry).contains("canary"))
      _ = try await ConformanceLookup(FakeService(changed))
    }
    for variable in options.flatMap(\.environment) + (Self.undeclaredVariables[testCase.provider] ?? []) {
      var changed = testCase
      changed.environment = Environment(testCase.environment.variables.merging([variable: key]) { $1 })
      _ = try await ConformanceLookup(FakeService(changed))
    }
  }

  @Test(
    "An option for an ID rejects a secret, and the error does not show it",
    arguments: [
      ("aws", "access_key_id", "CanaryUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"),
      ("aws", "access_key_id", "CanaryUtnFEMIxK7MDENGxbPxRfiCYEXAMPLEKEY"),
      ("aliyun", "access_key_id", "Canary5yUiOpAsDfGhJkLzXcVbNm12"),
      ("azure", "client_id", "can8Q~CanaryDefGhIjKlMnOpQrStUvWxYz01234"),
      ("os", "application_credential_id", String(repeating: "Canary_9", count: 10) + "Canary"),
      ("softlayer", "username", String(repeating: "canary01", count: 8)),
    ])
  func secretInsteadOfID(provider: String, option: String, secret: String) throws {
    let entry = try JoinEntry.parse("provider=\(provider) \(option)=\(secret)")
    let problems = ProviderLookup().validator.problems(in: entry).map(\.description)
    #expect(problems.contains { $0.contains("\(option)=… is not ") })
    #expect(!"\(problems) \(entry.redacted(using: ProviderLookup.registry))".lowercased().contains("canary"))
  }
}
