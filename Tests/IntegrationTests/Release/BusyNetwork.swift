import Foundation
import JoinTestKit

@testable import ProgramTestKit

/// A network with a Serf agent, and with the servers and files through which entries of all kinds find it.
struct BusyNetwork: Sendable {
  static let key = "MDEyMzQ1Njc4OWFiY2RlZg=="
  /// Entries that find the Serf agent, and entries that fail in different ways. The timeout is short, because Swift
  /// keeps a cancelled sleep until its deadline.
  static let entries = [
    "provider=k8s namespace=a kubeconfig=./kubeconfig.yml",
    "provider=http url=https://127.0.0.1:8443/hosts token=@file:./token", "provider=file file=./www/hosts",
    #"provider=exec command="cat www/hosts""#, "provider=http url=https://127.0.0.1:8443/missing",
    "provider=http url=https://127.0.0.1:8443/denied", "provider=http url=https://127.0.0.1:1/",
    "provider=hcloud api_token=@file:./token endpoint=https://127.0.0.1:8443", "provider=file file=./missing",
    "provider=dns name=missing.invalid", "provider=http url=https://127.0.0.1:8443/hosts tls_server_name=other.test",
  ].map { "\($0) timeout=3s" }
  /// Entries whose deadline cancels them: in the handshake, before the response, and in the middle of it.
  static let hangingEntries = ["8444/", "8443/silent", "8443/endless"].map {
    "provider=http url=https://127.0.0.1:\($0) timeout=300ms"
  }
  /// Serves the folder `www` over TLS, and asks for a client certificate.
  private static let server = """
    import functools, http.server, socketserver, ssl, sys, threading
    class Files(http.server.SimpleHTTPRequestHandler):
        def do_GET(self):
            if self.path == "/endless": self.wfile.write(b"HTTP/1.1 200 OK\\r\\nContent-Length: 9\\r\\n\\r\\n10.")
            if self.path in ("/silent", "/endless"): return self.rfile.read()
            self.send_error(403) if self.path == "/denied" else super().do_GET()
        def log_message(self, *arguments): pass
    socketserver.TCPServer.request_queue_size = 256
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 8443), functools.partial(Files, directory=sys.argv[1]))
    tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=sys.argv[2] + "/ca.pem")
    tls.verify_mode = ssl.CERT_OPTIONAL
    tls.load_cert_chain(sys.argv[2] + "/server.pem", sys.argv[2] + "/server.key")
    server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    silent = socketserver.ThreadingTCPServer(("127.0.0.1", 8444), lambda client, *_: client.makefile("rb").read())
    threading.Thread(target=silent.serve_forever).start()
    server.handle_error = silent.handle_error = lambda *_: None
    print("serving", flush=True)
    server.serve_forever()
    """

  /// The hosts `me`, `serf` and `guest`.
  let hosts: NetworkNamespaces
  /// The program, in whose folder the files are.
  let program: Program
  let authority: TestAuthority
  let serf: SerfAgent

  /// The flags that an agent on the host `me` needs.
  let flags = ["--config", "dkron.yml", "--encrypt", key, "--enable-prometheus", "--join-port", "7946"]

  /// Runs the servers for as long as `body` runs.
  static func run(_ body: @escaping @Sendable (BusyNetwork) async throws -> Void) async throws {
    try await NetworkNamespaces.with("me", "serf", "guest") { network in
      let serf = try SerfAgent("serf", on: network["serf"], profile: "lan", options: ["-encrypt=\(key)"])
      try await serf.run { _ in
        try await withTestAuthority { authority in
          try await Program.with { program in
            try writeFiles(of: program, authority, serf)
            let arguments = ["-c", server, "\(program.folder)/www", authority.folder]
            try await withProcess("python3", arguments, on: network["me"]) { server in
              try await server.waitForLine(containing: "serving")
              try await body(BusyNetwork(hosts: network, program: program, authority: authority, serf: serf))
            }
          }
        }
      }
    }
  }

  private static func writeFiles(of program: Program, _ authority: TestAuthority, _ serf: SerfAgent) throws {
    try program.write("retry-join: ['\(serf.address)']\n", to: "dkron.yml")
    try program.write("\(serf.address)\n", to: "www/hosts")
    try program.write("token-0", to: "token")
    try program.write(try authority.text("server.pem"), to: "client.pem")
    try program.write("not JSON", to: "www/servers")
    try program.write(
      #"{"items":[{"status":{"phase":"Running","podIP":"\#(serf.address)"}}]}"#, to: "www/api/v1/namespaces/a/pods")
    try program.write(
      """
      current-context: a
      contexts: [{name: a, context: {cluster: a, user: a}}]
      clusters: [{name: a, cluster: {server: "https://127.0.0.1:8443"}}]
      users: [{name: a, user: {client-certificate: client.pem, client-key: \(authority.path("server.key"))}}]
      """, to: "kubeconfig.yml")
  }
}
