import CloudHTTP
import FoundationEssentials
import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@testable import ProgramTestKit

/// A real Kubernetes API server with an empty etcd, and the calls of its administrator. No node runs the pods, so
/// `makePod` sets their status.
struct RealKubernetes: Sendable {
  /// The token of a user with all permissions.
  static let administrator = "canary-administrator"
  /// The token of the user `reader`.
  static let reader = "canary-reader"
  static let program = BuiltTool.path("kubernetes/bin/kube-apiserver")
  static let etcd = BuiltTool.path("kubernetes/bin/etcd")
  static let controllers = BuiltTool.path("kubernetes/bin/kube-controller-manager")

  let port: UInt16
  let authority: TestAuthority
  fileprivate let transport: CurlTransport

  private var url: String { "https://127.0.0.1:\(port)" }

  /// Returns a kubeconfig file for this server. `user` is a YAML object with credentials.
  func kubeconfig(user: String) throws -> String {
    """
    apiVersion: v1
    kind: Config
    current-context: test
    contexts: [{name: test, context: {cluster: own, user: me}}]
    clusters: [{name: own, cluster: {server: "\(url)", certificate-authority-data: \(try base64("ca.pem"))}}]
    users: [{name: me, user: \(user)}]
    """
  }

  /// Returns a file of the certificate authority, encoded for a kubeconfig file.
  func base64(_ name: String) throws -> String { Data(try authority.text(name).utf8).base64EncodedString() }

  /// Creates an object with a POST request to `path`, and returns the response.
  @discardableResult
  func make(_ path: String, _ object: String) async throws -> String {
    try await call("POST", path, object, type: "application/json")
  }

