import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite(
    "Multicast DNS with Avahi", .needsNetworkNamespaces,
    .needs("avahi-daemon"))
  struct MulticastDNS {
    @Test("A lookup finds all addresses of two machines, one of which is in two networks")
    func twoMachines() async throws {
      try await NetworkNamespaces.with("me", "a", "b") { network in
        let (me, a, b) = (network["me"], network["a"], network["b"])
        // A second network connects `me` and `a`.
        try await me.run("ip", "link", "add", "eth1", "type", "veth", "peer", "name", "eth1", "netns", a.namespace)
        for (host, address) in [(me, "10.78.0.1/24"), (a, "10.78.0.2/24")] {
          try await host.run("ip", "address", "add", address, "dev", "eth1")
          try await host.run("ip", "link", "set", "eth1", "up")
        }
        let v4 = ["10.78.0.2:8946", "\(a.address):8946", "\(b.address):8946"]
        let v6 = ["[\(a.addressV6)]:8946", "[\(b.addressV6)]:8946"]
        try await Program.with { program in
          try await program.withAvahi(on: a) {
            try await program.withAvahi(on: b) {
              for (options, addresses) in [("", v4 + v6), ("v4=false", v6), ("subnet=10.78.0.0/16", [v4[0]])] {
                // With `max`, the lookup ends when it has found all addresses.
                let entry = "provider=mdns service=_dkron._tcp max=\(addresses.count) timeout=60s \(options)"
                let result = try await program.run(["discover", entry], on: me)
                let lines = result.output.split(separator: "\n").map(String.init)
                #expect(lines.sorted() == addresses.sorted(), "\(result.errors)")
              }
            }
          }
        }
      }
    }
  }
}

extension Program {
  /// Announces the service `_dkron._tcp` with port 8946 on a host for as long as `body` runs.
  fileprivate func withAvahi<Result: Sendable>(
    on host: NetworkNamespaces.Host, _ body: () async throws -> Result
  ) async throws -> Result {
    try write("[server]\nhost-name=\(host.name)\nenable-dbus=no\n", to: "\(host.name).conf")
    try write(
      """
      <service-group>
        <name replace-wildcards="yes">dkron on %h</name>
        <service><type>_dkron._tcp</type><port>8946</port></service>
      </service-group>
      """, to: "services/dkron.service")
    // Avahi reads its services from a fixed folder, and writes its process ID into another one.
    let wrapper = Self.isolated(
      "--mount", script: "mount --bind services /etc/avahi/services; mount -t tmpfs none /run")
    let command = ["avahi-daemon", "--no-drop-root", "--no-chroot", "-f", "\(host.name).conf"]
    return try await withProcess("env", ["-C", folder] + wrapper + command, on: host) { process in
      try await process.waitForLine(containing: "successfully established")
      return try await body()
    }
  }
}
