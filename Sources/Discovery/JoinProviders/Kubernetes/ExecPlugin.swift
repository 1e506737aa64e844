import CloudHTTP
import FoundationEssentials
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
    var description: ClusterDescription?
    if try exec.flag("provideClusterInfo") ?? false {
      description = try ClusterDescription(cluster, section: clusterSection)
    }
    let info = ExecInput(apiVersion: apiVersion, spec: ExecInput.Spec(cluster: description))
    let json = try CloudJSON.encode(info, provider: Kubernetes.declaration.name)
    execInfo = Secret(String(decoding: json, as: UTF8.self))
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

  /// Discards a credential that the server refused.
  func discardCredential(in context: DiscoveryContext) {
    cachedCredential(in: context).invalidate()
  }

  private func cachedCredential(in context: DiscoveryContext) -> ExpiringValue<ExecCredential> {
    let cachedCredentials = context.cache.value("k8s.exec") {
      ExpiringValues<ExecPlugin, ExecCredential>(provider: Kubernetes.declaration.name)
    }
    return cachedCredentials[self]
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
  private struct Response: Decodable {
    struct Status: Decodable {
      let expirationTimestamp: String?
      let token: String?
      let clientCertificateData: String?
      let clientKeyData: String?
    }

    let apiVersion: String?
    let kind: String?
    let status: Status?
  }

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
    let response = try? CloudJSON.decode(Response.self, from: json, provider: Kubernetes.declaration.name)
    guard let response, response.kind == "ExecCredential" else { throw error("printed no ExecCredential") }
    guard response.apiVersion == apiVersion else {
      let version = ExecPlugin.apiVersions.first { $0 == response.apiVersion }
      throw error(
        "printed an apiVersion other than \(apiVersion)",
        remedy: version.map { "set apiVersion of exec in the kubeconfig to \($0)" } ?? "update the program")
    }
    guard let status = response.status else { throw error("printed no status") }
    token = status.token.flatMap { $0.isEmpty ? nil : Secret($0) }
    let chain = status.clientCertificateData ?? ""
    let key = status.clientKeyData ?? ""
    guard chain.isEmpty == key.isEmpty else {
      throw error("printed a certificate without its key, or a key without its certificate")
    }
    certificate = chain.isEmpty ? nil : (chain, Secret(key))
    guard token != nil || certificate != nil else { throw error("printed neither a token nor a certificate") }
    expires = status.expirationTimestamp.flatMap(RFC3339Date.parse)
    if expires == nil, status.expirationTimestamp != nil { throw error("printed an invalid expirationTimestamp") }
  }
}

// MARK: - Input

/// The input of a plugin, in the variable `KUBERNETES_EXEC_INFO`
/// (https://kubernetes.io/docs/reference/config-api/client-authentication.v1/).
private struct ExecInput: Encodable {
  struct Spec: Encodable {
    let interactive = false
    let cluster: ClusterDescription?
  }

  let apiVersion: String
  let kind = "ExecCredential"
  let spec: Spec
}

/// The description of a cluster, for plugins that issue credentials for several clusters.
private struct ClusterDescription: Encodable {
  private enum CodingKeys: String, CodingKey {
    case server, config
    case tlsServerName = "tls-server-name"
    case skipsVerification = "insecure-skip-tls-verify"
    case roots = "certificate-authority-data"
    case proxy = "proxy-url"
    case disablesCompression = "disable-compression"
  }

  let server: String
  let tlsServerName: String?
  let skipsVerification: Bool?
  let roots: Data?
  let proxy: String?
  let disablesCompression: Bool?
  /// The settings for the plugin in the `extensions` of the cluster.
  private(set) var config: ExtensionValue?

  init(_ cluster: Cluster, section: YAMLSection) throws(DiscoveryError) {
    server = cluster.server
    tlsServerName = cluster.tls.serverName
    skipsVerification = cluster.tls.isInsecure ? true : nil
    roots = cluster.tls.rootsPEM.map { Data($0.utf8) }
    proxy = cluster.proxy?.url.reveal()
    disablesCompression = try section.flag("disable-compression") == true ? true : nil
    for item in try section.sections("extensions")
    where try item.text("name") == "client.authentication.k8s.io/exec" {
      config = item.node["extension"].map { ExtensionValue(node: $0) }
    }
  }
}

/// A value of the kubeconfig that is encoded as JSON. A scalar without quotes can be a number or a Boolean
/// (https://yaml.org/spec/1.2.2/#103-core-schema).
private struct ExtensionValue: Encodable {
  let node: YAMLNode

  func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    switch node.content {
    case .null: try container.encodeNil()
    case .scalar(let text):
      if !node.isPlain {
        try container.encode(text)
      } else if ["true", "True", "TRUE", "false", "False", "FALSE"].contains(text) {
        try container.encode(text.lowercased() == "true")
      } else if let number = Int(text) {
        try container.encode(number)
      } else if let number = Double(text), number.isFinite {
        try container.encode(number)
      } else {
        try container.encode(text)
      }
    case .sequence(let items): try container.encode(items.map { ExtensionValue(node: $0) })
    case .mapping(let fields):
      try container.encode(Dictionary(fields.map { ($0.key, ExtensionValue(node: $0.value)) }) { first, _ in first })
    }
  }
}
