import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

@Suite(
  "Lookups against a real Consul, beside its own tool",
  .realTime, .needsNetworkNamespaces, .needs(MemberlistProgram.consulPath))
struct RealConsulTests {
  private static let token = "11111111-2222-3333-4444-555555555555"

  @Test("Each address, TLS setting and token works if it works for the tool, and otherwise has its remedy")
  func variables() async throws {
    try await withConsul { consul, variables in
      let socket = "unix://\(consul.program.folder)/api.sock"
      let tokenFile = try consul.program.write(" \(Self.token)\n\n", to: "token")
      let changes =
        VendorTool.tlsChanges("CONSUL", skipping: ["CONSUL_HTTP_SSL_VERIFY": "false"]) + [
          (["CONSUL_HTTP_ADDR": socket], nil), (["CONSUL_HTTP_ADDR": "\(socket)2"], "api.sock2 does not exist"),
          (["CONSUL_HTTP_ADDR": "\(consul.host.address):8501", "CONSUL_HTTP_SSL": "true"], nil),
          (["CONSUL_HTTP_ADDR": "\(consul.host.address):8501"], "write https://"),
          (["CONSUL_HTTP_TOKEN": "wrong"], "service:read"),
          (["CONSUL_HTTP_TOKEN": "wrong", "CONSUL_HTTP_TOKEN_FILE": tokenFile], nil),
        ]
      for (change, remedy) in changes {
        let found = try await consul.expectSame(
          ["catalog", "nodes", "-service=jobs"], as: "provider=consul service=jobs", variables.merging(change) { $1 },
          remedy: remedy)
        #expect(found == (remedy == nil ? ["10.0.0.1:8946", "127.0.0.1:8947"] : []))
      }
      // The first instance has a critical check.
      for option in ["passing=true", "max=1"] {
        let best = try await consul.program.run(
          ["discover", "provider=consul service=jobs \(option)"], on: consul.host, variables: variables)
        #expect(best.output == "127.0.0.1:8947\n", "\(best.errors)")
      }
    }
  }

  /// Runs a server with mutual TLS and access control. `body` gets the variables that reach it.
  private func withConsul(_ body: (VendorTool, [String: String]) async throws -> Void) async throws {
    try await NetworkNamespaces.with("a") { network in
      try await Program.with { program in
        let consul = VendorTool(path: MemberlistProgram.consulPath, program: program, host: network.hosts[0])
        for command in ["ca create", "cert create -server", "cert create -cli"] {
          try await consul.run("tls \(command)")
        }
        try program.write(
          String(contentsOfFile: "\(program.folder)/consul-agent-ca.pem", encoding: .utf8), to: "issuers/ca.pem")
        try program.write(
          """
          disable_update_check = true
          addresses { http = "unix://\(program.folder)/api.sock" https = "\(consul.host.address)" }
          ports { https = 8501 }
          verify_incoming_https = true
          ca_file = "consul-agent-ca.pem"
          cert_file = "dc1-server-consul-0.pem"
          key_file = "dc1-server-consul-0-key.pem"
          acl { enabled = true default_policy = "deny" tokens { master = "\(Self.token)" agent = "\(Self.token)" } }
          services { id = "a" name = "jobs" address = "10.0.0.1" port = 8946 token = "\(Self.token)" check { ttl = "1h" } }
          services { id = "b" name = "jobs" address = "127.0.0.1" port = 8947 token = "\(Self.token)" }
          """, to: "agent.hcl")
        let variables = [
          "CONSUL_HTTP_ADDR": "https://\(consul.host.address):8501", "CONSUL_HTTP_TOKEN": Self.token,
          "CONSUL_CACERT": "consul-agent-ca.pem", "CONSUL_TLS_SERVER_NAME": "server.dc1.consul",
          "CONSUL_CLIENT_CERT": "dc1-cli-consul-0.pem", "CONSUL_CLIENT_KEY": "dc1-cli-consul-0-key.pem",
        ]
        try await Program(folder: program.folder, otherBinary: consul.path)
          .start(["agent", "-dev", "-config-file=agent.hcl"], on: consul.host) { server in
            for line in ["Synced service: service=a", "Synced service: service=b"] {
              try await server.waitForLine(containing: line)
            }
            try await body(consul, variables)
          }
      }
    }
  }
}
