import Glibc
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  /// With the profile `wan`, Serf's own exchanges of states come too late to hide half a join.
  @Suite("A sidecar makes a whole join, and only one that does no harm", .needsSerf, .needsNetworkNamespaces)
  struct SidecarJoins {
    private static let startingDkron = ["-tag=role=dkron", "-tag=version=4.1.2"]

    /// Runs a sidecar without rejoin checks for as long as `body` runs.
    private func withSidecar(
      on host: NetworkNamespaces.Host, joining seeds: SerfAgent...,
      body: (Program, ChildProcess) async throws -> Void
    ) async throws {
      let flags = ["--membership", "sidecar", "--sidecar-addr", ":7946", "--rejoin-interval", "0s", "--retry-join"]
      try await Program.with { program in
        let entries = seeds.map { "\($0.address)" }.joined(separator: ",")
        try await program.withAgent(flags + [entries, "--enable-prometheus"], on: host) { try await body(program, $0) }
      }
    }

    /// Waits until a join is complete. The line `joined` does not wait for a slow one.
    private func waitForWholeJoin(of sidecar: ChildProcess, on host: NetworkNamespaces.Host) async throws {
      let line = try await sidecar.waitForLine(containing: "HTTP server started")
      let address = try #require(line.split(separator: "address=").last)
      try await eventually("a whole join", within: Program.convergence, seen: { sidecar.errors }) {
        try await host.run("curl", "-s", "http://\(address)/metrics").contains(/seeds_total\{result="joined"\} [1-9]/)
      }
    }

    @Test("After a tie among more than twelve addresses, the sidecar uses the one at which the port is open")
    func tie() async throws {
      try await NetworkNamespaces.with("a", "b") { network in
        let host = network["a"]
        // With their large subnet, these addresses come first. The host's own one is the last of them.
        let addresses = (1...13).map { "172.20.0.\($0)" } + ["\(host.address)"]
        let commands = addresses.map { "ip address add \($0)/12 dev eth0 noprefixroute" }
        try await host.run("sh", "-ec", commands.joined(separator: ";"))
        let (a, b) = (try SerfAgent("a", on: host), try SerfAgent("b", on: network["b"]))
        let flags = [
          "--membership", "sidecar", "--bind-addr", "{{ GetPrivateIP }}:7946", "--retry-join", "\(b.address)",
        ]
        try await Program.with { program in
          #expect(try await program.run(["template", "{{ GetPrivateIP }}"], on: host).output == "172.20.0.1\n")
          try await a.run { _ in
            try await b.run { _ in
              try await program.withAgent(flags, on: host) {
                _ = try await $0.waitForJoin()
              }
            }
          }
        }
      }
    }

    @Test("A program that was killed while it left is alive again after its restart, and can leave")
    func leaving() async throws {
      try await NetworkNamespaces.with("a", "b") { network in
        let agents = try network.hosts.map { try SerfAgent($0.name, on: $0, profile: "wan") }
        let (a, b) = (agents[0], agents[1])
        try await b.run { _ in
          try await withSidecar(on: network["a"], joining: b) { _, sidecar in
            try await a.run { _ in try await waitForWholeJoin(of: sidecar, on: network["a"]) }
            // This intent is the first half of a leave.
            _ = try await b.command("force-leave", "a")
            try await b.waitForEmptyQueues()
            #expect(["leaving", "left"].contains(try await b.members()["a"]?.status))
            try await a.run { _ in
              try await eventually("b lists a as alive", seen: { sidecar.errors }) {
                try await b.members()["a"]?.status == "alive"
              }
              try await a.waitFor("b", "alive")
              try await sidecar.stop()
              _ = try await a.command("leave")
              try await b.waitFor("a", "left")
            }
          }
        }
      }
    }

    @Test("A member that has missed the return of a program cannot make it leaving again")
    func missedReturn() async throws {
      try await NetworkNamespaces.with("a", "seed", "cut") { network in
        let agents = try network.hosts.map { try SerfAgent($0.name, on: $0, profile: "wan") }
        let (a, seed, cut) = (agents[0], agents[1], agents[2])
        try await SerfAgent.run([seed, cut]) { _ in
          _ = try await cut.command("join", "\(seed.address)")
          try await a.run { _ in
            _ = try await a.command("join", "\(seed.address)", "\(cut.address)")
            _ = try await a.command("leave")
          }
          for agent in [seed, cut] { try await agent.waitFor("a", "left") }
          try await network.partition([network["cut"]], from: [network["a"], network["seed"]])
          try await a.run { _ in
            try await withSidecar(on: network["a"], joining: seed) { _, sidecar in
              try await waitForWholeJoin(of: sidecar, on: network["a"])
              // If `cut` hears the intent without the return, Serf dates the leave after it.
              for agent in [a, seed] { try await agent.waitForEmptyQueues() }
              try await network.heal()
              _ = try await seed.command("join", "\(cut.address)")
              #expect(try await seed.members()["a"]?.status == "alive")
            }
          }
        }
      }
    }

    @Test("The first event of a program reaches a member that ignores the earlier events of the cluster")
    func firstEvent() async throws {
      try await NetworkNamespaces.with("a", "seed", "late") { network in
        let options = ["-log-level=debug", "-event-handler=user=echo got $SERF_USER_EVENT"]
        let agents = try network.hosts.map { try SerfAgent($0.name, on: $0, profile: "wan", options: options) }
        let (a, seed, late) = (agents[0], agents[1], agents[2])
        try await SerfAgent.run(agents) { processes in
          for number in 1...3 { _ = try await seed.command("event", "-coalesce=false", "old-\(number)") }
          _ = try await late.command("join", "\(seed.address)")
          for agent in [seed, late] { try await agent.waitForEmptyQueues() }
          try await withSidecar(on: network["a"], joining: seed) { _, sidecar in
            try await waitForWholeJoin(of: sidecar, on: network["a"])
            _ = try await a.command("event", "-coalesce=false", "first")
            try await processes[2].waitForLine(containing: "got first", within: Program.convergence)
          }
        }
      }
    }

    @Test("A Dkron is joined when it has the tag port, and not before", arguments: ["program", "seed"])
    func startingDkron(starting: String) async throws {
      try await NetworkNamespaces.with("program", "seed") { network in
        let agents = try network.hosts.map { host in
          try SerfAgent(
            host.name, on: host, options: Self.startingDkron + (host.name == starting ? [] : ["-tag=port=1"]))
        }
        try await SerfAgent.run(agents) { _ in
          try await withSidecar(on: network["program"], joining: agents[1]) { program, sidecar in
            try await sidecar.waitForLine(containing: "waiting for \(starting == "seed" ? "a seed" : "the program")")
            try await sidecar.waitForLine(containing: "join failed attempt=1 ")
            let status = try await program.ask("join-status")
            #expect(status.status == .code(1) && status.output.contains("remove Dkron's own retry-join"))
            for agent in agents { #expect(try await agent.members().count == 1) }
            _ = try await agents[starting == "seed" ? 1 : 0].command("tags", "-set", "port=1")
            try await waitForWholeJoin(of: sidecar, on: network["program"])
          }
        }
      }
    }

    @Test("A program with members joins each of two blocked seeds when its name is free")
    func blockedSeeds() async throws {
      try await NetworkNamespaces.with("a", "friend", "old1", "old2", "new1", "new2") { network in
        // The old and the new node of a pair have the same name.
        let agents = try zip(["a", "friend", "one", "two", "one", "two"], network.hosts).map {
          try SerfAgent($0, on: $1)
        }
        try await SerfAgent.run(agents) { processes in
          for other in agents[1...3] { _ = try await agents[0].command("join", "\(other.address)") }
          try await withSidecar(on: network["a"], joining: agents[4], agents[5]) { _, sidecar in
            for (old, new) in zip(agents[2...3], agents[4...5]) {
              try await sidecar.waitForLine(
                containing: "waiting for a seed seed=\(new.seed.endpoint) cause=\"name conflict")
              _ = try await old.command("leave")
              try await new.waitFor("a", "alive")
              try await eventually("a lists the new \(new.name)", within: Program.convergence) {
                try await agents[0].members()[new.name]?.addr == "\(new.seed.endpoint)"
              }
            }
            #expect(processes[4...].allSatisfy { $0.status == nil })
          }
        }
      }
    }
  }
}
