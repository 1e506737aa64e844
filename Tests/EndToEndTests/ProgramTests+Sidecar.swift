import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("A sidecar beside a Serf agent", .needsSerf)
  struct Sidecar {
    private static let keys = ["MDEyMzQ1Njc4OWFiY2RlZg==", "YWJjZGVmMDEyMzQ1Njc4OQ=="]

    private func withSidecar(
      of serf: SerfAgent, joining seed: SerfAgent, _ flags: [String] = [],
      _ body: (Program, ChildProcess) async throws -> Void
    ) async throws {
      let addresses = ["--sidecar-addr", "\(serf.seed.endpoint)", "--retry-join", "\(seed.seed.endpoint)"]
      try await Program.withAgent(["--membership", "sidecar"] + addresses + flags, body)
    }

    @Test(
      "As dkron-sidecar, it has its own files and port, finds the program, and shows its cluster only while it runs",
      .needsNetworkNamespaces, .needs("curl"))
    func besideDkron() async throws {
      try await NetworkNamespaces.with("a", "b") { network in
        let options = ["-encrypt=\(Self.keys[0])", "-tag=role=dkron", "-tag=port=6868", "-protocol=4"]
        let a = try SerfAgent("a", on: network["a"], port: 8946, options: options)
        let b = try SerfAgent("b", on: network["b"], port: 8946, options: options)
        try await Program.with { installed in
          let link = "\(installed.folder)/dkron-sidecar"
          try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: try Program.binary())
          let program = Program(folder: installed.folder, otherBinary: link)
          try program.write("server: true\nencrypt: \(Self.keys[0])\nretry-join: [192.0.2.1]\n", to: "config/dkron.yml")
          try program.write(
            "sidecar-dkron-config: config/dkron.yml\nenable-prometheus: true\nretry-join: [\(b.address)]\n",
            to: "config/dkron-sidecar.yml")
          @Sendable func get(_ path: String) async throws -> String {
            try await network["a"].run("curl", "-s", "-w", " %{http_code}", "http://127.0.0.1:8947\(path)")
          }
          try await program.start(["agent"], on: network["a"]) { sidecar in
            try await sidecar.waitForLine(containing: "HTTP server started")
            try await sidecar.waitForLine(containing: "waiting for the program")
            #expect(try await get("/ready").hasSuffix(" 503"))
            #expect(try await get("/metrics").contains("\ndkron_membership_available 0\n"))
            try await SerfAgent.run([b, a]) { processes in
              try await sidecar.waitForJoin()
              #expect(try await get("/ready").hasSuffix(" 200"))
              #expect(try await get("/metrics").contains(#"dkron_members{status="alive"} 2"#))
              #expect(try await get("/v1/members").contains(#""DelegateCur":4"#))
              #expect(try await program.run("members").output.contains("alive   port=6868,role=dkron"))
              #expect(try await program.run("join-status").output.hasPrefix("a: joined, "))
              #expect(try await program.run("join", "\(b.address)").output.contains("joined b ("))
              #expect(try await program.run("keys", "list").errors.contains("Dkron has no command for"))
              #expect(try await program.run("force-leave", "b").errors.contains("'b' is alive"))
              #expect(try await b.members()["a"]?.tags == ["role": "dkron", "port": "6868"])
              try await program.start(["members", "--watch"]) { watch in
                try await watch.waitForLine(containing: "alive")
                processes[1].send(SIGKILL)
                try await watch.waitForLine(containing: "dkron-sidecar: cannot read Dkron at \(a.seed.endpoint)")
                #expect(try await get("/ready").hasSuffix(" 503") && watch.status == nil)
              }
              let status = try await program.run("join-status")
              #expect(status.status == .code(1) && status.output.contains("cannot read Dkron at \(a.address)"))
            }
            #expect(try await program.run("leave").output.contains("run 'dkron-sidecar force-leave a' there"))
            #expect(!sidecar.errors.contains("runs no jobs"))
            #expect(FileManager.default.fileExists(atPath: "\(program.folder)/dkron-sidecar.data"))
            #expect(try await program.run("members").errors.contains("dkron-sidecar"))
          }
        }
      }
    }

    @Test("A program that restarts after it has failed or left is joined again", arguments: ["failed", "left"])
    func restart(status: String) async throws {
      let (a, b) = (try SerfAgent("a"), try SerfAgent("b"))
      try await b.run { _ in
        try await withSidecar(of: a, joining: b) { _, sidecar in
          try await a.run { _ in
            try await sidecar.waitForJoin()
            if status == "left" { _ = try await a.command("leave") }
          }
          try await b.waitFor("a", status)
          try await a.run { _ in
            try await b.waitFor("a", "alive")
            try await a.waitFor("b", "alive")
            try await sidecar.waitForLine(containing: "program restarted")
            try await sidecar.stop()
            // The record of the last run has not delayed the join.
            #expect(!sidecar.errors.contains("is not accepted yet"))
            #expect(try await b.members().mapValues(\.status) == ["a": "alive", "b": "alive"])
          }
        }
      }
    }

    @Test("A program whose name is in use does not meet its namesake, so neither shuts down")
    func nameConflict() async throws {
      let (a, namesake, b) = (try SerfAgent("a"), try SerfAgent("a"), try SerfAgent("b"))
      try await SerfAgent.run([a, namesake, b]) { processes in
        _ = try await namesake.command("join", "\(b.seed.endpoint)")
        try await withSidecar(of: a, joining: b, ["--retry-interval", "1s"]) { _, sidecar in
          try await sidecar.waitForLine(containing: "name conflict: the program lists 'a' at \(a.seed.endpoint)")
          try await sidecar.waitForLine(containing: "join failed attempt=2 ")
          #expect(!processes.contains { $0.output.contains("onflict") })
          _ = try await namesake.command("leave")
          try await sidecar.waitForJoin()
        }
      }
    }

    @Test("After the keys have been rotated, the sidecar uses those in the program's keyring file")
    func rotatedKeys() async throws {
      try await Program.with { files in
        let ring = try files.write(#"["\#(Self.keys[0])"]"#, to: "keyring")
        let a = try SerfAgent("a", options: ["-keyring-file=\(ring)"])
        let b = try SerfAgent("b", options: ["-encrypt=\(Self.keys[1])"])
        try await SerfAgent.run([a, b]) { _ in
          try await withSidecar(of: a, joining: b, ["--sidecar-keyring-file", ring]) { _, sidecar in
            try await sidecar.waitForLine(containing: #"seeds failed cause="it uses another key or label""#)
            for step in ["-install=\(Self.keys[1])", "-use=\(Self.keys[1])", "-remove=\(Self.keys[0])"] {
              #expect(try await a.command("keys", step).status == .code(0))
            }
            try await sidecar.waitForJoin()
            #expect(!Self.keys.contains(where: sidecar.errors.contains))
          }
        }
      }
    }

    @Test(
      "If the key is wrong or missing, the remedy says where the sidecar has looked",
      arguments: [
        ("encrypt: \(keys[1])", [], "the sidecar's key is from dkron.yml)"),
        ("server: true", [], "(dkron.yml has no key)"),
        ("encrypt: \(keys[0])", ["--encrypt", keys[1]], "the sidecar's key is from --encrypt)"),
      ])
    func keyOrigin(file: String, flags: [String], expected: String) async throws {
      let serf = try SerfAgent("a", options: ["-encrypt=\(Self.keys[0])"])
      let common = ["--membership", "sidecar", "--sidecar-addr", "\(serf.seed.endpoint)"]
      try await serf.run { _ in
        try await Program.with { program in
          try program.write(file, to: "dkron.yml")
          _ = try await program.withAgent(common + ["--sidecar-dkron-config", "dkron.yml"] + flags) {
            try await $0.waitForLine(containing: expected)
          }
        }
      }
    }
  }
}
