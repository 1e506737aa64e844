import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Names with a final dot", .needs("dnsmasq", "python3"), .needsNetworkNamespaces)
  struct Names {
    private static let withNames = Program.isolated(
      "--mount", script: "mount --bind resolv.conf /etc/resolv.conf; mount --bind hosts /etc/hosts")

    @Test("No source of names asks a search domain, whose wildcard would answer with another host")
    func searchDomain() async throws {
      try await NetworkNamespaces.with("me") { network in
        try await Program.with { program in
          let me = network["me"]
          try program.write("nameserver 127.0.0.1\nsearch corp.example\noptions ndots:5\n", to: "resolv.conf")
          try program.write("10.77.0.1 listed.example\n", to: "hosts")
          try program.write("db.example.\n", to: "list")
          let records = [
            "--keep-in-foreground", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--user=root", "--pid-file",
            "--log-facility=-", "--local=/example/", "--address=/corp.example/10.9.9.9",
            "--host-record=db.example,10.77.0.1", "--srv-host=_a._tcp.example,listed.example",
            "--srv-host=_a._tcp.example.corp.example,other.corp.example",
          ]
          let web = ["-um", "http.server", "--bind", "10.77.0.1", "--directory", program.folder, "8000"]
          try await withProcess("dnsmasq", records, on: me) { names in
            try await withProcess("python3", web, on: me) { server in
              try await names.waitForLine(containing: "started")
              try await server.waitForLine(containing: "Serving HTTP")
              for (entry, expected) in [
                ("db.example", "10.9.9.9"), ("db.example.", "10.77.0.1"), ("later.example.", ""),
                ("listed.example.", "10.77.0.1"), ("provider=dns name=db.example.", "10.77.0.1"),
                ("provider=srv service=a domain=example.", "10.77.0.1"), ("exec=/bin/cat list", "10.77.0.1"),
                ("provider=http url=http://db.example.:8000/list", "10.77.0.1"),
                ("provider=http url=http://listed.example.:8000/list", "10.77.0.1"),
              ] {
                let result = try await program.run(
                  ["discover", "--format", "ip", entry], under: Self.withNames, on: me)
                #expect(result.output.split(separator: "\n").joined() == expected, "\(entry): \(result.errors)")
              }
            }
          }
        }
      }
    }
  }
}
