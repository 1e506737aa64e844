import FoundationEssentials
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

/// A server, maybe a proxy before it, and the settings of a client.
///
/// Certificates are named by their files. The authority `ca` has issued all but `stranger`, which is from `other`.
struct RouteSetup: Sendable, CustomTestStringConvertible {
  /// The TLS settings of a server or proxy, for Python's module `ssl`.
  struct Listener: Encodable {
    /// Nil for a port without TLS.
    var certificate: String? = "good"
    var version = "TLSv1_3"
    var ciphers = "DEFAULT"
    var requiresCertificate = false
    /// The user name and password that a proxy requires.
    var login: String?
  }

  let testDescription: String
  /// A part of the message; nil if the request succeeds.
  let refusal: String?
  var server = Listener()
  var proxy = Listener()
  /// Nil for a direct connection.
  var proxyScheme: String?
  var proxyHost = "127.0.0.1"
  /// The login in the URL of the proxy.
  var login = ""
  var machineRoots = "ca"
  var cacert: String?
  var isInsecure = false
  var serverName: String?
  /// The files of the client.
  var client: (certificate: String, key: String)?

  init(_ description: String, refusal: String? = nil, change: (inout RouteSetup) -> Void = { _ in }) {
    (testDescription, self.refusal) = (description, refusal)
    change(&self)
  }

  /// Starts the servers. `body` gets the request, the variables, and the arguments with which curl does the same.
  func run(_ body: (CloudRequest, Environment, _ curl: [String]) async throws -> Void) async throws {
    try await withTemporaryFolder { folder in
      for (name, content) in try await Self.files.value { try content.write(to: URL(filePath: "\(folder)/\(name)")) }
      var proxy = proxy
      if proxyScheme != "https" { proxy.certificate = nil }
      let listeners = String(decoding: try JSONEncoder().encode([server, proxy]), as: UTF8.self)
      try await withChildProcess("/usr/bin/python3", arguments: ["-c", Self.servers, folder, listeners]) { child in
        let ports = try await child.waitForLine(containing: "ports ").split(separator: " ")
        try await withTunnelProxy { socks in
          let proxyPort = proxyScheme == "socks5h" ? "\(socks.port)" : ports[2]
          let proxyURL = proxyScheme.map { "\($0)://\(login)\(proxyHost):\(proxyPort)" }
          try await body(
            request(to: ports[1], through: proxyURL, in: folder),
            ["SSL_CERT_FILE": "\(folder)/\(machineRoots).pem"], curl(to: ports[1], through: proxyURL, in: folder))
        }
      }
    }
  }

  private var scheme: String { server.certificate == nil ? "http" : "https" }

  private func request(to port: Substring, through proxyURL: String?, in folder: String) throws -> CloudRequest {
    func text(_ name: String) throws -> String { try String(contentsOfFile: "\(folder)/\(name)", encoding: .utf8) }
    var request = CloudRequest(
      url: "\(scheme)://127.0.0.1:\(port)/", timeout: .seconds(60), connectTimeout: .seconds(60))
    request.proxy = proxyURL.map { ProxyOverride(url: Secret($0), source: "proxy-url") }
    request.tls.rootsPEM = try cacert.map { try text("\($0).pem") }
    request.tls.isInsecure = isInsecure
    request.tls.serverName = serverName
    request.tls.certificatePEM = try client.map { try text($0.certificate) }
    request.tls.privateKeyPEM = try client.map { try text($0.key) }
    return request
  }

  private func curl(to port: Substring, through proxyURL: String?, in folder: String) -> [String] {
    var arguments = ["-q", "-fsS", "--max-time", "60", "\(scheme)://\(serverName ?? "127.0.0.1"):\(port)/"]
    arguments += ["--cacert", "\(folder)/\(cacert ?? machineRoots).pem"]
    arguments += ["--proxy", proxyURL ?? "", "--proxy-cacert", "\(folder)/\(machineRoots).pem"]
    if serverName != nil { arguments += ["--connect-to", "::127.0.0.1:"] }
    if isInsecure { arguments.append("--insecure") }
    if let client {
      arguments += ["--cert", "\(folder)/\(client.certificate)", "--key", "\(folder)/\(client.key)", "--pass", "none"]
    }
    return arguments
  }

