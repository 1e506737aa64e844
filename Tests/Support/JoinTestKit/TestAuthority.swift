internal import FoundationEssentials
internal import JoinDiscovery
internal import LocalSystem

/// A certificate authority with a certificate for a server. Its files are `ca.pem`, `ca.key`, `server.pem` and
/// `server.key`.
package struct TestAuthority: Sendable {
  /// The temporary folder that contains the files.
  package let folder: String

  /// Returns the path of a file in the folder.
  package func path(_ name: String) -> String { "\(folder)/\(name)" }

  /// Returns the content of a file in the folder.
  package func text(_ name: String) throws -> String {
    String(decoding: try LocalFileSystem().read(path(name), limit: 1 << 20), as: UTF8.self)
  }

  /// Adds the links with which OpenSSL finds a certificate in the folder by its hash.
  package func index() async throws { try await openssl(["rehash", folder]) }

  /// Creates `NAME.pem` and `NAME.key`, signed by the certificate `issuer`. `extensions` are those of OpenSSL.
  package func issue(_ name: String, by issuer: String, extensions: [String]) async throws {
    try await openssl(
      [
        "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2", "-subj",
        "/CN=\(name == "server" ? "cloud.example" : name)", "-CA", path("\(issuer).pem"), "-CAkey",
        path("\(issuer).key"),
        "-keyout", path("\(name).key"), "-out", path("\(name).pem"),
      ] + extensions.flatMap { ["-addext", $0] })
  }

  /// Signs `server.pem` again, so that it has expired.
  package func expireServer() async throws {
    try await openssl([
      "x509", "-x509toreq", "-in", path("server.pem"), "-key", path("server.key"), "-out", path("csr"),
    ])
    try await openssl([
      "x509", "-req", "-in", path("csr"), "-CA", path("ca.pem"), "-CAkey", path("ca.key"), "-days", "-1", "-out",
      path("server.pem"),
    ])
  }

  fileprivate func openssl(_ arguments: [String]) async throws {
    let command = Command(program: "openssl", arguments: arguments, environment: ["PATH": "/usr/bin:/bin"])
    _ = try await LocalCommandRunner().run(command)
  }
}

/// Creates an authority in a temporary folder, runs `body`, and deletes the folder. `names` are the host names and
/// addresses in the server's certificate, in the syntax of OpenSSL's `subjectAltName`.
package func withTestAuthority<Result>(
  names: String = "IP:127.0.0.1,DNS:cloud.example", _ body: (TestAuthority) async throws -> Result
) async throws -> Result {
  let folder = FileManager.default.temporaryDirectory.appending(path: "dkron-tls-\(UUID().uuidString)").path
  try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
  defer { try? FileManager.default.removeItem(atPath: folder) }
  let authority = TestAuthority(folder: folder)
  try await authority.openssl([
    "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2",
    "-subj", "/CN=dkron test authority", "-keyout", authority.path("ca.key"), "-out", authority.path("ca.pem"),
  ])
  try await authority.issue(
    "server", by: "ca", extensions: ["subjectAltName=\(names)", "basicConstraints=critical,CA:FALSE"])
  return try await body(authority)
}
