import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem
import Logging

/// The API server of a cluster, with the settings and credentials to connect to it.
struct Cluster: Sendable {
  enum Credentials: Sendable {
    /// No credentials, or only the client certificate in the TLS settings.
    case none
    case token(Secret)
    /// A file whose token another program renews. `fallback` is used while the token cannot be read.
    case tokenFile(path: String, fallback: Secret?)
    case basic(user: String, password: Secret)
    case plugin(ExecPlugin)
  }

  private static let serviceAccountFolder: String = "/var/run/secrets/kubernetes.io/serviceaccount"
  /// The maximum size of a file with a token, in bytes.
  private static let tokenFileLimit = 1 << 20
  /// The maximum size of a file with root certificates, in bytes.
  private static let rootsFileLimit = 4 << 20

  /// The URL of the API server, without a slash at its end.
  let server: String
  var shownServer: String { Secret.shownURL(server) }
  var tls = TLSOptions()
  var proxy: ProxyOverride?
  var impersonationHeaders: [(name: String, value: String)] = []
  var credentials = Credentials.none
  /// The namespace of the context in the kubeconfig.
  var namespace: String?
  /// Whether the settings are those of this pod's service account, and not those of a kubeconfig.
  var isFromServiceAccount: Bool = false
  /// Why the root certificates of the service account cannot be read; nil if they can.
  var rootsError: FileError?

  var usesTLS: Bool { server.hasPrefix("https://") }

  /// Returns the namespace that kubectl would use: that of the context, else that of this pod, else `default`.
  func defaultNamespace(in context: DiscoveryContext) -> String {
    if let namespace { return namespace }
    guard context.environment["KUBERNETES_SERVICE_HOST"] != nil else { return "default" }
    if let name = context.environment["POD_NAMESPACE"] { return name }
    let bytes: [UInt8] = (try? context.files.readUTF8("\(Self.serviceAccountFolder)/namespace", limit: 256)) ?? []
    let name = String(String(decoding: bytes, as: UTF8.self).trimming(while: \.isWhitespace))
    return name.isEmpty ? "default" : name
  }

  /// Creates a request for a path of the API.
  func request(_ path: String, in context: DiscoveryContext) async throws(DiscoveryError) -> CloudRequest {
    var request = CloudRequest(url: server + path, headers: [("Accept", "application/json")], tls: tls)
    request.proxy = proxy
    // Like kubectl, send credentials only over TLS.
    guard usesTLS else { return request }
    request.headers += impersonationHeaders
    let authorization: Authorization
    switch credentials {
    case .none: return request
    case .token(let token):
      try Kubernetes.checkHeaderValue(token, from: "the token in the kubeconfig")
      authorization = .bearer(token)
    case .tokenFile(let path, let fallback):
      let token = try token(in: path, fallback: fallback, files: context.files)
      let source = token == fallback ? "the kubeconfig" : path.escapingControls
      try Kubernetes.checkHeaderValue(token, from: "the token in \(source)")
      authorization = .bearer(token)
    case .basic(let user, let password): authorization = .basic(user: user, password: password)
    case .plugin(let plugin):
      let credential = try await plugin.credential(in: context)
      if let certificate = credential.certificate {
        request.tls.certificatePEM = certificate.chain
        request.tls.privateKeyPEM = certificate.key.reveal()
      }
      guard let token = credential.token else { return request }
      try Kubernetes.checkHeaderValue(token, from: "the token from the credential plugin")
      authorization = .bearer(token)
    }
    return try request.authorized(by: authorization, provider: Kubernetes.declaration.name)
  }

  /// Discards credentials that the server refused. Returns false if the next request would send the same ones.
  func discardCredentials(in context: DiscoveryContext) -> Bool {
    switch credentials {
    case .none, .token, .basic: return false
    case .tokenFile: return true  // Each request reads the file.
    case .plugin(let plugin):
      plugin.cachedCredential(in: context).invalidate()
      return true
    }
  }