  /// The keys and certificates by their names. They are created once, because that starts OpenSSL thirty times.
  private static let files = Task {
    try await withTemporaryFolder { folder in
      _ = try await LocalCommandRunner().run(
        Command(program: "sh", arguments: ["-ec", script, "sh", folder], environment: ["PATH": "/usr/bin:/bin"]))
      return try FileManager.default.contentsOfDirectory(atPath: folder).map {
        ($0, try Data(contentsOf: URL(filePath: "\(folder)/\($0)")))
      }
    }
  }

  /// All certificates but `weak` have the key `good.key`, which is quicker.
  private static let script = """
    cd "$1"
    for name in ca other middle good spare; do openssl ecparam -name prime256v1 -genkey -out $name.key; done
    for name in ca other; do openssl req -x509 -key $name.key -subj /CN=$name -out $name.pem; done
    issue() {
      name=$1 issuer=$2 extensions=$3; shift 3
      [ -e $name.key ] || cp good.key $name.key
      printf "$extensions" >extensions
      openssl req -new -key $name.key -subj /CN=$name | openssl x509 -req -CA $issuer.pem -CAkey $issuer.key -days 2 \
    -extfile extensions -out $name.pem "$@"
    }
    names='subjectAltName=IP:127.0.0.1,DNS:localhost,DNS:api.test\\n'
    issue good ca $names; issue stranger other $names; issue misnamed ca subjectAltName=DNS:other.test
    issue expired ca $names -days -1; issue sha1 ca $names -sha1
    issue client ca ${names}extendedKeyUsage=clientAuth; issue server ca ${names}extendedKeyUsage=serverAuth
    issue middle ca basicConstraints=CA:true; issue below middle $names; cat below.pem middle.pem >chain.pem
    openssl genrsa -out weak.key 1024; issue weak ca $names
    cat good.key good.pem >both.pem; sed 's/$/\\r/' both.pem >windows.pem; echo text >text.pem
    openssl pkey -in good.key -aes128 -passout pass:secret -out locked.key
    """

  /// Each listener answers with an empty page, and also is a proxy.
  private static let servers = """
    import base64, json, os, select, socket, ssl, sys, threading
    os.chdir(sys.argv[1])
    def answer(client, settings):
        if name := settings.get("certificate"):
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            tls.set_ciphers(settings["ciphers"] + ":@SECLEVEL=0")
            tls.minimum_version = tls.maximum_version = ssl.TLSVersion[settings["version"]]
            tls.load_cert_chain(name + ".pem", name + ".key")
            tls.load_verify_locations("ca.pem")
            if settings["requiresCertificate"]: tls.verify_mode = ssl.CERT_REQUIRED
            client = tls.wrap_socket(client, server_side=True)
        with client:
            head = client.recv(65536)
            if (login := settings.get("login")) and b"Basic " + base64.b64encode(login.encode()) not in head:
                return client.sendall(b"HTTP/1.1 407 No\\r\\nProxy-Authenticate: Basic\\r\\nContent-Length: 0\\r\\n\\r\\n")
            if head.startswith(b"GET"): return client.sendall(b"HTTP/1.1 204 No Content\\r\\n\\r\\n")
            if not head: return
            with socket.create_connection(("127.0.0.1", int(head.split()[1].split(b":")[-1]))) as server:
                client.sendall(b"HTTP/1.1 200 OK\\r\\n\\r\\n")
                while data := (source := select.select([client, server], [], [])[0][0]).recv(65536):
                    (server if source is client else client).sendall(data)
    listeners = {socket.create_server(("127.0.0.1", 0)): settings for settings in json.loads(sys.argv[2])}
    print("ports", *(listener.getsockname()[1] for listener in listeners), flush=True)
    while listener := select.select(list(listeners), [], [])[0][0]:
        threading.Thread(target=answer, args=(listener.accept()[0], listeners[listener])).start()
    """
}
