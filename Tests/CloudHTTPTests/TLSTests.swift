import CloudHTTP
import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite("Trusted certificates", .realTime, .needs("openssl"))
struct TLSTests {
  @Test("Certificates in SSL_CERT_FILE are trusted")
  func certFile() async throws {
    try await withTLSServer { server in
      let error = await CurlTransportTests.failure(
        of: CloudRequest(url: server.url), environment: ["SSL_CERT_FILE": server.authority.path("ca.pem")]
      )
      #expect(error == nil)
    }
  }

  @Test("Certificates in the folders of SSL_CERT_DIR are trusted, and other files are ignored")
  func certDir() async throws {
    try await withTLSServer { server in
      let error = await CurlTransportTests.failure(
        of: CloudRequest(url: server.url), environment: ["SSL_CERT_DIR": "/nonexistent:\(server.authority.folder)"]
      )
      #expect(error == nil)
    }
  }

  /// `openssl rehash` indexes a folder: it adds links whose names are the hashes of the certificates.
  @Test("In an indexed folder, the certificate is found by its hash")
  func indexedFolder() async throws {
    try await withTLSServer { server in
      try await server.authority.index()
      // SSL_CERT_FILE is read only if the index does not contain the certificate.
      let error = await CurlTransportTests.failure(
        of: CloudRequest(url: server.url),
        environment: ["SSL_CERT_DIR": server.authority.folder, "SSL_CERT_FILE": "/nonexistent/ca.pem"])
      #expect(error == nil)
    }
  }

