import FoundationEssentials
import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

/// A server with three certificates, `root`, `issuer` and `server`, and a client that trusts some of them.
struct TLSSetup: Sendable, CustomTestStringConvertible {
  /// One certificate. Its subject is its role, unless it has a `commonName`.
  struct Profile {
    var extensions: [String: String]
    var commonName: String?
    var key = "ec -pkeyopt ec_paramgen_curve:P-256"
    var digest = "sha256"
    var years = (first: 2020, last: 2099)
  }

  let testDescription: String
  /// A part of the message; nil if the server is accepted.
  let refusal: String?
  var root = Profile(extensions: ["basicConstraints": "critical,CA:true"])
  var issuer = Profile(extensions: ["basicConstraints": "critical,CA:true"])
  var server = Profile(extensions: ["subjectAltName": "DNS:api.corp.test"])
  /// The role that signs the certificate of the server.
  var signer = "issuer"
  /// The files that the server sends after its own certificate.
  var sent = ["issuer"]
  /// The files that the client trusts.
  var trusted = ["root"]
  var host = "api.corp.test"
  /// A shell command that makes further files. `certify NAME SIGNER OPTIONS` signs the request `NAME.csr`.
  var preparation = ""
  /// Further arguments of `openssl s_server`.
  var arguments: [String] = []

  init(_ description: String, refusal: String? = nil, change: (inout TLSSetup) -> Void = { _ in }) {
    (testDescription, self.refusal) = (description, refusal)
    change(&self)
  }

  /// Creates the files and starts the server. `body` gets its port, and the path of the trusted certificates.
  func run(_ body: (_ port: UInt16, _ trusted: String) async throws -> Void) async throws {
    try await withTemporaryFolder { folder in
      let environment = ["PATH": "/usr/bin:/bin"]
      _ = try await LocalCommandRunner().run(
        Command(program: "sh", arguments: ["-ec", script, "sh", folder], environment: environment))
      let port = try FreePort.find()
      let options =
        ["s_server", "-www", "-accept", "127.0.0.1:\(port)", "-cipher", "DEFAULT:@SECLEVEL=0"]
        + ["-cert", "\(folder)/server.pem", "-key", "\(folder)/server.key"]
        + (sent.isEmpty ? [] : ["-cert_chain", "\(folder)/sent.pem"])
      try await withChildProcess("openssl", arguments: options + arguments, environment: environment) { child in
        try await child.waitForLine(containing: "ACCEPT")
        try await body(port, "\(folder)/trusted.pem")
      }
    }
  }

  /// Only `openssl ca` can set both dates of a certificate.
  private var script: String {
    let certificates = [("root", root, "root"), ("issuer", issuer, "root"), ("server", server, signer)].map {
      name, profile, signer in
      """
      printf '%s\\n' '\(profile.extensions.map { "\($0)=\($1)" }.joined(separator: "\n"))' >\(name).ext
      openssl req -config /dev/null -new -newkey \(profile.key) -nodes -subj /CN=\(profile.commonName ?? name) \
      -keyout \(name).key -out \(name).csr
      certify \(name) \(signer) -md \(profile.digest) -startdate \(profile.years.first)0101000000Z \
      -enddate \(profile.years.last)0101000000Z
      """
    }
    return """
      cd "$1"
      printf '[ca]\\ndatabase=index\\nserial=serial\\npolicy=names\\n[names]\\ncommonName=supplied\\n' >ca.cnf
      certify() {
        name=$1 signer=$2; shift 2; : >index
        if [ "$name" = "$signer" ]; then set -- "$@" -selfsign; else set -- "$@" -cert "$signer.pem"; fi
        openssl ca -config ca.cnf -name ca -batch -notext -rand_serial -outdir . -keyfile "$signer.key" \
      -extfile "$name.ext" -in "$name.csr" -out "$name.pem" "$@"
      }
      \(certificates.joined(separator: "\n"))
      \(preparation)
      cat /dev/null \(sent.map { "\($0).pem" }.joined(separator: " ")) >sent.pem
      cat \(trusted.map { "\($0).pem" }.joined(separator: " ")) >trusted.pem
      """
  }
}
