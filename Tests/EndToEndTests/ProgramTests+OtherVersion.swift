import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("An agent whose responses the commands cannot read")
  struct OtherVersion {
    /// Answers each request with a status and a body.
    private static let agent = """
      import http.server, socketserver, sys
      class Handler(http.server.BaseHTTPRequestHandler):
          def do_GET(self):
              self.rfile.read(int(self.headers.get("Content-Length", 0)))
              self.send_response(int(sys.argv[2]))
              self.send_header("Content-Length", len(sys.argv[3]))
              self.end_headers()
              self.wfile.write(sys.argv[3].encode())
          do_POST = do_GET
          def log_message(self, *arguments): pass
      server = socketserver.ThreadingUnixStreamServer(sys.argv[1], Handler)
      print("ready", flush=True)
      server.serve_forever()
      """

    @Test("Each command says to restart it", .needs("python3"), arguments: [("200", #"{"node":"a"}"#), ("404", "")])
    func restart(status: String, body: String) async throws {
      let commands = [
        ["doctor"], ["join-status"], ["members"], ["reload"], ["keys", "list"], ["join", "127.0.0.1:1"],
      ]
      try await Program.with { program in
        try await withProcess("python3", ["-c", Self.agent, "\(program.folder)/dkron.sock", status, body]) { server in
          try await server.waitForLine(containing: "ready")
          for command in commands {
            let result = try await program.run(command + ["--data-dir", program.folder])
            #expect(result.status == .code(69), "\(command)")
            #expect(result.errors.contains("restart the agent"), "\(command)")
          }
        }
      }
    }
  }
}
