import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("A node whose entries find nothing")
  struct NotJoined {
    @Test("With a misspelled tag and retry-max, the agent ends with an error")
    func misspelledTag() async throws {
      try await withFakeHTTPServer(answering: { _ in FakeEC2.page() }) { cloud in
        let flags = ["--retry-join", FakeEC2.entry, "--retry-max", "2", "--retry-interval", "100ms"]
        try await Program.withAgent(flags, variables: FakeEC2.variables(cloud)) { _, agent in
          try await agent.expectExit(.code(1))
          #expect(agent.errors.contains("gave up") && agent.errors.contains("no machine matched"))
        }
      }
    }

    @Test(
      "The log names the cause once, and after a minute, the log, join-status, doctor and the metrics have a problem",
      .needsNetworkNamespaces, .needs("curl"),
      arguments: [
        ("misspelled.invalid", "misspelled.invalid", 503), ("provider=file file=./empty", "no host matched", 200),
      ])
    func problem(entry: String, cause: String, readiness: Int) async throws {
      try await NetworkNamespaces.with("me") { network in
        try await Program.with { program in
          try program.write("# none\n", to: "empty")
          let names = try program.write("hosts: files\n", to: "nsswitch.conf")
          let wrapper = Program.isolated("--mount", script: "mount --bind \(names) /etc/nsswitch.conf")
          let flags = [
            "--membership", "gossip", "--bind-addr", "\(network["me"].address)", "--http-addr", ":8080",
            "--retry-join", entry, "--log-level", "warn", "--enable-prometheus",
          ]
          try await program.withAgent(flags, under: wrapper, on: network["me"]) { process in
            let agent = GossipAgent(program: program, host: network["me"], process: process)
            try await eventually("the problem", within: Program.convergence, seen: { process.errors }) {
              process.errors.contains("problem began kind=not_joined")
            }
            #expect(process.errors.split(separator: "\n").map { $0.contains(cause) } == [true, false])
            let status = try await agent.ask("join-status").output.split(separator: "\n")
            #expect(status.drop { !$0.hasPrefix("problem: ") }.prefix(2).last?.contains(cause) == true)
            #expect(try await agent.ask("doctor").status == .code(1))
            #expect(try await agent.get("/ready").status == readiness)
            #expect(try await agent.get("/metrics").text.contains("dkron_problems{kind=\"not_joined\"} 1\n"))
          }
        }
      }
    }
  }
}
