import JoinPrimitives
import JoinTestKit
import Testing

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
