extension RouteSetup {
  /// All setups. curl gives the same verdict for each.
  static let all = proxyCertificates + separateTrust + logins + clientCertificates + clientFiles + ciphers + names

  private static let unknown = "has a certificate that is not trusted: its chain ends at the unknown issuer"

  private static let proxyCertificates = [
    ("good", nil), ("stranger", "\(unknown) 'other'; add the certificate of the proxy's issuer"),
    ("misnamed", "for another host name: other.test; name the proxy"), ("expired", "has expired on"),
    ("client", "is not trusted: uns"), ("weak", "has a key that is too short"), ("sha1", "has a weak signature"),
  ].flatMap { (certificate: String, refusal: String?) in
    [nil, "good"].map { server in
      RouteSetup("an https proxy, \(certificate), before \(server == nil ? "http" : "https")", refusal: refusal) {
        ($0.proxyScheme, $0.proxy.certificate, $0.server.certificate) = ("https", certificate, server)
      }
    }
  }

  /// The options of an entry count for its server, and never for the proxy.
  private static let separateTrust = [
    RouteSetup("insecure, for a strange server") { ($0.isInsecure, $0.server.certificate) = (true, "stranger") },
    RouteSetup("insecure, for a strange proxy", refusal: "the proxy's issuer") {
      ($0.isInsecure, $0.proxy.certificate) = (true, "stranger")
    },
    RouteSetup("insecure, for a proxy with another name", refusal: "name the proxy") {
      ($0.isInsecure, $0.proxy.certificate) = (true, "misnamed")
    },
    RouteSetup("insecure, for a proxy with TLS 1.1", refusal: "no TLS version in common") {
      ($0.isInsecure, $0.proxy.version) = (true, "TLSv1_1")
    },
    RouteSetup("cacert has the server's issuer") { ($0.cacert, $0.server.certificate) = ("other", "stranger") },
    RouteSetup("only cacert has the proxy's issuer", refusal: "the proxy's issuer") {
      ($0.cacert, $0.machineRoots) = ("ca", "other")
    },
    RouteSetup("only the machine has the server's issuer", refusal: "\(unknown) 'ca'") { $0.cacert = "other" },
    RouteSetup("the proxy wants the entry's certificate", refusal: "requires a client certificate") {
      ($0.proxy.requiresCertificate, $0.proxy.version, $0.client) = (true, "TLSv1_2", ("good.pem", "good.key"))
    },
    RouteSetup("the proxy has a name") { $0.proxyHost = "localhost" },
  ].map { setup in
    var setup = setup
    setup.proxyScheme = "https"
    return setup
  }

  private static let logins = [
    ("d%5Cann:p%40ss%3A%2541%C3%B3@", nil), ("d%5Cann:wrong@", "refuses the user name and password in proxy-url"),
    ("", "requires a user name and password in proxy-url"),
  ].flatMap { (login: String, refusal: String?) in
    [("http", nil), ("http", "good"), ("https", nil), ("https", "good")].map { (scheme: String, server: String?) in
      RouteSetup("'\(login)' at \(scheme), before \(server == nil ? "http" : "https")", refusal: refusal) {
        ($0.proxyScheme, $0.server.certificate) = (scheme, server)
        ($0.login, $0.proxy.login) = (login, #"d\ann:p@ss:%41ó"#)
      }
    }
  }

  private static let clientCertificates =
    [
      ("client", nil), ("chain", nil), (nil, "requires a client certificate"), ("stranger", "does not accept"),
      ("expired", "does not accept"), ("server", "does not accept"), ("below", "does not accept"),
    ].flatMap { (certificate: String?, refusal: String?) in
      ["TLSv1_2", "TLSv1_3"].map { version in
        RouteSetup("the client has \(certificate ?? "no certificate"), with \(version)", refusal: refusal) {
          ($0.server.requiresCertificate, $0.server.version) = (true, version)
          $0.client = certificate.map { ("\($0).pem", "good.key") }
        }
      }
    }
    + ["http", "https", "socks5h"].map { (scheme: String) in
      RouteSetup("a client certificate through \(scheme)") {
        ($0.proxyScheme, $0.server.requiresCertificate, $0.client) = (scheme, true, ("client.pem", "good.key"))
      }
    }

  private static let clientFiles = [
    ("both.pem", "both.pem", nil), ("windows.pem", "windows.pem", nil),
    ("good.pem", "spare.key", "the private key does not belong"), ("good.pem", "locked.key", "it has a passphrase"),
    ("good.pem", "text.pem", "it is not PEM"), ("text.pem", "good.key", "cannot read the client certificate"),
  ].map { (certificate: String, key: String, refusal: String?) in
    RouteSetup("cert=\(certificate) key=\(key)", refusal: refusal) {
      ($0.server.requiresCertificate, $0.client) = (true, (certificate, key))
    }
  }

  private static let ciphers = [
    ("ECDHE-ECDSA-CHACHA20-POLY1305", nil), ("ECDHE-ECDSA-AES128-SHA", nil),
    ("ECDHE-ECDSA-NULL-SHA", "no cipher in common"), ("AECDH-AES128-SHA", "no cipher in common"),
  ].map { (cipher: String, refusal: String?) in
    RouteSetup(cipher, refusal: refusal) { ($0.server.version, $0.server.ciphers) = ("TLSv1_2", cipher) }
  }

  private static let names = [("api.test", nil), ("other.test", "for another host name")]
    .flatMap { (name: String, refusal: String?) in
      ["http", "https", "socks5h"].map { (scheme: String) in
        RouteSetup("tls_server_name=\(name) through \(scheme)", refusal: refusal) {
          ($0.proxyScheme, $0.serverName) = (scheme, name)
        }
      }
    }
}
