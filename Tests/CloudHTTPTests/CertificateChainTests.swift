import FoundationEssentials
import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@testable import CloudHTTP

@Suite("Chains of certificates, and the remedy for each failure", .realTime, .needs("openssl"))
struct CertificateChainTests {
  private func failure(
    _ server: TLSServer, environment: Environment = [:], change: (inout TLSOptions) throws -> Void = { _ in }
  ) async throws -> String? {
    var request = CloudRequest(url: server.url)
    try change(&request.tls)
    let error = await CurlTransportTests.failure(of: request, environment: environment)
    return error.map { "\(DiscoveryError($0, in: "test", hasTLSOptions: true))" }
  }

  /// Lets `issuing` issue the server's certificate. `other` is a second issuer below the same root.
  private func addIssuers(_ authority: TestAuthority, extensions: [String] = ["basicConstraints=critical,CA:true"])
    async throws
  {
    for name in ["issuing", "other"] {
      try await authority.issue(name, by: "ca", extensions: extensions)
    }
    try await authority.issue("server", by: "issuing", extensions: ["subjectAltName=IP:127.0.0.1"])
  }

  @Test("An intermediate certificate ends a chain, wherever it is trusted")
  func intermediate() async throws {
    try await withTLSServer(preparing: { try await addIssuers($0) }) { server in
      let authority = server.authority
      let both = try authority.text("other.pem") + authority.text("issuing.pem")
      #expect(try await failure(server) { $0.rootsPEM = both } == nil)
      #expect(try await failure(server) { $0.rootsPEM = "  " + both.replacing("\n", with: " \r\n  ") } == nil)
      #expect(try await failure(server) { $0.additionalRootsPEM = both } == nil)
      #expect(try await failure(server, environment: ["SSL_CERT_FILE": authority.path("issuing.pem")]) == nil)
      try await withTestAuthority { folder in
        try FileManager.default.copyItem(atPath: authority.path("issuing.pem"), toPath: folder.path("issuing.pem"))
        try await folder.index()
        #expect(try await failure(server, environment: ["SSL_CERT_DIR": folder.folder]) == nil)
      }
      let error = try await failure(server) { $0.rootsPEM = try authority.text("other.pem") }
      #expect(error?.contains("the unknown issuer 'issuing'; set cacert=") == true, "\(error ?? "")")
    }
  }

  @Test("An expired certificate is refused with its date")
  func expired() async throws {
    try await withTLSServer(preparing: { try await $0.expireServer() }) { server in
      let error = try await failure(server) { $0.rootsPEM = try server.authority.text("ca.pem") }
      #expect(error?.contains(/has expired on 2.*; renew the certificate/) == true, "\(error ?? "")")
    }
  }

  @Test("Each mistake with names and client certificates has its own remedy")
  func remedies() async throws {
    try await withTLSServer(names: "DNS:a.example,DNS:b.example", requiresClientCertificate: true) { server in
      try await withTestAuthority { other in
        let own = server.authority
        for (name, certificate, key, expected) in [
          (
            nil, own, own,
            "name: a.example, b.example; use a name that it is valid for in the URL, or set tls_server_name="
          ),
          ("a.example", nil, nil, "requires a client certificate; add cert= and key="),
          ("a.example", other, other, "the client certificate; use a client certificate that"),
          ("a.example", own, other, "the private key does not belong to the client certificate"),
        ] as [(String?, TestAuthority?, TestAuthority?, String)] {
          let error = try await failure(server) { tls in
            (tls.rootsPEM, tls.serverName) = (try own.text("ca.pem"), name)
            (tls.certificatePEM, tls.privateKeyPEM) = (try certificate?.text("server.pem"), try key?.text("server.key"))
          }
          #expect(error?.contains(expected) == true, "\(error ?? expected)")
        }
      }
    }
  }

  @Test("A folder yields the certificates in its subfolders, but no key, and a link to itself ends")
  func folder() async throws {
    try await withTestAuthority { authority in
      let files = FileManager.default
      try files.createDirectory(atPath: authority.path("sub"), withIntermediateDirectories: false)
      try files.moveItem(atPath: authority.path("ca.pem"), toPath: authority.path("sub/ca.pem"))
      try files.createSymbolicLink(atPath: authority.path("loop"), withDestinationPath: ".")
      let pem = CertificateFolder(authority.folder).pem(in: LocalFileSystem(), withSubfolders: true)
      #expect(
        try !CertificateFolder(authority.folder).pem(in: LocalFileSystem()).contains(authority.text("sub/ca.pem")))
      #expect(try pem.contains(authority.text("sub/ca.pem")) && !pem.contains("PRIVATE"))
    }
  }
}
