import CloudHTTP
import FoundationEssentials
import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import LocalSystem
import YAMLTree

/// A credential plugin: a program that prints credentials for an API server
/// (https://kubernetes.io/docs/reference/access-authn-authz/authentication/#client-go-credential-plugins).
struct ExecPlugin: Sendable, Hashable {
  fileprivate static let apiVersions = ["client.authentication.k8s.io/v1", "client.authentication.k8s.io/v1beta1"]

  private let command: String
  private let arguments: [String]
  private let variables: [String: Secret]
  private let apiVersion: String
  private let installHint: String?
  /// The value of the variable `KUBERNETES_EXEC_INFO`. It may contain the password of a proxy.
  private let execInfo: Secret

  /// Reads the section `exec` of a user. `clusterSection` is the section of the kubeconfig that describes `cluster`.
  init(_ exec: YAMLSection, cluster: Cluster, clusterSection: YAMLSection) throws(DiscoveryError) {
    guard let command = try exec.text("command") else {
      throw exec.error("exec has no command", remedy: "set command to the name or path of the program")
    }
    // A name without a slash is looked up in PATH.
    self.command = command.contains("/") ? exec.resolvedPath(command) : command
    arguments = try exec.texts("args")
    var variables: [String: Secret] = [:]
    for variable in try exec.sections("env") {
      guard let name = try variable.text("name") else {
        throw variable.error("a variable in env of exec has no name", remedy: "add its name")
      }
      variables[name] = try variable.secret("value") ?? Secret("")
    }
    self.variables = variables
    guard let apiVersion = try exec.text("apiVersion"), Self.apiVersions.contains(apiVersion) else {
      throw exec.error(
        at: "apiVersion", "the apiVersion of exec is missing or not supported",
        remedy: "set it to \(Self.apiVersions[0]), if the program supports that")
    }
    self.apiVersion = apiVersion
    installHint = try exec.text("installHint")
    try Self.checkInteractiveMode(of: exec, apiVersion: apiVersion)
    // Format: https://kubernetes.io/docs/reference/config-api/client-authentication.v1/
    let description =
      try exec.flag("provideClusterInfo") == true ? Self.description(of: cluster, in: clusterSection) : nil
    let spec = JSONValue.omittingNil(["interactive": false, "cluster": description])
    let info: JSONValue = ["apiVersion": .string(apiVersion), "kind": "ExecCredential", "spec": spec]
    execInfo = Secret(info.compactText)
  }

  /// Throws if the program needs a terminal. Version v1 requires `interactiveMode`, and v1beta1 does not.
  private static func checkInteractiveMode(of exec: YAMLSection, apiVersion: String) throws(DiscoveryError) {
    switch try exec.text("interactiveMode") {
    case "Never", "IfAvailable": return
    case "Always":
      throw exec.error(
        at: "interactiveMode", "the program of exec needs a terminal", remedy: "use a program that works without one")
    case nil where apiVersion.hasSuffix("beta1"): return
    case nil: throw exec.error("exec has no interactiveMode", remedy: "add interactiveMode: IfAvailable")
    default:
      throw exec.error(at: "interactiveMode", "interactiveMode is invalid", remedy: "set it to IfAvailable or Never")
    }
  }

  /// Returns the cached credential. If it is missing or expires soon, runs the program for a new one.
  func credential(in context: DiscoveryContext) async throws(DiscoveryError) -> ExecCredential {
    try await cachedCredential(in: context).value(now: context.wallClock.now, margin: .seconds(30)) {
      () throws(DiscoveryError) in
      let credential = try await run(in: context)
      return (credential, credential.expires)
    }
  }

  func cachedCredential(in context: DiscoveryContext) -> ExpiringValue<ExecCredential> {
    Kubernetes.cached("exec", for: self, in: context)
  }

  private func run(in context: DiscoveryContext) async throws(DiscoveryError) -> ExecCredential {
    var environment = context.environment.variables.merging(variables.mapValues { $0.reveal() }) { $1 }
    environment["KUBERNETES_EXEC_INFO"] = execInfo.reveal()
    let output: [UInt8]
    do {
      output = try await context.commands.run(
        Command(program: command, arguments: arguments, environment: environment, secrets: Array(variables.values)))
    } catch {
      throw failure(error)
    }
    return try ExecCredential(json: output, apiVersion: apiVersion, program: command)
  }

