import CloudHTTP
import FoundationEssentials
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// The merged content of kubeconfig files (https://kubernetes.io/docs/reference/config-api/kubeconfig.v1/).
struct Kubeconfig {
  private var clusters: [String: YAMLSection] = [:]
  private var users: [String: YAMLSection] = [:]
  private var contexts: [String: YAMLSection] = [:]
  private var currentContext: String?
  /// The paths of the files that exist.
  private var paths: [String] = []
  private let files: any FileSystem

  /// Reads and merges files; nil if none of them exists. As in kubectl, the first file that defines a name takes
  /// precedence.
  init?(_ paths: [String], in files: any FileSystem) throws(DiscoveryError) {
    self.files = files
    for path in paths where !self.paths.contains(path) {
      guard let file = try YAMLSection(file: path, provider: Kubernetes.declaration.name, in: files) else { continue }
      self.paths.append(path)
      clusters.merge(try Self.items("cluster", in: file)) { first, _ in first }
      users.merge(try Self.items("user", in: file)) { first, _ in first }
      contexts.merge(try Self.items("context", in: file)) { first, _ in first }
      if currentContext == nil { currentContext = try file.text("current-context") }
    }
    if self.paths.isEmpty { return nil }
  }

  /// Returns the items of the list `clusters`, `users` or `contexts` by their names. `kind` is `cluster`, `user` or
  /// `context`.
  private static func items(_ kind: String, in file: YAMLSection) throws(DiscoveryError) -> [String: YAMLSection] {
    var items: [String: YAMLSection] = [:]
    for item in try file.sections("\(kind)s") {
      guard let name = try item.text("name") else {
        throw item.error("a \(kind) has no name", remedy: "add its name, or remove it")
      }
      // An item such as `- name: ops` has no section `user`. The item itself then serves as an empty section, because
      // `name` is not a key of the sections.
      if items[name] == nil { items[name] = try item.section(kind) ?? item }
    }
    return items
  }

  /// Returns the cluster of the current context, with the credentials of its user. `origin` names the context and the
  /// files.
  func currentCluster() throws(DiscoveryError) -> (cluster: Cluster, origin: String) {
    guard let currentContext else {
      throw error("current-context is missing", remedy: "choose a context: kubectl config use-context NAME")
    }
    let name = UntrustedText.excerpt(currentContext, limit: 60)
    guard let context = contexts[currentContext] else {
      throw error("context '\(name)' is not defined", remedy: "choose another: kubectl config use-context NAME")
    }
    guard let clusterName = try context.text("cluster"), let section = clusters[clusterName] else {
      throw error("the cluster of context '\(name)' is not defined", remedy: "correct the cluster of that context")
    }
    var cluster = try cluster(section)
    cluster.namespace = try context.text("namespace")
    if let userName = try context.text("user") {
      guard let user = users[userName] else {
        throw error("the user of context '\(name)' is not defined", remedy: "correct the user of that context")
      }
      try addClientCertificate(of: user, to: &cluster.tls)
      cluster.impersonationHeaders = try impersonationHeaders(of: user)
      cluster.credentials = try credentials(of: user, for: cluster, clusterSection: section)
    }
    return (cluster, "context \(name) of \(paths.joined(separator: ", ").escapingControls)")
  }

  private func error(_ message: String, remedy: String) -> DiscoveryError {
    Kubernetes.error(.configuration, "\(paths.joined(separator: ", ").escapingControls): \(message)", remedy: remedy)
  }

  // MARK: - Cluster

  private func cluster(_ section: YAMLSection) throws(DiscoveryError) -> Cluster {
    guard let server = try section.text("server") else {
      throw section.error("the cluster has no server", remedy: "add server: https://host:port")
    }
    // kubectl accepts a server without a scheme, but may then use http and send no credentials. Here, the scheme is
    // required.
    guard let server = URLParts(server)?.base else {
      throw section.error(at: "server", "server is not an http or https URL", remedy: "write it as https://host:port")
    }
    var cluster = Cluster(server: server)
    cluster.tls.rootsPEM = try section.pem("certificate-authority", files: files)
    cluster.tls.serverName = try section.text("tls-server-name")
    cluster.tls.isInsecure = try section.flag("insecure-skip-tls-verify") ?? false
    if cluster.tls.isInsecure, cluster.tls.rootsPEM != nil {
      throw section.error(
        "the cluster has both certificate-authority and insecure-skip-tls-verify",
        remedy: "remove insecure-skip-tls-verify")
    }
    if let proxy = try section.secret("proxy-url") {
      cluster.proxy = ProxyOverride(url: proxy, source: "proxy-url in \(section.path.escapingControls)")
    }
    return cluster
  }

  // MARK: - User

  private func addClientCertificate(of user: YAMLSection, to tls: inout TLSOptions) throws(DiscoveryError) {
    tls.certificatePEM = try user.pem("client-certificate", files: files)
    tls.privateKeyPEM = try user.pem("client-key", files: files)
    if (tls.certificatePEM == nil) != (tls.privateKeyPEM == nil) {
      let missing = tls.certificatePEM == nil ? "client-certificate" : "client-key"
      throw user.error(
        "\(missing) is missing", remedy: "add it: a client certificate needs both client-certificate and client-key")
    }
  }

