import Glibc
import JoinPrimitives
import JoinTestKit
import Testing

@Suite(
  "Sidecars beside a real Dkron", .alone, .needsNetworkNamespaces, .needsSerf, .needs("curl", "jq", "flock"),
  .skipped(because: DkronNode.binary == nil ? "cannot find Dkron; set REAL_DKRON to the path of its program" : nil))
struct RealDkronTests {
  /// Creates the nodes `s1` to `s6`, `w1` and `w2`, of which none runs. The entry finds the first three servers.
  private func withNodes(_ body: (_ servers: [DkronNode], _ workers: [DkronNode]) async throws -> Void) async throws {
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

  @Test("After all servers were killed and replaced under new names, the workers run the new servers' job")
  func replaceAll() async throws {
    try await withNodes { all, workers in
      let (old, new) = (Array(all[..<3]), Array(all[3...]))
      try await DkronNode.run(workers) {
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
