import FoundationEssentials
import Glibc
import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import CloudHTTP

@Suite("TLS handshakes", .realTime, .needs("openssl"))
struct HandshakeTests {
  @Test("A refused server sees one connection, whose handshake never ends, so it gets no request")
  func noRequest() async throws {
    try await withTLSServer { server in
      var request = CloudRequest(url: server.url)
      (request.tls.rootsPEM, request.tls.serverName) = (try server.authority.text("ca.pem"), "other.example")
      #expect(await CurlTransportTests.failure(of: request)?.cause == .otherHostName)
      request.tls.serverName = nil
      let page = try await CurlTransport.with(environment: [:]) { transport in
        String(decoding: try await transport.send(request).body.collect(limit: .max), as: UTF8.self)
      }
      #expect(page.contains(" 2 server accepts (") && page.contains(" 1 server accepts that finished"), "\(page)")
    }
  }

  @Test("A connection is not used again for another name, or with other trusted certificates", .needs("python3"))
  func reuse() async throws {
    // `openssl s_server` closes each connection after one request.
    let script = """
      import http.server, ssl, sys
      http.server.SimpleHTTPRequestHandler.protocol_version = "HTTP/1.1"
      server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), http.server.SimpleHTTPRequestHandler)
      tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
      tls.load_cert_chain(*sys.argv[1:])
      server.socket = tls.wrap_socket(server.socket, server_side=True)
      print("port", server.server_port, flush=True)
      server.serve_forever()
      """
    try await withTestAuthority { authority in
      let arguments = ["-c", script, authority.path("server.pem"), authority.path("server.key")]
      try await withChildProcess("/usr/bin/python3", arguments: arguments) { server in
        let port = try await server.waitForLine(containing: "port ").dropFirst(5)
        try await CurlTransport.with(environment: ["SSL_CERT_FILE": authority.path("ca.pem")]) { transport in
          var request = CloudRequest(url: "https://127.0.0.1:\(port)/")
          _ = try await transport.send(request).body.collect(limit: .max)
          request.tls.serverName = "other.example"
          let error = await #expect(throws: HTTPTransportError.self) { try await transport.send(request) }
          #expect(error?.cause == .otherHostName)
          request.tls.serverName = nil
          request.tls.isInsecure = true
          _ = try await transport.send(request).body.collect(limit: .max)
          request.tls.isInsecure = false
          request.tls.rootsPEM = try await withTestAuthority { try $0.text("ca.pem") }
          let refusal = await #expect(throws: HTTPTransportError.self) { try await transport.send(request) }
          #expect(refusal?.cause == .untrustedIssuer)
        }
      }
    }
  }

  /// OpenSSL always announces secure renegotiation, so the server uses GnuTLS. For `/again`, it asks to renegotiate.
  @Test(
    "Only an insecure request accepts a server without secure renegotiation, and never renegotiates", .needs("python3"))
  func legacyServer() async throws {
    let script = """
      import ctypes, socket, sys
      tls, keys = ctypes.CDLL("libgnutls.so.30"), ctypes.c_void_p()
      tls.gnutls_certificate_allocate_credentials(ctypes.byref(keys))
      tls.gnutls_certificate_set_x509_key_file(keys, sys.argv[1].encode(), sys.argv[2].encode(), 1)
      server = socket.create_server(("127.0.0.1", 0))
      print("port", server.getsockname()[1], flush=True)
      def serve(session):
          request = ctypes.create_string_buffer(4096)
          if tls.gnutls_handshake(session) < 0 or tls.gnutls_record_recv(session, request, ctypes.c_size_t(4096)) <= 0:
              return
          if b"/again" in request.value and (tls.gnutls_rehandshake(session) < 0 or tls.gnutls_handshake(session) < 0):
              return
          answer = b"HTTP/1.1 204 No Content\\r\\nConnection: close\\r\\n\\r\\n"
          tls.gnutls_record_send(session, answer, ctypes.c_size_t(len(answer)))
      while True:
          with server.accept()[0] as client:
              session = ctypes.c_void_p()
              tls.gnutls_init(ctypes.byref(session), 1)
              tls.gnutls_priority_set_direct(session, b"NORMAL:-VERS-TLS1.3:%DISABLE_SAFE_RENEGOTIATION", None)
              tls.gnutls_credentials_set(session, 1, keys)
              tls.gnutls_transport_set_int2(session, client.fileno(), client.fileno())
              serve(session)
      """
    try await withTestAuthority { authority in
      let arguments = ["-c", script, authority.path("server.pem"), authority.path("server.key")]
      try await withChildProcess("/usr/bin/python3", arguments: arguments) { server in
        let url = "https://127.0.0.1:\(try await server.waitForLine(containing: "port ").dropFirst(5))/"
        var request = CloudRequest(url: url, timeout: .seconds(60), connectTimeout: .seconds(60))
        request.tls.rootsPEM = try authority.text("ca.pem")
        let refusal = try #require(await CurlTransportTests.failure(of: request))
        #expect(DiscoveryError(refusal, in: "test").remedy.contains("UnsafeLegacyServerConnect"))
        request.tls.isInsecure = true
        #expect(await CurlTransportTests.failure(of: request) == nil)
        request.url += "again"
        #expect(await CurlTransportTests.failure(of: request) != nil)
      }
    }
  }

