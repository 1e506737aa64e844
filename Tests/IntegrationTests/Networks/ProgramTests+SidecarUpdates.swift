import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("A sidecar whose Dkron gets other settings", .needsNetworkNamespaces)
  struct SidecarUpdates {
    /// What Dkron's file says. Both members of a cluster have the same key and port.
    struct Values: Sendable {
      var key: String?
      var port: UInt16?
    }

    private static let keys = ["MDEyMzQ1Njc4OWFiY2RlZg==", "YWJjZGVmMDEyMzQ1Njc4OQ=="]

    /// A sidecar for the member `a`, whose entry is the address of `b` without a port.
    private struct Setup: Sendable {
      let network: NetworkNamespaces
      let files: Program

      func write(_ values: Values) throws {
        let lines = ["server: true", values.key.map { "encrypt: \($0)" }, values.port.map { "bind-addr: ':\($0)'" }]
        try files.write(lines.compactMap(\.self).joined(separator: "\n"), to: "dkron.yml")
      }

      func withSidecar(_ body: (ChildProcess) async throws -> Void) async throws {
        let flags = [
          "--membership", "sidecar", "--sidecar-dkron-config", "dkron.yml", "--data-dir", "data", "--retry-join",
          "\(network["b"].address)",
        ]
        try await files.start(["agent"] + flags, on: network["a"], body)
      }

      /// Starts both members without stored data, waits until the sidecar has joined them, and kills them in the end.
      func withCluster(_ values: Values, _ body: () async throws -> Void = {}) async throws {
        func flags(_ name: String) -> [String] {
          [
            "--membership", "gossip", "--node-name", name, "--bind-addr",
            "\(network[name].address):\(values.port ?? 8946)",
          ] + (values.key.map { ["--encrypt", $0] } ?? [])
        }
        try await Program.with { a in
          try await Program.with { b in
            try await b.withAgent(flags("b"), on: network["b"]) { seed in
              try await a.withAgent(flags("a"), on: network["a"]) { _ in
                try await seed.waitForLine(containing: "member joined name=a ")
                try await body()
              }
            }
          }
        }
      }

      /// Returns what `doctor` says about the seed. It tests the settings of the running sidecar.
      func doctor() async throws -> DoctorResult {
        try await DoctorResult.of(["--data-dir", "data"], in: files, on: network["a"])
      }
    }

    private func withSidecar(of values: Values, _ body: (Setup, ChildProcess) async throws -> Void) async throws {
      try await NetworkNamespaces.with("a", "b") { network in
        try await Program.with { files in
          let setup = Setup(network: network, files: files)
          try setup.write(values)
          try await setup.withSidecar { try await body(setup, $0) }
        }
      }
    }

    @Test(
      "If only Dkron restarts, it is joined again, and the commands use its new settings",
      arguments: [
        (Values(key: keys[0]), Values(key: keys[1])), (Values(), Values(key: keys[1])),
        (Values(key: keys[0]), Values()), (Values(key: keys[0], port: 7001), Values(key: keys[1], port: 7002)),
        (Values(port: 7001), Values()),
      ])
    func restart(old: Values, new: Values) async throws {
      try await withSidecar(of: old) { setup, sidecar in
        try await setup.withCluster(old)
        try setup.write(new)
        try await setup.withCluster(new) {
          let reload = try await setup.files.ask("reload")
          #expect(reload.output.contains("No setting has changed."))
          #expect(reload.errors == "Using the agent 'a' with --data-dir data\n")
          let doctor = try await setup.doctor()
          #expect(doctor.seeds.map(\.name) == ["b"])
          #expect(!doctor.warnings.contains { $0.contains("restart") })
        }
        try await sidecar.waitForLine(containing: "program settings changed")
        #expect(!Self.keys.contains(where: sidecar.errors.contains))
      }
    }

    @Test("A file that is edited before Dkron restarts changes nothing, and no command asks to restart the sidecar")
    func earlyEdit() async throws {
      let old = Values(key: Self.keys[0])
      let warning = "until Dkron restarts with other settings; to apply the change, restart Dkron"
      try await withSidecar(of: old) { setup, _ in
        try await setup.withCluster(old) {
          try setup.write(Values(key: Self.keys[1], port: 7002))
          let reload = try await setup.files.ask("reload")
          #expect(reload.output.contains("No setting has changed."))
          #expect(reload.errors.contains(warning))
          let doctor = try await setup.doctor()
          #expect(doctor.seeds.map(\.name) == ["b"])
          #expect(doctor.warnings.filter { $0.contains("restart") }.map { $0.hasSuffix(warning) } == [true])
        }
      }
    }

    @Test("A sidecar that can no longer read the file says so while Dkron runs, until it can again")
    func lostFile() async throws {
      let values = Values(key: Self.keys[0])
      try await withSidecar(of: values) { setup, _ in
        @Sendable func isReported() async throws -> Bool {
          try await setup.files.ask("join-status").output.contains("the sidecar would not start again")
        }
        try await setup.withCluster(values) {
          try FileManager.default.removeItem(atPath: "\(setup.files.folder)/dkron.yml")
          try await eventually("the finding", within: Program.convergence, isReported)
          #expect(try await setup.doctor().problems.contains { $0.kind == "configuration" })
          try setup.write(values)
          try await eventually("its end", within: Program.convergence) { try await !isReported() }
        }
      }
    }

    @Test(
      "A program that advertises a port of this machine is reported unless it answers there", arguments: [8946, 7001])
    func advertisedPort(port: Int) async throws {
      try await NetworkNamespaces.with("a", "b") { network in
        try await Program.with { files in
          let (setup, address) = (Setup(network: network, files: files), network["a"].address)
          try setup.write(Values(port: 7001))
          let flags = ["--node-name", "a", "--bind-addr", "\(address):7001", "--advertise-addr", "\(address):\(port)"]
          try await Program.with { program in
            try await program.withAgent(["--membership", "gossip"] + flags, on: network["a"]) { agent in
              try await agent.waitForLine(containing: "gossip started")
              let remedy = "set its advertised address (advertise-addr) to \(address):7001"
              let test = ["--membership", "sidecar", "--sidecar-dkron-config", "dkron.yml", "\(address):7001"]
              let problems = try await DoctorResult.of(test, in: files, on: network["a"]).problems
              #expect(problems.contains { $0.kind == "address" && $0.message.contains(remedy) } == (port == 8946))
              guard port == 8946 else { return }
              try await setup.withSidecar { _ = try await $0.waitForLine(containing: remedy) }
            }
          }
        }
      }
    }

    @Test("While the file is invalid, the log says so, and the old settings stay in use")
    func invalidFile() async throws {
      let old = Values(key: Self.keys[0], port: 7001)
      let part = String(Self.keys[1].prefix(9))
      try await withSidecar(of: old) { setup, sidecar in
        try await sidecar.waitForLine(containing: "waiting for the program")
        try setup.files.write("encrypt: \(part)", to: "dkron.yml")
        try await sidecar.waitForLine(containing: "Dkron's file cannot be used: dkron.yml:1:10: the key ")
        try await setup.withCluster(old)
        #expect(!sidecar.errors.contains(part))
      }
    }
  }
}
