import Glibc
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("Signals")
  struct Signals {
    static let stopSignals = [SIGTERM, SIGINT]

    @Test("SIGTERM and SIGINT stop an agent that waits for its next attempt", arguments: stopSignals)
    func waiting(_ signal: Int32) async throws {
      let closed = try FreePort.find()
      // With `--retry-max`, the first wait is as long as the interval.
      let flags = ["--retry-join", "\(ownAddress):\(closed)", "--retry-interval", "10m", "--retry-max", "5"]
      try await Program.withAgent(flags) { _, agent in
        try await agent.waitForLine(containing: "join failed attempt=1 ")
        try await agent.stop(by: signal)
      }
    }

    @Test(
      "A signal that ends a command also ends its programs, and no lookup fails by that",
      .skipped(because: refusal(of: "strace --trace=none true").map { "cannot trace a program: \($0)" }),
      arguments: ["discover", "doctor"], stopSignals + [SIGHUP])
    func programs(of command: String, signal: Int32) async throws {
      try await Program.with { program in
        let script = try program.write("sleep 600 & echo $$ $! >new; mv new ids; wait", to: "list")
        // The agent of another test must not make the lookup.
        let arguments = [command, "exec=sh \(script)"] + (command == "doctor" ? ["--data-dir", "data"] : [])
        // The command raises the signal again after the kill. Delaying that gives a lookup the time to fail.
        let slowEnd = ["strace", "-Df", "--output=/dev/null", "--trace=tgkill", "--inject=tgkill:delay_enter=1s"]
        try await program.start(arguments, under: ["env", "--default-signal"] + slowEnd) { process in
          try await eventually("the program runs") { access("\(program.folder)/ids", F_OK) == 0 }
          process.send(signal)
          try await process.expectExit(.signal(signal))
          #expect(!(process.output + process.errors).contains("was killed"))
          // A zombie has no folder.
          let check = "for id in $(cat \(program.folder)/ids); do readlink /proc/$id/cwd; done; true"
          try await eventually("the programs have ended") { try await runTool("sh", ["-c", check]).isEmpty }
        }
      }
    }

    @Test("SIGTERM and SIGINT stop an agent during a lookup", arguments: stopSignals)
    func lookingUp(_ signal: Int32) async throws {
      try await withFakeHTTPServer(answering: { _ in .silence }) { cloud in
        try await Program.withAgent(["--retry-join", FakeEC2.entry], variables: FakeEC2.variables(cloud)) { _, agent in
          _ = try await withDeadline(for: "a request") { try await cloud.waitForRequests(count: 1) }
          try await agent.stop(by: signal)
          #expect(!agent.errors.contains(" attempt=1 "))
        }
      }
    }

    @Test("SIGTERM and SIGINT stop an agent that dials a seed", arguments: stopSignals)
    func dialing(_ signal: Int32) async throws {
      let silent = try LoopbackListener(isFull: true)
      // With the profile wan, the connection attempt lasts five seconds.
      try await Program.withAgent([
        "--retry-join", "127.0.0.1:\(silent.port)", "--profile", "wan", "--log-level", "debug",
      ]) { _, agent in
        try await agent.waitForLine(containing: "lookup ended")
        try await agent.stop(by: signal)
      }
    }

    @Test("SIGTERM and SIGINT stop an agent that has joined", arguments: stopSignals)
    func joined(_ signal: Int32) async throws {
      let seed = try LoopbackListener()
      try await Program.withAgent(["--retry-join", "127.0.0.1:\(seed.port)"]) { _, agent in
        try await agent.waitForLine(containing: "attempt=1 elapsed=")
        try await agent.stop(by: signal)
      }
    }

    @Test("SIGHUP reloads the configuration and does not stop the agent")
    func reload() async throws {
      try await Program.withAgent { _, agent in
        try await agent.waitForLine(containing: "HTTP server started")
        agent.send(SIGHUP)
        try await agent.waitForLine(containing: "configuration reloaded")
        try await agent.stop()
      }
    }
  }
}
