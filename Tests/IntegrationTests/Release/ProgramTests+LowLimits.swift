import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite(
    "A busy agent with low limits", .alone, .needsReleaseProgram, .needsSerf,
    .needs("curl", "openssl", "python3"), .needsNetworkNamespaces)
  struct LowLimits {
    /// Beside those of `BusyNetwork`: an address, names, a template, and a file and a program that hang.
    private static let moreEntries = [
      "127.0.0.1:1", "localhost:1", "{{ GetInterfaceIP \"lo\" }}:2", "provider=dns name=localhost port=1",
      "provider=srv service=a domain=missing.invalid timeout=1s", "provider=mdns service=_a._tcp timeout=1s",
      "provider=file file=./fifo timeout=1s", "provider=exec command=\"sleep 600\" timeout=1s",
    ]
    /// The entries that find the Serf agent, with a client certificate, a token, a file and a program.
    private static let goodEntries = BusyNetwork.entries.prefix(4)

    @Test(
      "It joins, gossips and stops with each limit from the minimum on", .serialized, arguments: ProcessLimit.allCases)
    func start(_ limit: ProcessLimit) async throws {
      try await withNetwork { network in
        // Both agents use the same data-dir, so they need the same user.
        let user = Int.random(in: 100_000..<2_000_000_000)
        for value in [limit.minimum * 2, limit.minimum] {
          try await withAgent(in: network, under: limit.wrapper(value, user: user)) { agent in
            try await agent.waitForJoin(within: Program.convergence)
            try await expectLife(of: agent, in: network, "\(value)")
            try await expectLookups(in: network)
            try await agent.stop()
          }
        }
      }
    }

    private func withNetwork(_ body: @escaping @Sendable (BusyNetwork) async throws -> Void) async throws {
      try await BusyNetwork.run { network in
        try #require(mkfifo("\(network.program.folder)/fifo", 0o600) == 0)
        let copies = (1...5).flatMap { number in BusyNetwork.entries.map { "\($0) max=\(number)" } }
        let entries = (copies + Self.moreEntries).map { "'\($0.replacing("timeout=3s", with: "timeout=1s"))'" }
        let list = (entries + ["'\(network.serf.address)'"]).joined(separator: ", ")
        try network.program.write("retry-interval: 1s\nrejoin-interval: 1s\nretry-join: [\(list)]\n", to: "dkron.yml")
        try await body(network)
      }
    }

    private func withAgent(
      in network: BusyNetwork, under wrapper: [String], _ body: (ChildProcess) async throws -> Void
    ) async throws {
      let host = network.hosts["me"]
      let flags = ["--membership", "gossip", "--bind-addr", "\(host.address)", "--log-level", "debug"]
      let variables = ["SSL_CERT_FILE": network.authority.path("ca.pem")]
      try await network.program.withAgent(network.flags + flags, under: wrapper, on: host, variables: variables, body)
    }

    /// Waits until the agent has logged a further round of lookups, and has learned something through gossip.
    private func expectLife(of agent: ChildProcess, in network: BusyNetwork, _ step: String) async throws {
      let start = agent.errors.utf8.count
      try #require(try await network.serf.command("tags", "-set=step=\(step)").status == .code(0))
      let seen: @Sendable () -> String = { "\(String(describing: agent.status)) \(agent.errors.suffix(4000))" }
      try await eventually("lookups and gossip with \(step)", within: Program.convergence, seen: seen) {
        let log = String(decoding: agent.errors.utf8.dropFirst(start), as: UTF8.self)
        return log.contains("member updated") && log.components(separatedBy: "lookup ended").count > 64
      }
    }

    private func expectLookups(in network: BusyNetwork) async throws {
      let last = AwaitableValue("")
      for entry in Self.goodEntries {
        try await eventually("a join through \(entry)", within: Program.convergence, seen: { last.current }) {
          let result = try await network.program.run(["join", "--data-dir", "data", entry], on: network.hosts["me"])
          last.change { $0 = result.output + result.errors }
          return result.status == .code(0)
        }
      }
    }
  }
}
