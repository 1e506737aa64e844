/// An HTTPS server on 127.0.0.1. It is the program `openssl s_server`, which answers every request with a status page.
package struct TLSServer: Sendable {
  /// The port on 127.0.0.1.
  package let port: UInt16
  /// The authority that has issued its certificate.
  package let authority: TestAuthority
  /// The URL of the status page.
  package var url: String { "https://127.0.0.1:\(port)/" }
}

/// Starts a server, runs `body`, and stops the server. `names` are the host names and addresses in its certificate, in
/// the syntax of OpenSSL's `subjectAltName`. `arguments` are for `s_server`. `prepare` can replace the certificate.
package func withTLSServer<Result: Sendable>(
  names: String = "IP:127.0.0.1,DNS:cloud.example", requiresClientCertificate: Bool = false, arguments: [String] = [],
  preparing prepare: (TestAuthority) async throws -> Void = { _ in },
  _ body: (TLSServer) async throws -> Result
) async throws -> Result {
  try await withTestAuthority(names: names) { authority in
    try await prepare(authority)
    let port = try FreePort.find()
    var arguments = arguments
    arguments.insert(
      contentsOf: [
        "s_server", "-www", "-accept", "127.0.0.1:\(port)", "-cert", authority.path("server.pem"), "-key",
        authority.path("server.key"),
      ], at: 0)
    if requiresClientCertificate {
      arguments += ["-Verify", "2", "-CAfile", authority.path("ca.pem"), "-verify_return_error"]
    }
    return try await withChildProcess(
      "openssl", arguments: arguments, environment: ["PATH": "/usr/bin:/bin"]
    ) { child in
      try await child.waitForLine(containing: "ACCEPT")
      return try await body(TLSServer(port: port, authority: authority))
    }
  }
}