  /// Reads the token in a file.
  private func token(
    in path: String, fallback: Secret?, files: any FileSystem
  ) throws(DiscoveryError) -> Secret {
    let problem: String
    let remedy: String
    do {
      let text = String(decoding: try files.readUTF8(path, limit: Self.tokenFileLimit), as: UTF8.self)
      let words = text.split(whereSeparator: \.isWhitespace)
      if words.count == 1 { return Secret(String(words[0])) }
      problem = "\(path.escapingControls) \(words.isEmpty ? "is empty" : "contains more than one word")"
      remedy = "write only the token into it, on one line"
    } catch {
      problem = "\(error)"
      remedy = error.remedy(or: isFromServiceAccount ? "add kubeconfig=" : "correct tokenFile in the kubeconfig")
    }
    if let fallback { return fallback }
    throw Kubernetes.error(.noCredentials, "cannot read the token: \(problem)", remedy: remedy)
  }
}

// MARK: - Sources

extension Cluster {
  private typealias Source = CredentialChain<Cluster>.Source

  /// Returns the sources of a cluster: the given kubeconfig, or else the service account of this pod and then the files
  /// that kubectl reads.
  static func credentialChain(kubeconfig: String?) -> CredentialChain<Cluster> {
    CredentialChain(
      provider: Kubernetes.declaration.name,
      sources: kubeconfig.map { [source(kubeconfig: $0)] } ?? [serviceAccount, defaultKubeconfig],
      remedy: "add kubeconfig=, set KUBECONFIG, or run in a pod whose service account token is mounted")
  }

  private static func source(kubeconfig path: String) -> Source {
    Source(name: "kubeconfig") { context throws(DiscoveryError) in
      let file = try NamedFile(path, setting: "kubeconfig", provider: Kubernetes.declaration.name, in: context)
      guard let kubeconfig = try Kubeconfig([file.path], in: context.files) else { throw file.failure(.notFound) }
      let (cluster, origin) = try kubeconfig.currentCluster()
      return .found(cluster, origin: origin)
    }
  }

  private static let defaultKubeconfig = Source(name: "the kubeconfig") { context throws(DiscoveryError) in
    let paths: [String]
    if let value = context.environment["KUBECONFIG"] {
      // `NamedFile` throws if the variable contains a kubeconfig instead of paths.
      let list = try NamedFile(value, setting: "KUBECONFIG", provider: Kubernetes.declaration.name, in: context).path
      paths = list.split(separator: ":").map(String.init)
    } else if let home = context.environment["HOME"] {
      paths = ["\(home)/.kube/config"]
    } else {
      return .absent(reason: "neither KUBECONFIG nor HOME is set")
    }
    guard let kubeconfig = try Kubeconfig(paths, in: context.files) else {
      let names = paths.map(FileError.shownPath).joined(separator: " and ")
      return .absent(reason: "\(names) \(paths.count == 1 ? "does" : "do") not exist")
    }
    let (cluster, origin) = try kubeconfig.currentCluster()
    return .found(cluster, origin: origin)
  }

  private static let serviceAccount = Source(name: "the service account") { context throws(DiscoveryError) in
    let folder: String = serviceAccountFolder
    guard let host = context.environment["KUBERNETES_SERVICE_HOST"] else {
      return .absent(reason: "KUBERNETES_SERVICE_HOST is not set")
    }
    guard let port = context.environment["KUBERNETES_SERVICE_PORT"] else {
      return .absent(reason: "KUBERNETES_SERVICE_PORT is not set")
    }
    do throws(FileError) {
      _ = try context.files.read("\(folder)/token", limit: tokenFileLimit)
    } catch {
      // The remedy of the chain is that for a token that is not mounted.
      let remedy = error.reason == .notFound ? "" : error.remedy(or: "add kubeconfig=")
      return .absent(reason: "\(error)", remedy: remedy)
    }
    let isIPv6 = host.contains(":")
    let server = isIPv6 ? "https://[\(host)]:\(port)" : "https://\(host):\(port)"
    guard URLParts(server) != nil else {
      throw Kubernetes.error(
        .configuration,
        "KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT form an invalid URL: \(UntrustedText.excerpt(server))",
        remedy: "correct or unset these variables")
    }
    var cluster = Cluster(server: server, credentials: .tokenFile(path: "\(folder)/token", fallback: nil))
    cluster.isFromServiceAccount = true
    do throws(FileError) {
      cluster.tls.rootsPEM = String(
        decoding: try context.files.read("\(folder)/ca.crt", limit: rootsFileLimit), as: UTF8.self)
    } catch {
      cluster.rootsError = error
      context.logger.debug("k8s: \(error); using the root certificates of the system")
    }
    return .found(cluster, origin: "the service account of this pod")
  }
}
