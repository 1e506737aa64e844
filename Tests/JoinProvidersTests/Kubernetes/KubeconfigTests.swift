import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@Suite struct KubeconfigTests {
  private static let entry = "provider=k8s label_selector=x"

  // MARK: - Sources

  /// A machine with several sources of cluster settings, and the server and origin that the result must contain.
  struct SourceExample: Sendable, CustomTestStringConvertible {
    let testDescription: String
    var options = ""
    var environment: [String: String] = [:]
    var files: [String: String]
    let server: String
    let origin: String
  }

  private static let podEnvironment = ["KUBERNETES_SERVICE_HOST": "fd00::1", "KUBERNETES_SERVICE_PORT": "6443"]
  private static let tokenPath = "\(FakeKubernetes.serviceAccountFolder)/token"

  /// Returns a kubeconfig for the API server on a host.
  private static func kubeconfig(_ host: String) -> String {
    FakeKubernetes.kubeconfig(user: "token: canary", cluster: "server: https://\(host)")
  }

  static let sourceExamples = [
    SourceExample(
      testDescription: "kubeconfig= takes precedence over the service account", options: "kubeconfig=~/mine",
      environment: podEnvironment, files: ["/h/mine": kubeconfig("mine.example"), tokenPath: "t"],
      server: "https://mine.example", origin: "context main of /h/mine"),
    SourceExample(
      testDescription: "the service account takes precedence over KUBECONFIG",
      environment: podEnvironment.merging(["KUBECONFIG": "/k"]) { $1 },
      files: ["/k": kubeconfig("k.example"), "/h/.kube/config": kubeconfig("h.example"), tokenPath: "t"],
      server: "https://[fd00::1]:6443", origin: "the service account of this pod"),
    SourceExample(
      testDescription: "a service account without a token is ignored", environment: podEnvironment,
      files: ["/h/.kube/config": kubeconfig("h.example")], server: "https://h.example",
      origin: "context main of /h/.kube/config"),
    SourceExample(
      testDescription: "KUBECONFIG takes precedence over ~/.kube/config; missing and repeated paths are ignored",
      environment: ["KUBECONFIG": ":/missing:/k:/k"],
      files: ["/k": kubeconfig("k.example"), "/h/.kube/config": kubeconfig("h.example")], server: "https://k.example",
      origin: "context main of /k"),
  ]

  private func lookup(_ environment: [String: String], _ files: [String: String]) -> ProviderLookup {
    ProviderLookup(environment: Environment(environment.merging(["HOME": "/h"]) { $1 }), files: InMemoryFiles(files))
  }

  @Test("The API server comes from the first source that exists, and the result names it", arguments: sourceExamples)
  func source(_ example: SourceExample) async throws {
    let transport = ScriptedTransport(FakeKubernetes.page([]))
    let pages = try await lookup(example.environment, example.files).run("\(Self.entry) \(example.options)", transport)
    #expect(transport.requests.first?.url.hasPrefix("\(example.server)/api/v1/pods?") == true)
    #expect(pages.first?.origin == "all namespaces of \(example.server), credentials from \(example.origin)")
  }

  @Test("If no source exists, the error says what is missing")
  func noSource() async throws {
    let error = try #require(await lookup([:], [:]).failure(Self.entry))
    #expect(error.code == .noCredentials)
    #expect(error.message.contains("KUBERNETES_SERVICE_HOST is not set"), "\(error)")
    #expect(error.message.contains("/h/.kube/config does not exist"), "\(error)")
    #expect(error.remedy.contains("service account token"))
  }

  @Test("The file in kubeconfig= must exist, and an invalid kubeconfig is an error")
  func invalidSource() async throws {
    let lookup = lookup(["KUBECONFIG": "/a"], ["/a": "clusters: [\n", "/h/.kube/config": Self.kubeconfig("h.example")])
    let missing = try #require(await lookup.failure("\(Self.entry) kubeconfig=/missing"))
    #expect(missing.code == .configuration)
    #expect(missing.message.contains("/missing does not exist"))
    let invalid = try #require(await lookup.failure(Self.entry))
    #expect(invalid.code == .configuration)
    #expect(invalid.message.contains("/a:2:1: invalid YAML"), "\(invalid.message)")
  }

  // MARK: - Clusters and contexts

  @Test("Several files are merged, and the first one that defines a name takes precedence")
  func merging() async throws {
    // The files also contain strings that look like numbers, such as the context 1e3 and the token 0123456.
    let byteOrderMark = "\u{FEFF}"
    let files = [
      "/a/first.yml": byteOrderMark + (try Fixture.text("k8s/first.yml")),
      "/b/second.yml": try Fixture.text("k8s/second.yml"),
    ]
    let transport = ScriptedTransport(FakeKubernetes.page([]))
    let pages = try await lookup(["KUBECONFIG": "/a/first.yml:/b/second.yml"], files).run(Self.entry, transport)
    let request = try #require(transport.requests.first)
    #expect(request.url.hasPrefix("https://home.example:6443/api/v1/pods?"))
    #expect(request.header("Authorization") == "Bearer 0123456")
    #expect(request.tls.rootsPEM == "ROOTS")
    #expect(pages.first?.origin?.hasSuffix("context 1e3 of /a/first.yml, /b/second.yml") == true)
  }

  @Test("All settings of the kubeconfig are used, and relative paths are resolved against its folder")
  func settings() async throws {
    let kubeconfig = try Fixture.text("k8s/second.yml")
      .replacing("current-context: 1e3", with: "current-context: edge")
    let files = ["/b/second.yml": kubeconfig, "/b/pki/ca.pem": "CA", "/b/pki/robot.pem": "CERT"]
    let transport = ScriptedTransport(FakeKubernetes.page([]))
    _ = try await lookup([:], files).run("\(Self.entry) kubeconfig=/b/second.yml", transport)
    let request = try #require(transport.requests.first)
    #expect(request.url.hasPrefix("https://edge.example/k8s/clusters/c-1/api/v1/pods?"))
    #expect(request.tls.rootsPEM == "CA")
    #expect(request.tls.certificatePEM == "CERT")
    #expect(request.tls.privateKeyPEM == "KEY")
    #expect(request.tls.serverName == "api.internal")
    #expect(request.proxy?.url.reveal() == "socks5://proxy.example:1080")
    #expect(request.proxy?.source == "proxy-url in /b/second.yml")
    #expect(
      request.headers.dropFirst().map { "\($0.name): \($0.value)" } == [
        "Impersonate-User: deployer", "Impersonate-Group: jobs", "Impersonate-Group: ops",
        "Impersonate-Extra-reason: night",
      ])
  }

  @Test(
    "An invalid context is an error",
    arguments: [
      ("current-context: main", "current-context: ''", "current-context is missing"),
      ("current-context: main", "current-context: other", "context 'other' is not defined"),
      ("cluster: c, user", "cluster: d, user", "the cluster of context 'main' is not defined"),
      ("user: u}", "user: v}", "the user of context 'main' is not defined"),
      ("- name: c\n", "- title: c\n", "a cluster has no name"),
    ])
  func invalidContext(text: String, replacement: String, message: String) async throws {
    let kubeconfig = FakeKubernetes.kubeconfig(user: "token: canary").replacing(text, with: replacement)
    let error = try #require(await lookup([:], ["/h/.kube/config": kubeconfig]).failure(Self.entry))
    #expect(error.code == .configuration)
    #expect(error.message.contains(message), "\(error.message)")
  }

  /// Expects a configuration error that names the position in the file and shows no secrets.
  private func expectError(_ message: String, user: String, cluster: String = "server: https://a") async throws {
    let transport = ScriptedTransport()
    let error = try #require(
      await FakeKubernetes.lookup(user: user, cluster: cluster).failure(Self.entry, transport))
    #expect(error.code == .configuration)
    #expect(error.message.contains(message), "\(error.message)")
    #expect(error.message.contains("/h/.kube/config:"), "\(error.message)")
    #expect(!"\(error)".contains("canary"))
    #expect(transport.requests.isEmpty)
  }

  @Test(
    "An invalid cluster is an error that names its position in the file",
    arguments: [
      ("insecure-skip-tls-verify: true", "the cluster has no server"),
      ("server: api.example:6443", "not an http or https URL"),
      ("server: https://a\ncertificate-authority: /x\ncertificate-authority-data: eA==", "are both given"),
      (
        "server: https://a\ncertificate-authority-data: eA==\ninsecure-skip-tls-verify: true",
        "insecure-skip-tls-verify"
      ),
      ("server: https://a\ninsecure-skip-tls-verify: 1", "neither true nor false"),
    ])
  func invalidCluster(_ cluster: String, message: String) async throws {
    try await expectError(message, user: "token: canary", cluster: cluster)
  }

  // MARK: - Users

  private static let betaAPIVersion = "apiVersion: client.authentication.k8s.io/v1beta1"
  /// A value that looks like base64 instead of a path, because it is a single word of 120 characters.
  private static let inlineKey = String(repeating: "canary", count: 20)

  static let invalidUsers = [
    ("token: canary\nusername: a\npassword: canary", "has both a token and a password"),
    ("client-certificate-data: Q0VSVA==", "client-key is missing"),
    ("client-key-data: S0VZ", "client-certificate is missing"),
    ("client-certificate: /c\nclient-certificate-data: Q0VSVA==\nclient-key-data: S0VZ", "are both given"),
    (
      "client-certificate-data: canary*\nclient-key-data: S0VZ",
      "client-certificate-data is not a base64-encoded PEM file"
    ),
    ("client-certificate: /missing\nclient-key-data: S0VZ", "client-certificate: /missing does not exist"),
    ("client-certificate-data: S0VZ\nclient-key: \(inlineKey)", "client-key contains the content of a file"),
    ("token: [canary]", "token must be a single value, not a list"),
    ("as-groups: a", "as-groups must be a list, not a single value"),
    ("exec: a", "exec must be a mapping, not a single value"),
    ("as-groups: [a]", "without 'as'"),
    ("auth-provider: {name: gcp}", "Kubernetes has removed this auth-provider"),
    ("auth-provider: {name: oidc, config: {refresh-token: canary}}", "no id-token"),
    ("exec: {apiVersion: client.authentication.k8s.io/v1}", "no command"),
    ("exec: {command: a, interactiveMode: Never}", "apiVersion of exec is missing or not supported"),
    ("exec: {command: a, apiVersion: client.authentication.k8s.io/v1}", "no interactiveMode"),
    ("exec: {command: a, \(betaAPIVersion), interactiveMode: Always}", "needs a terminal"),
  ]

  @Test("An invalid user is an error that names its position in the file", arguments: invalidUsers)
  func invalidUser(_ user: String, message: String) async throws {
    try await expectError(message, user: user)
  }

  static let authorizations: [(String, String?)] = [
    ("{}", nil), ("token: canary", "Bearer canary"), ("username: a\npassword: b c", "Basic YTpiIGM="),
    ("auth-provider: {name: oidc, config: {id-token: canary}}", "Bearer canary"),
    ("tokenFile: token", "Bearer from-file"), ("tokenFile: token\ntoken: canary", "Bearer from-file"),
    ("tokenFile: missing\ntoken: canary", "Bearer canary"),
    ("token: canary\nexec: {command: a, \(betaAPIVersion)}", "Bearer canary"),
  ]

  @Test("A request contains the token or password of the user", arguments: authorizations)
  func authorization(_ user: String, header: String?) async throws {
    let lookup = FakeKubernetes.lookup(user: user)
    lookup.files.set("/h/.kube/token", to: " from-file \n")
    let transport = ScriptedTransport(FakeKubernetes.page([]))
    _ = try await lookup.run(Self.entry, transport)
    #expect(transport.requests.first?.header("Authorization") == header)
  }

  @Test("A request without TLS contains no credentials")
  func plaintext() async throws {
    let transport = ScriptedTransport(FakeKubernetes.page([]))
    _ = try await FakeKubernetes.lookup(user: "token: canary\nas: a", cluster: "server: http://127.0.0.1:8001")
      .run(Self.entry, transport)
    #expect(transport.requests.first?.headers.map(\.name) == ["Accept"])
  }

  @Test("A token file without a token is an error", arguments: ["", "two words", nil])
  func invalidTokenFile(_ text: String?) async throws {
    let lookup = FakeKubernetes.lookup(user: "tokenFile: token")
    lookup.files.set("/h/.kube/token", to: text)
    let error = try #require(await lookup.failure(Self.entry))
    #expect(error.code == .noCredentials)
    #expect(error.message.contains("/h/.kube/token"))
  }

  @Test("A token file is read again after the server has refused its token")
  func renewedToken() async throws {
    let lookup = FakeKubernetes.lookupInPod
    let transport = ScriptedTransport { request throws(HTTPTransportError) in
      if request.header("Authorization") == "Bearer new" { return FakeKubernetes.page(["10.0.0.1"]) }
      lookup.files.set(Self.tokenPath, to: "new")
      return FakeKubernetes.error(401, "Unauthorized")
    }
    #expect(try await lookup.run(Self.entry, transport).addresses == ["10.0.0.1"])
    #expect(transport.requests.count == 2)
  }

  // MARK: - Remedies

  @Test(
    "The remedy for refused credentials depends on their kind",
    arguments: [
      ("token: canary", "kubectl create token"), ("username: a\npassword: canary", "no longer support passwords"),
      ("{}", "add a token"),
    ])
  func refusedCredentials(_ user: String, remedy: String) async throws {
    let transport = ScriptedTransport(FakeKubernetes.error(401, "Unauthorized"))
    let error = try #require(await FakeKubernetes.lookup(user: user).failure(Self.entry, transport))
    #expect(error.message.contains("credentials from context main of /h/.kube/config"))
    #expect(error.remedy.contains(remedy), "\(error.remedy)")
    #expect(transport.requests.count == 1)
  }

  @Test("If credentials were not sent because the server uses http, the remedy says so", arguments: [401, 403])
  func credentialsWithoutTLS(status: Int) async throws {
    let transport = ScriptedTransport { _ throws(HTTPTransportError) in FakeKubernetes.error(status, "Refused") }
    let lookup = FakeKubernetes.lookup(user: "token: canary", cluster: "server: http://api.example:8080")
    let error = try #require(await lookup.failure(Self.entry, transport))
    #expect(error.remedy.contains("write an https URL"), "\(error.remedy)")
    #expect(Set(transport.requests.map { $0.header("Authorization") }) == [nil])
  }

  @Test(
    "The remedy for a connection error depends on the settings of the cluster",
    arguments: [
      ("server: https://a", HTTPTransportError.Code.tls, "add certificate-authority"),
      ("server: https://a\ncertificate-authority-data: eA==", .tls, "check that certificate-authority in the"),
      ("server: https://a\nproxy-url: http://b", .proxy, "correct the cluster's proxy-url"),
      ("server: https://a", .proxy, "NO_PROXY"), ("server: https://a", .refused, "listens there"),
    ])
  func connectionError(_ cluster: String, code: HTTPTransportError.Code, remedy: String) async throws {
    let transport = ScriptedTransport { _ throws(HTTPTransportError) in
      throw HTTPTransportError(code, "the connection failed", cause: code == .tls ? .untrustedIssuer : nil)
    }
    let lookup = FakeKubernetes.lookup(user: "token: canary", cluster: cluster)
    let error = try #require(await lookup.failure(Self.entry, transport))
    #expect(error.remedy.contains(remedy), "\(error.remedy)")
  }
}