  @Test("A certificate that is not in the index is found in SSL_CERT_FILE, another folder or the request")
  func outsideIndex() async throws {
    try await withTLSServer { server in
      try await withTestAuthority { other in
        try await other.index()
        let file = server.authority.path("ca.pem")
        var request = CloudRequest(url: server.url)
        #expect(
          await CurlTransportTests.failure(
            of: request, environment: ["SSL_CERT_DIR": other.folder, "SSL_CERT_FILE": file]) == nil)
        #expect(
          await CurlTransportTests.failure(
            of: request, environment: ["SSL_CERT_DIR": "\(other.folder):\(server.authority.folder)"]) == nil)
        #expect(
          await CurlTransportTests.failure(of: request, environment: ["SSL_CERT_DIR": other.folder])?.code == .tls)
        request.tls.additionalRootsPEM = try server.authority.text("ca.pem")
        #expect(await CurlTransportTests.failure(of: request, environment: ["SSL_CERT_DIR": other.folder]) == nil)
      }
    }
  }

  @Test("The certificate of an https proxy must also be trusted")
  func proxy() async throws {
    try await withTLSServer { server in
      let request = CloudRequest(url: "http://cloud.example/")
      var environment = ["HTTP_PROXY": server.url, "SSL_CERT_FILE": server.authority.path("ca.pem")]
      #expect(await CurlTransportTests.failure(of: request, environment: Environment(environment)) == nil)
      environment["SSL_CERT_FILE"] = nil
      #expect(await CurlTransportTests.failure(of: request, environment: Environment(environment))?.code == .tls)
    }
  }

  @Test("A certificate of an unknown issuer is refused immediately")
  func unknownIssuer() async throws {
    try await withTLSServer { server in
      // If the client repeated a failed handshake, it would do so until one of these timeouts.
      let request = CloudRequest(url: server.url, timeout: .seconds(600), connectTimeout: .seconds(600))
      let error = try await withDeadline(for: "the refusal") { await CurlTransportTests.failure(of: request) }
      #expect(error?.code == .tls)
      #expect(
        error?.message == """
          127.0.0.1:\(server.port) has a certificate that is not trusted: its chain ends at the unknown issuer \
          'dkron test authority'
          """)
    }
  }

  @Test("If a port does not use TLS, the remedy is http instead of https")
  func plaintext() async throws {
    let server = try LoopbackListener()
    let answer = Task.detached { server.respondOnce("HTTP/1.1 400 Bad Request\r\ncontent-length: 0\r\n\r\n") }
    let error = try #require(
      await CurlTransportTests.failure(of: CloudRequest(url: "https://127.0.0.1:\(server.port)/")))
    #expect(error.code == .plaintext)
    #expect(error.message == "127.0.0.1:\(server.port) does not use TLS on this port")
    #expect(DiscoveryError(error, in: "x").remedy.hasPrefix("write http:// instead of https://"))
    await answer.value
  }

  @Test("A request can replace or extend the root certificates", arguments: [true, false])
  func ownRoots(replacesOthers: Bool) async throws {
    try await withTLSServer { server in
      var request = CloudRequest(url: server.url)
      if replacesOthers {
        request.tls.rootsPEM = try server.authority.text("ca.pem")
      } else {
        request.tls.additionalRootsPEM = try server.authority.text("ca.pem")
      }
      #expect(await CurlTransportTests.failure(of: request) == nil)
    }
  }

  @Test("An insecure request accepts any certificate")
  func insecure() async throws {
    try await withTLSServer { server in
      var request = CloudRequest(url: server.url)
      request.tls.isInsecure = true
      #expect(await CurlTransportTests.failure(of: request) == nil)
    }
  }

  @Test("The certificate must be for the host in the URL, or for the server name that the request sets")
  func names() async throws {
    try await withTLSServer(names: "DNS:cloud.example") { server in
      let roots = try server.authority.text("ca.pem")
      var request = CloudRequest(url: "https://localhost:\(server.port)/")
      request.tls.rootsPEM = roots
      let error = await CurlTransportTests.failure(of: request)
      #expect(error?.code == .tls)
      #expect(error?.message == "localhost:\(server.port) has a certificate for another host name: cloud.example")
      request.tls.serverName = "cloud.example"
      #expect(await CurlTransportTests.failure(of: request) == nil)
    }
  }

  @Test("A server can require a client certificate")
  func clientCertificate() async throws {
    try await withTLSServer(requiresClientCertificate: true) { server in
      var request = CloudRequest(url: server.url)
      request.tls.rootsPEM = try server.authority.text("ca.pem")
      let error = await CurlTransportTests.failure(of: request)
      #expect(error?.code == .tls)
      #expect(error?.message == "127.0.0.1:\(server.port) requires a client certificate")
      request.tls.certificatePEM = try server.authority.text("server.pem")
      request.tls.privateKeyPEM = try server.authority.text("server.key")
      #expect(await CurlTransportTests.failure(of: request) == nil)
    }
  }

  @Test("If a server cannot parse the TLS handshake and closes the connection, that may be temporary")
  func plaintextServer() async throws {
    try await withFakeHTTPServer(answering: { _ in .text(200, "ok") }) { server in
      let error = await CurlTransportTests.failure(of: CloudRequest(url: "https://127.0.0.1:\(server.port)/"))
      #expect(error?.code == .closed)
      #expect(error?.message.contains("127.0.0.1:\(server.port)") == true)
    }
  }

  @Test(
    "If SSL_CERT_FILE or SSL_CERT_DIR contains no certificate, the error for an unknown issuer names the variable",
    arguments: [
      (["SSL_CERT_FILE": "/nonexistent/ca.pem"], "SSL_CERT_FILE: /nonexistent/ca.pem does not exist"),
      (["SSL_CERT_FILE": "/etc/hostname"], "SSL_CERT_FILE: no PEM certificate in /etc/hostname"),
      (["SSL_CERT_DIR": "/nonexistent"], "SSL_CERT_DIR: no PEM certificate in /nonexistent"),
    ])
  func invalidVariables(_ environment: [String: String], _ message: String) async throws {
    let error = try await withTLSServer { server in
      await CurlTransportTests.failure(of: CloudRequest(url: server.url), environment: Environment(environment))
    }
    #expect(error?.code == .misconfigured)
    #expect(error?.message.hasPrefix(message) == true, "\(error?.message ?? "no error")")
  }
}
