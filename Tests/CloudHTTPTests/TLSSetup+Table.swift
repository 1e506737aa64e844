extension TLSSetup {
  /// All setups. curl gives the same verdict for each.
  static let all = trust + defects + authorities + constraints + names + algorithms

  private static let otherName = "for another host name"
  private static let unknown = "its chain ends at the unknown issuer"

  /// Returns a setup for each place of a certificate. `refusal` gets the words with which a message names the place.
  private static func everywhere(
    _ description: String, except accepted: Set<String> = [], withServer: Bool = true,
    refusal: (String) -> String?, change: (inout Profile) -> Void
  ) -> [TLSSetup] {
    let places: [(String, WritableKeyPath<TLSSetup, Profile>, String)] = [
      ("the server", \.server, "root"), ("a trusted server", \.server, "server"), ("an issuer", \.issuer, "root"),
      ("a trusted issuer", \.issuer, "issuer"), ("the root", \.root, "root"),
    ]
    return places.dropFirst(withServer ? 0 : 2).map { place, profile, trusted in
      let subject =
        profile == \.server ? "that" : "from the issuer '\(profile == \.root ? "root" : "issuer")', whose certificate"
      return TLSSetup("\(description): \(place)", refusal: accepted.contains(place) ? nil : refusal(subject)) {
        change(&$0[keyPath: profile])
        $0.trusted = [trusted]
      }
    }
  }

  private static let trust = [
    TLSSetup("the root is trusted"),
    TLSSetup("the root is also sent") { $0.sent = ["root", "issuer"] },
    TLSSetup("the issuer is trusted") { $0.trusted = ["issuer"] },
    TLSSetup("the issuer is trusted, and not sent") { ($0.trusted, $0.sent) = (["issuer"], []) },
    TLSSetup("the server is trusted") { $0.trusted = ["server"] },
    TLSSetup("a self-signed server is trusted") { ($0.signer, $0.sent, $0.trusted) = ("server", [], ["server"]) },
    TLSSetup("a self-signed server", refusal: "\(unknown) 'server', which is the server itself") {
      ($0.signer, $0.sent) = ("server", [])
    },
    TLSSetup("the issuer is missing", refusal: "\(unknown) 'issuer'") { $0.sent = [] },
    TLSSetup("a root that is only sent", refusal: "\(unknown) 'root'") {
      ($0.signer, $0.sent, $0.trusted) = ("root", ["root"], ["issuer"])
    },
    TLSSetup(
      "a root with the same name and another key", refusal: "'root', and the trusted certificate of this name is"
    ) {
      $0.preparation = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=root -keyout other.key -out root.pem"
    },
    TLSSetup("a trusted issuer beside its expired root") {
      ($0.root.years.last, $0.trusted) = (2021, ["root", "issuer"])
    },
    TLSSetup("a renewed root after the expired one") {
      ($0.root.years.last, $0.trusted) = (2021, ["old", "root"])
      $0.preparation = "cp root.pem old.pem; certify root root -md sha256 -days 9"
    },
    TLSSetup("a root that spells its name in other letters") {
      $0.preparation = "openssl req -x509 -key root.key -subj /CN=ROOT -out root.pem"
    },
    TLSSetup("a root with a byte order mark, in the middle of a file") {
      ($0.preparation, $0.trusted) = (
        #"printf '\357\273\277' >mark.pem; cp server.key key.pem"#, ["key", "mark", "root"]
      )
    },
    TLSSetup("a root with settings that trust it") {
      $0.preparation = "openssl x509 -in root.pem -addtrust serverAuth -out root.pem"
    },
    TLSSetup("a root with settings that reject it", refusal: "is not trusted: certificate rejected") {
      $0.preparation = "openssl x509 -in root.pem -addreject serverAuth -out root.pem"
    },
  ]

  private static let defects = [
    everywhere(
      "expired", refusal: { "\($0) has expired on 2021-01-01T00:00:00Z; \($0 == "that" ? "renew" : "replace")" }
    ) { $0.years.last = 2021 },
    everywhere("not yet valid", refusal: { "\($0) is not valid before 2098-01-01T00:00:00Z" }) {
      $0.years.first = 2098
    },
    everywhere("for servers", refusal: { _ in nil }) { $0.extensions["extendedKeyUsage"] = "serverAuth" },
    everywhere("only for clients", refusal: { "\($0) is not trusted: uns" }) {
      $0.extensions["extendedKeyUsage"] = "clientAuth"
    },
    everywhere("an unknown critical extension", refusal: { "\($0) is not trusted: unhandled critical" }) {
      $0.extensions["1.2.3.4"] = "critical,ASN1:NULL"
    },
  ].flatMap(\.self)

  private static let authorities =
    [
      everywhere(
        "no authority", withServer: false, refusal: { "\($0) is not trusted: invalid CA certificate; issue it" }
      ) {
        $0.extensions["basicConstraints"] = "critical,CA:false"
      },
      everywhere("not for signing certificates", withServer: false, refusal: { "\($0) is not trusted" }) {
        $0.extensions["keyUsage"] = "critical,digitalSignature"
      },
      everywhere(
        "no issuer below it", except: ["an issuer", "a trusted issuer"], withServer: false,
        refusal: { "\($0) is not trusted: path length" }
      ) { $0.extensions["basicConstraints"] = "critical,CA:true,pathlen:0" },
    ].flatMap(\.self)
    + ["root", "issuer"].map { trusted in
      TLSSetup("a second issuer below one that forbids it, with a trusted \(trusted)", refusal: "path length") {
        $0.issuer.extensions["basicConstraints"] = "critical,CA:true,pathlen:0"
        ($0.sent, $0.trusted) = (["below", "issuer"], [trusted])
        $0.preparation = """
          openssl req -new -newkey ed25519 -nodes -subj /CN=below -keyout below.key -out below.csr; cp root.ext below.ext
          certify below issuer -md sha256 -days 9; certify server below -md default -days 9
          """
      }
    }

  private static let constraints = [
    ("permitted;DNS:corp.test", "api.corp.test", nil), ("permitted;DNS:other.test", "api.corp.test", "permitted"),
    ("excluded;DNS:corp.test", "api.corp.test", "excluded"), ("permitted;IP:10.0.0.0/255.0.0.0", "10.0.0.1", nil),
    ("permitted;IP:11.0.0.0/255.0.0.0", "10.0.0.1", "permitted"),
  ].flatMap { (limit: String, host: String, violation: String?) in
    everywhere(limit, withServer: false, refusal: { _ in violation.map { "\($0) subtree violation" } }) {
      $0.extensions["nameConstraints"] = "critical,\(limit)"
    }.map { setup in
      var setup = setup
      (setup.host, setup.server.extensions) = (host, ["subjectAltName": "DNS:api.corp.test,IP:10.0.0.1"])
      return setup
    }
  }

  /// The common name is always `api.corp.test`. The server and the proxies are at 127.0.0.1.
  private static let names = [
    ("DNS:API.Corp.Test", "api.corp.test", nil), ("DNS:api.corp.test", "api.corp.test.", nil),
    ("DNS:a.test,IP:10.0.0.1,DNS:b.test", "api.corp.test", "\(otherName): a.test, b.test, 10.0.0.1; use a name"),
    ("DNS:*.corp.test", "api.corp.test", nil), ("DNS:*.corp.test", "xn--bcher-kva.corp.test", nil),
    ("DNS:*.corp.test", "corp.test", otherName), ("DNS:*.corp.test", "a.b.corp.test", otherName),
    ("DNS:a*.corp.test", "api.corp.test", otherName), ("DNS:api.*.test", "api.corp.test", otherName),
    ("DNS:*.test", "corp.test", otherName), ("DNS:*.test", "a_b.test", otherName),
    ("DNS:a_b.corp.test", "a_b.corp.test", nil), ("DNS:*.corp.test", "a_b.corp.test", nil),
    ("DNS:*.a_b.test", "api.a_b.test", nil), ("DNS:*.corp.test", "a.b_c.corp.test", otherName),
    ("IP:10.0.0.1", "10.0.0.1", nil), ("IP:fd00::1", "fd00::1", nil), ("IP:10.0.0.2", "10.0.0.1", otherName),
    ("DNS:10.0.0.1", "10.0.0.1", "lacks the alternative name IP:10.0.0.1"),
    ("IP:127.0.0.1", "10.0.0.1", "\(otherName): 127.0.0.1"),
    ("IP:127.0.0.1", "localhost", otherName), ("IP:127.0.0.1", "api.corp.test", otherName),
    ("email:a@corp.test", "api.corp.test", nil), (nil, "api.corp.test", nil),
    (nil, "other.test", "\(otherName): api.corp.test"),
  ].map { (names: String?, host: String, refusal: String?) in
    TLSSetup("\(names ?? "only a common name") for \(host)", refusal: refusal) {
      ($0.host, $0.server.commonName) = (host, "api.corp.test")
      $0.server.extensions = ["basicConstraints": "CA:false"]
      $0.server.extensions["subjectAltName"] = names
    }
  }

  private static let algorithms =
    [
      everywhere("RSA with 1024 bits", refusal: { "\($0) has a key that is too short; replace" }) {
        $0.key = "rsa:1024"
      },
      // Nothing relies on the signature of the last certificate in a chain.
      everywhere(
        "SHA-1", except: ["a trusted issuer", "the root"], refusal: { "\($0) has a weak signature" }
      ) { $0.digest = "sha1" },
    ].flatMap(\.self)
    + ["-tls1_2", "-tls1_3"].flatMap { version in
      ["rsa:2048", "ed25519", "ec -pkeyopt ec_paramgen_curve:P-384", "ec -pkeyopt ec_paramgen_curve:P-521"].map { key in
        TLSSetup("\(key) with \(version)") { ($0.server.key, $0.arguments) = (key, [version]) }
      }
    }
    + ["-tls1", "-tls1_1"].map { version in
      TLSSetup(version, refusal: "no TLS version in common with this machine; enable TLS 1.2") {
        $0.arguments = [version]
      }
    } + [
      TLSSetup("MD5", refusal: "that has a weak signature") { ($0.issuer.key, $0.server.digest) = ("rsa:2048", "md5") },
      TLSSetup("a handshake that is signed with SHA-1", refusal: "has no cipher in common") {
        ($0.server.key, $0.arguments) = (
          "rsa:2048", ["-tls1_2", "-sigalgs", "RSA+SHA1", "-cipher", "ECDHE:@SECLEVEL=0"]
        )
      },
    ]
}