  /// Returns the credentials of a user. As in kubectl, a plugin is used only if the user has no other credentials.
  private func credentials(
    of user: YAMLSection, for cluster: Cluster, clusterSection: YAMLSection
  ) throws(DiscoveryError) -> Cluster.Credentials {
    let idToken = try idToken(of: user)
    let token = try user.secret("token") ?? idToken
    let tokenFile = try user.filePath("tokenFile")
    let name = try user.text("username")
    let password = try user.secret("password")
    if name != nil || password != nil {
      if token != nil || tokenFile != nil {
        throw user.error("the user has both a token and a password", remedy: "remove one of them")
      }
      return .basic(user: name ?? "", password: password ?? Secret(""))
    }
    if let tokenFile { return .tokenFile(path: tokenFile, fallback: token) }
    if let token { return .token(token) }
    guard cluster.tls.certificatePEM == nil, let exec = try user.section("exec") else { return .none }
    return .plugin(try ExecPlugin(exec, cluster: cluster, clusterSection: clusterSection))
  }

  /// Returns the token of a user who signed in with OpenID Connect. Only kubectl can renew this token.
  private func idToken(of user: YAMLSection) throws(DiscoveryError) -> Secret? {
    guard let provider = try user.section("auth-provider") else { return nil }
    guard try provider.text("name") == "oidc" else {
      throw provider.error(
        "Kubernetes has removed this auth-provider", remedy: "use the exec plugin of the same cloud instead")
    }
    guard let token = try provider.section("config")?.secret("id-token") else {
      throw provider.error(
        "the auth-provider has no id-token", remedy: "sign in with kubectl, or use an exec plugin")
    }
    return token
  }

  /// Returns the headers that request the permissions of another user
  /// (https://kubernetes.io/docs/reference/access-authn-authz/authentication/#user-impersonation).
  private func impersonationHeaders(of user: YAMLSection) throws(DiscoveryError) -> [(name: String, value: String)] {
    var headers: [(name: String, value: String)] = []
    let name = try user.text("as")
    if let name { headers.append(("Impersonate-User", name)) }
    if let uid = try user.text("as-uid") { headers.append(("Impersonate-Uid", uid)) }
    headers += try user.texts("as-groups").map { ("Impersonate-Group", $0) }
    if let extra = try user.section("as-user-extra") {
      for key in extra.keys {
        let header = "Impersonate-Extra-\(PercentEncoding.encode(key.lowercased()))"
        headers += try extra.texts(key).map { (header, $0) }
      }
    }
    if name == nil, !headers.isEmpty {
      throw user.error(
        "as-uid, as-groups or as-user-extra is given without 'as'", remedy: "add 'as' with the name of the user")
    }
    // Header values consist of printable ASCII characters.
    guard headers.allSatisfy({ $0.value.utf8.allSatisfy { (0x20...0x7E).contains($0) } }) else {
      throw user.error(
        "a value of 'as', as-uid, as-groups or as-user-extra contains a line break, a tab or a non-ASCII character",
        remedy: "remove that character")
    }
    return headers
  }
}

// MARK: - Files

extension YAMLSection {
  /// Returns the path for a key; nil if it is missing.
  fileprivate func filePath(_ key: String) throws(DiscoveryError) -> String? {
    guard let path = try text(key) else { return nil }
    if FileError.looksLikeContent(path) {
      throw error(
        at: key, "\(key) contains the content of a file, not its path",
        remedy: "write it into a file, and set \(key) to its path")
    }
    return resolvedPath(path)
  }

  /// Resolves a relative path against the folder of this file. An absolute path stays unchanged.
  func resolvedPath(_ path: String) -> String {
    guard !path.hasPrefix("/"), let slash = self.path.lastIndex(of: "/") else { return path }
    return self.path[...slash] + path
  }

  /// Returns certificates or a private key in PEM format: the decoded value of `KEY-data`, or the content of the file
  /// whose path is the value of `KEY`.
  fileprivate func pem(_ key: String, files: any FileSystem) throws(DiscoveryError) -> String? {
    let dataKey = "\(key)-data"
    let path = try filePath(key)
    if let text = try text(dataKey) {
      if path != nil { throw error(at: key, "\(key) and \(dataKey) are both given", remedy: "remove one of them") }
      guard let data = Data(base64Encoded: text.filter { !$0.isWhitespace }),
        let pem = String(validating: data, as: UTF8.self)
      else {
        throw error(at: dataKey, "\(dataKey) is not a base64-encoded PEM file", remedy: "encode the PEM file in base64")
      }
      return pem
    }
    guard let path else { return nil }
    do {
      return String(decoding: try files.readUTF8(path, limit: Self.fileLimit), as: UTF8.self)
    } catch {
      throw self.error(at: key, "\(key): \(error)", remedy: error.remedy(or: "correct the path"))
    }
  }
}