  /// curl accepts the first two. Go accepts no common name at all.
  @Test(
    "Below an issuer with name constraints, a common name does not count",
    arguments: [("*.corp.test", "api.corp.test"), ("vcenter", "vcenter"), ("api.other.test", "api.other.test")])
  func constrainedCommonName(name: String, host: String) async throws {
    let setup = TLSSetup(name) {
      $0.root.extensions["nameConstraints"] = "critical,permitted;DNS:other.test"
      ($0.server.commonName, $0.server.extensions) = (name, ["basicConstraints": "CA:false"])
    }
    try await setup.run { port, trusted in
      var request = CloudRequest(url: "https://127.0.0.1:\(port)/")
      request.tls.serverName = host
      let error = await CurlTransportTests.failure(of: request, environment: ["SSL_CERT_FILE": trusted])
      #expect(error?.message.contains(name == host ? "lacks the alternative name DNS:" : "another host") == true)
    }
  }

  /// curl accepts it.
  @Test("An address as the common name does not count")
  func addressAsCommonName() async throws {
    let setup = TLSSetup("") {
      ($0.server.commonName, $0.server.extensions) = ("127.0.0.1", ["keyUsage": "digitalSignature"])
    }
    try await setup.run { port, trusted in
      let request = CloudRequest(url: "https://127.0.0.1:\(port)/")
      let error = await CurlTransportTests.failure(of: request, environment: ["SSL_CERT_FILE": trusted])
      #expect(error?.message.hasSuffix("lacks the alternative name IP:127.0.0.1") == true)
    }
  }

  @Test("A trusted issuer that is damaged is not called unknown")
  func damagedIssuer() async throws {
    try await withTLSServer { server in
      var der = try Certificate.all(in: server.authority.text("ca.pem"))[0].der
      // These bytes begin the key, which is a bit string.
      der[try #require(der.firstRange(of: [0x03, 0x42, 0x00, 0x04])).lowerBound] = 0x04
      var request = CloudRequest(url: server.url)
      request.tls.rootsPEM = "-----BEGIN CERTIFICATE-----\n\(Base64.encode(der))\n-----END CERTIFICATE-----\n"
      #expect(await CurlTransportTests.failure(of: request)?.cause == .damagedIssuer)
    }
  }

  @Test("The handshake names the host, so that the server can choose its certificate")
  func serverName() async throws {
    try await withTestAuthority(names: "DNS:second.example") { second in
      let arguments = [
        "-servername", "second.example", "-cert2", second.path("server.pem"), "-key2", second.path("server.key"),
      ]
      try await withTLSServer(arguments: arguments) { server in
        var request = CloudRequest(url: server.url)
        (request.tls.rootsPEM, request.tls.serverName) = (try second.text("ca.pem"), "second.example")
        #expect(await CurlTransportTests.failure(of: request) == nil)
      }
    }
  }

  @Test(
    "A name that is no host matches no certificate",
    arguments: [
      "", ".", ".example", "a@cloud.example", "cloud.example/", "cloud.example\0", String(repeating: "a", count: 300),
    ])
  func invalidName(_ name: String) async throws {
    try await withTLSServer { server in
      var request = CloudRequest(url: server.url)
      (request.tls.rootsPEM, request.tls.serverName) = (try server.authority.text("ca.pem"), name)
      #expect(await CurlTransportTests.failure(of: request)?.cause == .otherHostName)
    }
  }

  @Test("A certificate that hangs in an indexed folder is named, and the server is not blamed for the time")
  func hangingFolder() async throws {
    try await withTLSServer { server in
      let folder = server.authority.path("indexed")
      let files = FileManager.default
      try files.createDirectory(atPath: folder, withIntermediateDirectories: false)
      try await server.authority.index()
      let links = try files.contentsOfDirectory(atPath: server.authority.folder).filter { $0.hasSuffix(".0") }
      for link in links { try #require(mkfifo("\(folder)/\(link)", 0o600) == 0) }
      // A writer ends the reads that still wait.
      defer { for link in links { close(open("\(folder)/\(link)", O_WRONLY | O_NONBLOCK)) } }
      let request = CloudRequest(url: server.url, timeout: .seconds(600), connectTimeout: .seconds(4))
      let error = await CurlTransportTests.failure(of: request, environment: ["SSL_CERT_DIR": folder])
      #expect(error?.message.hasPrefix("cannot read the trusted certificates: \(folder)/") == true, "\(error as Any)")
    }
  }

  @Test("An issuer that is added to SSL_CERT_FILE is trusted without a restart")
  func addedIssuer() async throws {
    try await withTLSServer { server in
      try await withTestAuthority { other in
        try await CurlTransport.with(environment: ["SSL_CERT_FILE": other.path("ca.pem")]) { transport in
          await #expect(throws: HTTPTransportError.self) { try await transport.send(CloudRequest(url: server.url)) }
          try (other.text("ca.pem") + server.authority.text("ca.pem"))
            .write(toFile: other.path("ca.pem"), atomically: true, encoding: .utf8)
          #expect(try await transport.send(CloudRequest(url: server.url)).status == 200)
        }
      }
    }
  }

  @Test("An https proxy is checked for its own name, and the remedy names no option of the entry")
  func httpsProxy() async throws {
    try await withTLSServer(names: "DNS:cloud.example") { proxy in
      let environment = Environment(["HTTP_PROXY": proxy.url, "SSL_CERT_FILE": proxy.authority.path("ca.pem")])
      let request = CloudRequest(url: "http://cloud.example/")
      let failure = try #require(await CurlTransportTests.failure(of: request, environment: environment))
      #expect(
        failure.message == "the proxy 127.0.0.1:\(proxy.port) has a certificate for another host name: cloud.example")
      #expect(DiscoveryError(failure, in: "test", hasTLSOptions: true).remedy.hasPrefix("name the proxy as"))
    }
  }
}