  /// Creates a pod with a status. `metadata` is a JSON object without the braces and the name.
  func makePod(
    _ name: String, in namespace: String, metadata: String = "", address: String?, phase: String = "Running",
    isReady: Bool = true
  ) async throws {
    let path = "api/v1/namespaces/\(namespace)/pods"
    let more = metadata.isEmpty ? "" : ",\(metadata)"
    let container = #"{"name":"dkron","image":"dkron","ports":[{"name":"gossip","containerPort":8950}]}"#
    try await make(
      path, #"{"metadata":{"name":"\#(name)"\#(more)},"spec":{"nodeName":"node-1","containers":[\#(container)]}}"#)
    let condition = #"{"type":"Ready","status":"\#(isReady ? "True" : "False")"}"#
    let addresses = address.map { #","podIP":"\#($0)","podIPs":[{"ip":"\#($0)"}]"# } ?? ""
    _ = try await call(
      "PATCH", "\(path)/\(name)/status",
      #"{"status":{"phase":"\#(phase)","hostIP":"10.9.0.1","conditions":[\#(condition)]\#(addresses)}}"#,
      type: "application/merge-patch+json")
  }

  /// Creates the object of a YAML manifest in a namespace, and returns it as JSON. The server rejects unknown fields.
  func apply(_ manifest: Substring, in namespace: String) async throws -> String {
    let lines = manifest.split(separator: "\n")
    func value(_ key: String) throws -> Substring {
      try #require(lines.first { $0.hasPrefix(key) }, "no line begins with '\(key)'").dropFirst(key.count)
    }
    let version = try value("apiVersion: ")
    let folder = "\(version == "v1" ? "api" : "apis")/\(version)/namespaces/\(namespace)"
    let object = "\(try value("kind: ").lowercased())s/\(try value("  name: "))"
    return try await call(
      "PATCH", "\(folder)/\(object)?fieldManager=test", String(manifest), type: "application/apply-patch+yaml")
  }

  /// Creates the service account `default` in a namespace and returns a token for it.
  func makeServiceAccount(in namespace: String) async throws -> String {
    try await make("api/v1/namespaces/\(namespace)/serviceaccounts", #"{"metadata":{"name":"default"}}"#)
    return try await makeToken(for: "default", in: namespace)
  }

  /// Returns a new token for a service account.
  func makeToken(for account: String, in namespace: String) async throws -> String {
    struct TokenRequest: Decodable {
      struct Status: Decodable { let token: String }
      let status: Status
    }
    let response = try await make(
      "api/v1/namespaces/\(namespace)/serviceaccounts/\(account)/token", #"{"spec":{"expirationSeconds":3600}}"#)
    return try JSONDecoder().decode(TokenRequest.self, from: Data(response.utf8)).status.token
  }

  /// Runs the controller that creates the EndpointSlices of services, for as long as `body` runs.
  func withEndpointController(_ body: () async throws -> Void) async throws {
    try Data(kubeconfig(user: "{token: \(Self.administrator)}").utf8).write(to: URL(filePath: authority.path("admin")))
    let arguments = [
      "--kubeconfig=\(authority.path("admin"))", "--controllers=endpointslice-controller", "--leader-elect=false",
      "--secure-port=0",
    ]
    try await withProcess(Self.controllers, arguments) { _ in try await body() }
  }

  /// Whether the server has created its own roles and namespaces.
  fileprivate var isReady: Bool {
    get async throws { try await send("GET", "readyz", "", type: "text/plain").status == 200 }
  }

  private func call(_ method: String, _ path: String, _ body: String, type: String) async throws -> String {
    let (status, text) = try await send(method, path, body, type: type)
    try #require((200..<300).contains(status), "\(method) \(path) returned \(status): \(text)")
    return text
  }

  private func send(
    _ method: String, _ path: String, _ body: String, type: String
  ) async throws -> (status: Int, text: String) {
    var tls = TLSOptions()
    tls.rootsPEM = try authority.text("ca.pem")
    let response = try await transport.send(
      CloudRequest(
        method: method, url: "\(url)/\(path)",
        headers: [("Content-Type", type), ("Authorization", "Bearer \(Self.administrator)")], body: Array(body.utf8),
        timeout: .seconds(60), tls: tls))
    return (response.status, String(decoding: try await response.body.collect(limit: 1 << 20), as: UTF8.self))
  }
}

/// Runs an API server for as long as `body` runs, and passes it to `body` with a transport for lookups.
func withRealKubernetes<Result: Sendable>(
  _ body: (RealKubernetes, CurlTransport) async throws -> Result
) async throws -> Result {
  try await withTestAuthority(names: "IP:127.0.0.1") { authority in
    try await withEtcd(in: authority.path("etcd")) { etcd in
      let tokens = """
        \(RealKubernetes.administrator),admin,1,system:masters
        \(RealKubernetes.reader),reader,2

        """
      try Data(tokens.utf8).write(to: URL(filePath: authority.path("tokens")))
      let port = try FreePort.find()
      let arguments = [
        "etcd-servers": etcd, "bind-address": "127.0.0.1", "secure-port": "\(port)",
        "tls-cert-file": authority.path("server.pem"), "tls-private-key-file": authority.path("server.key"),
        "client-ca-file": authority.path("ca.pem"), "token-auth-file": authority.path("tokens"),
        "authorization-mode": "RBAC", "cert-dir": authority.path("certificates"),
        "service-cluster-ip-range": "10.96.0.0/24", "service-account-issuer": "https://kubernetes.default.svc",
        "service-account-key-file": authority.path("ca.pem"),
        "service-account-signing-key-file": authority.path("ca.key"),
        // Without this option, the server needs a default route. Nothing connects to the address.
        "advertise-address": "192.0.2.1",
        // This plugin rejects pods until their service account exists, and its controller does not run here.
        "disable-admission-plugins": "ServiceAccount",
      ].map { "--\($0)=\($1)" }
      return try await withProcess(
        RealKubernetes.program, arguments, environment: ["HOME": authority.folder]
      ) { process in
        try await process.waitForLine(containing: "Serving securely on", within: .seconds(180))
        return try await CurlTransport.with(environment: [:]) { transport in
          let server = RealKubernetes(port: port, authority: authority, transport: transport)
          try await eventually("a ready API server", within: .seconds(180), seen: { process.errors }) {
            try await server.isReady
          }
          return try await body(server, transport)
        }
      }
    }
  }
}

/// Runs an etcd server for as long as `body` runs, and passes its URL to `body`.
private func withEtcd<Result: Sendable>(
  in folder: String, _ body: (String) async throws -> Result
) async throws -> Result {
  let url = "http://127.0.0.1:\(try FreePort.find())"
  let peerURL = "http://127.0.0.1:\(try FreePort.find())"
  let arguments = [
    "--data-dir", folder, "--listen-client-urls", url, "--advertise-client-urls", url, "--listen-peer-urls", peerURL,
    "--initial-advertise-peer-urls", peerURL, "--initial-cluster", "default=\(peerURL)", "--unsafe-no-fsync",
  ]
  return try await withProcess(RealKubernetes.etcd, arguments) { process in
    try await process.waitForLine(containing: "ready to serve client requests")
    return try await body(url)
  }
}
