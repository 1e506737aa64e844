import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("The stub membership")
  struct Stub {
    @Test("Two stubs that name each other list each other")
    func twoStubs() async throws {
      let (a, b) = ("\(IPAddress.own(1)):\(try FreePort.find())", "\(IPAddress.own(2)):\(try FreePort.find())")
      try await Program.withAgent(["--bind-addr", a, "--retry-join", b]) { first, firstAgent in
        try await firstAgent.waitForLine(containing: "stub started")
        try await Program.withAgent(["--bind-addr", b, "--retry-join", a]) { second, secondAgent in
          for (program, agent, other) in [(first, firstAgent, b), (second, secondAgent, a)] {
            try await eventually("\(other) is listed", seen: { agent.errors }) {
              try await program.ask("members").output.contains("\nstub-\(other) ")
            }
          }
        }
      }
    }

    @Test("A stub on all addresses does not join itself, also at an address that is new", .needsNetworkNamespaces)
    func itself() async throws {
      try await NetworkNamespaces.with("me") { network in
        let me = network["me"]
        let entries = ["127.0.0.1", "127.0.1.1", "\(me.address)"].flatMap { ["--retry-join", $0] }
        try await GossipAgent.run(on: me, ["--membership", "stub", "--bind-addr", "0.0.0.0"] + entries) { agent in
          try await agent.process.waitForLine(containing: "alone attempt=1 ")
          try await me.run("ip", "address", "add", "10.77.0.99/24", "dev", "eth0")
          let join = try await agent.ask("join", "10.77.0.99")
          #expect(join.output.contains("this node"), "\(join)")
          #expect(try await !agent.ask("members").output.contains("stub-"))
        }
      }
    }
  }
}
