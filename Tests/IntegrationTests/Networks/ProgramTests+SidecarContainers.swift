import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("A sidecar in a container", .needsSerf, .needsNetworkNamespaces)
  struct SidecarContainers {
    private static let flags: [String] = ["--membership", "sidecar", "--sidecar-addr", ":7946"]

    /// Runs a sidecar beside a Serf agent, changes their link, and then passes the sidecar to `body`.
    private func withSidecar(
      on host: NetworkNamespaces.Host, link change: String, killsProgram: Bool,
      _ body: (ChildProcess) async throws -> Void
    ) async throws {
      try await SerfAgent(host.name, on: host, port: 7946).run { serf in
        try await Program.with { program in
          try await program.withAgent(Self.flags, on: host) { sidecar in
            try await sidecar.waitForLine(containing: "program found")
            if killsProgram {
              serf.send(SIGKILL)
              _ = try await serf.waitForExit()
            }
            try await host.run("sh", "-ec", change)
            try await body(sidecar)
          }
        }
      }
    }

    private func isLossDiagnosed(on host: NetworkNamespaces.Host, seed: String = "10.77.0.9") async throws -> Bool {
      let result = try await Program.with { try await $0.run(["doctor", "--json", seed] + Self.flags, on: host) }
      #expect(result.status == .code(1), "\(result)")
      return result.output.contains("no_network")
    }

    @Test("It ends only if both its interfaces and its program are gone, and doctor names that cause")
    func lostNetwork() async throws {
      let (removal, outage) = ("ip link delete eth0", "ip link set eth0 down; ip address flush eth0")
      try await NetworkNamespaces.with("down", "detached", "dead") { network in
        try await withSidecar(on: network["down"], link: outage, killsProgram: true) { down in
          try await withSidecar(on: network["detached"], link: removal, killsProgram: false) { detached in
            try await withSidecar(on: network["dead"], link: removal, killsProgram: true) { dead in
              for host in network.hosts { #expect(try await isLossDiagnosed(on: host) == (host.name == "dead")) }
              #expect(try await !isLossDiagnosed(on: network["dead"], seed: "127.0.0.2"))
              let status = try await dead.waitForExit(within: Program.convergence)
              #expect(status == .code(75))
              #expect(dead.errors.contains("network lost") && dead.errors.contains("has no network interface"))
            }
            for sidecar in [down, detached] {
              try await sidecar.stop()
              #expect(!sidecar.errors.contains("network lost"))
            }
          }
        }
      }
    }
  }
}
