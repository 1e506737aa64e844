import Glibc
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

@Suite(
  "Sidecars beside a real Dkron", .alone, .needsNetworkNamespaces, .needsSerf, .needs("curl", "jq", "flock"),
  .skipped(because: DkronNode.binary == nil ? "cannot find Dkron; set REAL_DKRON to the path of its program" : nil))
struct RealDkronTests {
  /// Creates the nodes `s1` to `s6`, `w1` and `w2`, of which none runs. The entry finds the first three servers.
  func withNodes(_ body: (_ servers: [DkronNode], _ workers: [DkronNode]) async throws -> Void) async throws {
    try await NetworkNamespaces.with("s1", "s2", "s3", "s4", "s5", "s6", "w1", "w2") { network in
      try await withTemporaryFolder { folder in
        let nodes = try network.hosts.map { try DkronNode(on: $0, in: folder) }
        try DkronNode.publish(Array(nodes[..<3]))
        try await body(Array(nodes[..<6]), Array(nodes[6...]))
      }
    }
  }

  @Test("Servers that start at once elect a leader, although Raft's file opens two seconds late", arguments: 1...6)
  func firstElection(run: Int) async throws {
    try await withNodes { all, workers in
      let servers = Array(all[..<3])
      let locks = try servers.map { "flock \(try $0.files.write("", to: "dkron/raft/raft.db")) sleep 2 &" }
      async let _ = runTool("sh", ["-c", locks.joined() + " wait"])
      try await DkronNode.run(servers + [workers[0]]) {
        try await DkronNode.addJob(to: servers)
        try await workers[0].waitForRuns(1)
      }
    }
  }

  @Test("A worker gets jobs again after each restart, also if the servers have heard half of its leave")
  func restartAfterSIGTERM() async throws {
    try await withNodes { all, workers in
      let (servers, worker) = (Array(all[..<3]), workers[0])
      let serf = try SerfAgent(
        "serf", on: workers[1].host, profile: "lan", options: ["-encrypt=\(MemberlistProgram.key)"])
      func restart() async throws {
        try await DkronNode.runDkron(on: [worker]) { processes in
          for server in servers {
            try await eventually("\(server.host.name) lists w1") { try await server.members().contains("w1 alive") }
          }
          try await worker.waitForRuns(1)
          processes[0].send(SIGTERM)
          try await processes[0].waitForExit()
        }
      }
      try await DkronNode.run(servers) {
        try await DkronNode.addJob(to: servers)
        try await DkronNode.runSidecars(on: [worker]) {
          try await serf.run { _ in
            _ = try await serf.command("join", "\(servers[0].host.address):8946")
            for _ in 1...10 { try await restart() }
            // Dkron exits in the middle of its leave, and only now and then sends the intent. Serf's is the same.
            _ = try await serf.command("force-leave", "w1")
            try await serf.waitForEmptyQueues()
            try await eventually("the leave of w1") { try await !servers[0].members().contains("w1 alive") }
            try await restart()
          }
        }
      }
    }
  }

  @Test("A worker whose own retry-join waits for a dead server is not joined, and so gets no runs to lose")
  func staleRetryJoin() async throws {
    try await withNodes { all, workers in
      let servers = Array(all[..<3])
      let stale = try DkronNode(
        on: workers[1].host, in: "\(workers[1].files.folder)/..", settings: "retry-join: [\(all[5].host.address)]")
      try await DkronNode.run(servers + [workers[0], stale]) {
        try await DkronNode.addJob(to: servers)
        try await eventually("the cause in the status") {
          try await stale.files.ask("join-status").output.contains("remove Dkron's own retry-join")
        }
        try await workers[0].waitForRuns(10)
        for server in servers { #expect(try await server.members() == ["s1", "s2", "s3", "w1"].map { "\($0) alive" }) }
      }
    }
  }

  @Test("Servers are killed and replaced one by one under new names, and the job still runs")
  func replaceOneByOne() async throws {
    try await withNodes { all, workers in
      /// Replaces the servers from this one on. `old` are the processes of the first three.
      func replace(_ index: Int, of old: [ChildProcess]) async throws {
        guard index < 3 else { return try await workers[0].waitForRuns(3) }
        let servers = Array(all[index + 1...index + 3])
        old[index].send(SIGKILL)
        try DkronNode.publish(servers)
        try await DkronNode.run([servers[2]]) {
          try await eventually("the votes after the end of s\(index + 1)", within: .seconds(400)) {
            // A new server of Dkron 3 lists itself before it has a vote.
            for server in servers where try await server.voters() != servers.map(\.host.name) { return false }
            return true
          }
          try await replace(index + 1, of: old)
        }
      }
      let first = Array(all[..<3]) + [workers[0]]
      try await DkronNode.runDkron(on: first) { old in
        try await DkronNode.runSidecars(on: first) {
          try await DkronNode.addJob(to: Array(all[..<3]))
          for server in all[..<3] { try await server.waitForStatus(", 3 votes (s1, s2, s3)") }
          try await replace(0, of: old)
        }
      }
    }
  }

  @Test("Three new servers that start beside three old ones get votes there, and elect no leader of their own")
  func threeBesideThree() async throws {
    try await withNodes { all, workers in
      try await DkronNode.run(all[..<3] + [workers[0]]) {
        try await DkronNode.addJob(to: Array(all[..<3]))
        try DkronNode.publish(all)
        try await DkronNode.run(Array(all[3...])) {
          for server in all {
            try await eventually("six votes", within: Program.convergence) {
              try await server.voters() == all.map(\.host.name)
            }
          }
          try await workers[0].waitForRuns(3)
        }
      }
    }
  }

  @Test("Two clusters keep their members and jobs when the entry of one finds both, also after a server has died")
  func twoClusters() async throws {
    try await withNodes { all, workers in
      let blue = all[..<3] + [workers[0]]
      var green = all[3...] + [workers[1]]
      for index in green.indices { green[index].serverList += "-green" }
      try DkronNode.publish(Array(green.prefix(3)))
      try await DkronNode.runDkron(on: Array(blue + green)) { programs in
        try await DkronNode.runSidecars(on: Array(blue + green)) {
          for side in [blue, green] {
            try await DkronNode.addJob(to: Array(side.prefix(3)))
            try await side.last?.waitForRuns(1)
          }
          try DkronNode.publish(all)
          for node in blue {
            try await eventually("the status names both", within: Program.convergence) {
              try await node.files.ask("join-status").output.contains(
                "two clusters: this one has the Dkron servers s1@")
            }
          }
          programs[2].send(SIGKILL)
          try await eventually("the failure", within: Program.convergence) {
            try await all[0].members().contains("s3 failed")
          }
          // The checks after the loss follow within 7 s.
          for side in [blue, green] {
            try await side.last?.waitForRuns(15)
            #expect(
              try await side.first?.members()
                == side.map(\.host.name).map { "\($0) \($0 == "s3" ? "failed" : "alive")" })
          }
        }
      }
    }
  }

