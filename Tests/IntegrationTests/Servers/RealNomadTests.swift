import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

@Suite(
  "Lookups against a real Nomad, beside its own tool",
  .realTime, .needsNetworkNamespaces, .needs(MemberlistProgram.nomadPath))
struct RealNomadTests {
  private static let token = "11111111-2222-3333-4444-555555555555"

  @Test("The job in the documentation forms a cluster and leaves it, and each setting works if it works for the tool")
  func job() async throws {
    try await withNomad { nomad, variables in
      let page = try String(contentsOf: BuiltTool.root.appending(path: "docs/providers/nomad.md"), encoding: .utf8)
      let job = String(try #require(page.firstMatch(of: /(?s)```hcl\n(job .*?)```/)).1)
        .replacing("\"exec\"", with: "\"raw_exec\"").replacing("/usr/bin/dkron", with: try Program.binary())
      try nomad.program.write(job, to: "job.hcl")
      // Nomad creates the key for its variables in the background.
      try await eventually("the variable") {
        let command = ["var", "put", "nomad/jobs/dkron", "encrypt=\(MemberlistProgram.key)"]
        return try await nomad.result(command, variables).status == .code(0)
      }
      try await nomad.run("job run -detach job.hcl", variables)
      let members = AwaitableValue<[Substring]>([])
      try await eventually("three members", within: Program.convergence) {
        let alive = try await self.members(nomad, status: "alive")
        members.change { $0 = alive }
        return alive.count == 3
      }

      let changes =
        VendorTool.tlsChanges("NOMAD", skipping: ["NOMAD_SKIP_VERIFY": "true"]) + [(["NOMAD_TOKEN": ""], "read-job")]
      for (change, remedy) in changes {
        let found = try await nomad.expectSame(
          ["service", "info", "dkron"], as: "provider=nomad service=dkron", variables.merging(change) { $1 },
          remedy: remedy)
        #expect(found == (remedy == nil ? members.current.map(String.init).sorted() : []))
      }

      try nomad.program.write(job.replacing("count = 3", with: "count = 2"), to: "job.hcl")
      try await nomad.run("job run -detach job.hcl", variables)
      try await eventually("a member that has left", within: Program.convergence) {
        try await self.members(nomad, status: "left").count == 1
      }
    }
  }

  /// Returns the addresses of the members with a status, as the first agent that answers lists them.
  private func members(_ nomad: VendorTool, status: String) async throws -> [Substring] {
    let allocations = "\(nomad.program.folder)/data/alloc"
    for name in (try? FileManager.default.contentsOfDirectory(atPath: allocations)) ?? [] {
      let result = try await nomad.program.run(
        ["members", "--data-dir", "data/alloc/\(name)/dkron/local"], on: nomad.host)
      guard result.status == .code(0) else { continue }
      return result.output.split(separator: "\n").map { $0.split(separator: " ") }
        .filter { $0.contains(status[...]) }.map { $0[1] }
    }
    return []
  }

  /// Runs a server and client with mutual TLS and access control. `body` gets the variables that reach it.
  private func withNomad(_ body: (VendorTool, [String: String]) async throws -> Void) async throws {
    try await NetworkNamespaces.with("a") { network in
      try await Program.with { program in
        let nomad = VendorTool(path: MemberlistProgram.nomadPath, program: program, host: network.hosts[0])
        for command in ["ca create", "cert create -server", "cert create -cli"] {
          try await nomad.run("tls \(command)")
        }
        try program.write(
          String(contentsOfFile: "\(program.folder)/nomad-agent-ca.pem", encoding: .utf8), to: "issuers/ca.pem")
        try program.write(Self.token, to: "token")
        try program.write(Self.configuration(address: nomad.host.address), to: "agent.hcl")
        let variables = [
          "NOMAD_ADDR": "https://\(nomad.host.address):4646", "NOMAD_TOKEN": Self.token,
          "NOMAD_CACERT": "nomad-agent-ca.pem", "NOMAD_TLS_SERVER_NAME": "server.global.nomad",
          "NOMAD_CLIENT_CERT": "global-cli-nomad.pem", "NOMAD_CLIENT_KEY": "global-cli-nomad-key.pem",
        ]
        try await Program(folder: program.folder, otherBinary: nomad.path)
          .start(["agent", "-config=agent.hcl"], under: Self.isolation, on: nomad.host) { server in
            try await server.waitForLine(containing: "node registration complete", within: .seconds(180))
            try await nomad.run("acl bootstrap token", variables)
            try await body(nomad, variables)
          }
      }
    }
  }

  /// Nomad gets plain files instead of the machine's control groups, a short path for the sockets of its tasks, and
  /// a namespace for processes, so that the tasks end with it.
  private static let isolation = Program.isolated(
    "--mount", "--pid", "--fork", "--kill-child", "--mount-proc",
    script: """
      mkdir data && mount -t tmpfs none /run && mkdir /run/nomad && mount --bind data /run/nomad
      mount -t tmpfs none /sys/fs/cgroup
      for folder in /sys/fs/cgroup/cpuset /sys/fs/cgroup/cpuset/nomad; do
        mkdir $folder && echo 0 >$folder/cpuset.mems && echo 0-$(($(nproc --all) - 1)) >$folder/cpuset.cpus
      done
      """)

  private static func configuration(address: IPAddress) -> String {
    """
    disable_update_check = true
    data_dir = "/run/nomad"
    bind_addr = "\(address)"
    server { enabled = true bootstrap_expect = 1 }
    acl { enabled = true }
    consul { auto_advertise = false server_auto_join = false client_auto_join = false }
    client {
      enabled = true
      network_interface = "eth0"
      cpu_total_compute = 2000
      options { "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean,consul" "driver.allowlist" = "raw_exec" }
    }
    plugin "raw_exec" { config { enabled = true } }
    tls {
      http = true
      verify_https_client = true
      ca_file = "nomad-agent-ca.pem"
      cert_file = "global-server-nomad.pem"
      key_file = "global-server-nomad-key.pem"
    }
    """
  }
}