  /// Explains why the program failed.
  private func failure(_ error: CommandError) -> DiscoveryError {
    let hint = installHint.map { "; the kubeconfig says: \(UntrustedText.excerpt($0))" } ?? ""
    let (code, remedy): (DiscoveryError.Code, String) =
      switch error.reason {
      case .notFound: (.configuration, "install it, or set command in the kubeconfig to its full path\(hint)")
      case .denied, .notStarted: (.configuration, "run it by hand as the user of this process, and correct the problem")
      case .timedOut: (.timedOut, "run it by hand: it may be waiting for a login")
      case .exited, .killed, .tooMuchOutput:
        (.noCredentials, "run it by hand with the environment of this process")
      case .cancelled: (.cancelled, "")
      }
    return Kubernetes.error(code, "the credential plugin failed: \(error)", remedy: error.remedy ?? remedy)
  }
}

/// The credential that a plugin printed: a token, a client certificate or both.
struct ExecCredential: Sendable {
  let token: Secret?
  /// The certificate chain and the private key in PEM format.
  let certificate: (chain: String, key: Secret)?
  /// When the credential expires; nil if the program did not say.
  let expires: Date?

  /// Reads the output of a program. Errors do not quote the output, because it contains secrets.
  init(json: [UInt8], apiVersion: String, program: String) throws(DiscoveryError) {
    func error(
      _ problem: String, remedy: String = "run it by hand: it must print an ExecCredential as JSON, with a status"
    ) -> DiscoveryError {
      Kubernetes.error(.noCredentials, "the credential plugin \(program.escapingControls) \(problem)", remedy: remedy)
    }
    let response = (try? JSONValue(json)) ?? .null
    guard response.string("kind") == "ExecCredential" else { throw error("printed no ExecCredential") }
    guard response.string("apiVersion") == apiVersion else {
      let version = ExecPlugin.apiVersions.first { $0 == response.string("apiVersion") }
      throw error(
        "printed an apiVersion other than \(apiVersion)",
        remedy: version.map { "set apiVersion of exec in the kubeconfig to \($0)" } ?? "update the program")
    }
    guard let status = response["status"], case .object = status else { throw error("printed no status") }
    token = status.string("token").flatMap { $0.isEmpty ? nil : Secret($0) }
    let chain = status.string("clientCertificateData") ?? ""
    let key = status.string("clientKeyData") ?? ""
    guard chain.isEmpty == key.isEmpty else {
      throw error("printed a certificate without its key, or a key without its certificate")
    }
    certificate = chain.isEmpty ? nil : (chain, Secret(key))
    guard token != nil || certificate != nil else { throw error("printed neither a token nor a certificate") }
    expires = status["expirationTimestamp"]?.text.flatMap(RFC3339Date.parse)
    if expires == nil, status["expirationTimestamp"]?.text != nil {
      throw error("printed an invalid expirationTimestamp")
    }
  }
}

// MARK: - Input

extension ExecPlugin {
  /// Describes a cluster, for plugins that issue credentials for several clusters.
  private static func description(of cluster: Cluster, in section: YAMLSection) throws(DiscoveryError) -> JSONValue {
    var config: JSONValue?
    for item in try section.sections("extensions") where try item.text("name") == "client.authentication.k8s.io/exec" {
      config = item.node["extension"].map(json)
    }
    let disablesCompression = try section.flag("disable-compression") == true
    return .omittingNil([
      "server": .string(cluster.server), "tls-server-name": cluster.tls.serverName.map(JSONValue.string),
      "insecure-skip-tls-verify": cluster.tls.isInsecure ? .literal("true") : nil,
      "certificate-authority-data": cluster.tls.rootsPEM.map { JSONValue.string(Base64.encode(Array($0.utf8))) },
      "proxy-url": cluster.proxy.map { JSONValue.string($0.url.reveal()) },
      "disable-compression": disablesCompression ? .literal("true") : nil, "config": config,
    ])
  }

  /// Converts a value of the kubeconfig. A scalar without quotes can be a number or a Boolean
  /// (https://yaml.org/spec/1.2.2/#103-core-schema).
  private static func json(_ node: YAMLNode) -> JSONValue {
    switch node.content {
    case .null: return .null
    case .scalar(let text):
      guard node.isPlain else { return .string(text) }
      if ["true", "True", "TRUE", "false", "False", "FALSE"].contains(text) { return .literal(text.lowercased()) }
      guard let number = Double(text), number.isFinite else { return .string(text) }
      return .literal((Int(text) ?? Int(exactly: number))?.description ?? number.description)
    case .sequence(let items): return .array(items.map(json))
    case .mapping(let fields):
      return .object(Array(Dictionary(fields.map { ($0.key, json($0.value)) }) { first, _ in first }))
    }
  }
}