  @Test("The only server joins its worker again after a restart, although its entry finds only itself")
  func onlyServer() async throws {
    try await withNodes { all, workers in
      let server = try all[0].with(expect: 1)
      try DkronNode.publish([server])
      try await DkronNode.run([workers[0]]) {
        try await DkronNode.runSidecars(on: [server]) {
          try await DkronNode.runDkron(on: [server]) { _ in
            try await DkronNode.addJob(to: [server])
            try await workers[0].waitForRuns(3)
          }
          // Otherwise, the worker could be the one that connects.
          _ = try await workers[0].host.lines(of: "ip rule add to \(server.host.address) dport 8946 blackhole")
          try await DkronNode.runDkron(on: [server]) { _ in
            try await eventually("the worker") { try await server.members().contains { $0.hasPrefix("w1 ") } }
            _ = try await workers[0].host.lines(of: "ip rule del to \(server.host.address) dport 8946 blackhole")
            try await workers[0].waitForRuns(3)
          }
        }
      }
    }
  }

  @Test("Beside an agent that is a member itself, new servers elect a leader without the dead ones")
  func ownMember() async throws {
    try await withNodes { all, workers in
      let (old, new, member) = (Array(all[..<3]), Array(all[3...]), workers[0])
      let arguments = [
        "agent", "--node-name", "w1", "--data-dir", "data", "--encrypt", MemberlistProgram.key, "--rejoin-interval",
        "1s", "--follow-without-evidence", "--retry-join", "provider=file file=\(member.serverList)",
      ]
      try await member.files.start(arguments, on: member.host) { _ in
        try await DkronNode.runSidecars(on: all) {
          try await DkronNode.runDkron(on: old) { programs in
            try await DkronNode.addJob(to: old)
            try await eventually("the member") { try await old[0].members().contains("w1 alive") }
            programs[2].send(SIGKILL)
            try await eventually("the failure", within: Program.convergence) {
              try await old[0].members().contains("s3 failed")
            }
          }
          try DkronNode.publish(new)
          try await DkronNode.runDkron(on: new) { _ in
            try await DkronNode.addJob(to: new)
            try await eventually("the member", within: Program.convergence) {
              try await new[0].members().contains("w1 alive")
            }
            #expect(try await new[0].members() == ["s4", "s5", "s6", "w1"].map { "\($0) alive" })
            #expect(try await new[0].voters() == new.map(\.host.name))
          }
        }
      }
    }
  }

  @Test("After all servers were killed and replaced under new names, the workers run the new servers' job")
  func replaceAll() async throws {
    try await withNodes { all, workers in
      let (old, new) = (Array(all[..<3]), Array(all[3...]))
      try await DkronNode.run(workers.map { $0.with(flags: "--follow-without-evidence") }) {
        for servers in [old, new] {
          try DkronNode.publish(servers)
          try await DkronNode.run(servers) {
            // This join comes while the worker still lists the old servers as alive, as a rejoin check may.
            try await eventually("the start of a server") { try await !servers[0].members().isEmpty }
            _ = try await workers[0].files.ask("join", "\(servers[0].host.address)")
            try await DkronNode.addJob(to: servers)
            for worker in workers { try await worker.waitForRuns(2) }
          }
        }
      }
    }
  }
}
