import Glibc
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("The status page", .needs("chromium"))
  struct StatusPage {
    @Test("The page shows the members, the entries and the attempts, and HTML in a tag as text")
    func content() async throws {
      let (port, otherPort) = (try FreePort.find(), try FreePort.find())
      let gossip = ["--membership", "gossip", "--profile", "local"]
      let other =
        gossip + [
          "--bind-addr", "\(ownAddress):\(otherPort)", "--node-name", "other", "--tag",
          "note=<img src=x class=injected>",
        ]
      try await Program.withAgent(other) { _, other in
        try await other.waitForLine(containing: "gossip started")
        try await Program.withAgent(
          gossip + ["--bind-addr", "\(ownAddress):\(port)", "--retry-join", "\(ownAddress):\(otherPort)"]
        ) { _, agent in
          try await agent.expectFirstAttempt(joins: "other")
          let page = try await load(from: agent)
          let parts = [
            ">me has joined</h1>", "2 live members", "gossip is not encrypted", ">other<",
            "<td>\(ownAddress):\(otherPort)</td>",
            "<dt>\(ownAddress):\(otherPort)</dt><dd class=\"\">joined<small>", "<span class=\"good\">Joined other (",
            "note=&lt;img src=x class=injected&gt;", " s ago</small></dd>", "aria-labelledby=\"votes-title\" hidden",
          ]
          for part in parts { #expect(page.contains(part), "\(part) is missing in \(page)") }
          #expect(!page.contains("<img") && !page.contains("elapsed="))
          #expect(page.contains("--state: var(--good)"))

          other.send(SIGKILL)
          try await agent.waitForLine(containing: "member failed name=other", within: Program.convergence)
          let later = try await load(from: agent)
          #expect(later.contains(">This node has lost all other members</h1>"), "\(later)")
          #expect(!later.contains("--state: var(--good)"))
          try await agent.stop()
        }
      }
    }

    @Test("The page shows its headline, the cause of each entry and their common remedy once")
    func cause() async throws {
      let (httpPort, cause) = (try FreePort.find(), "it answers HTTP")
      try await Program.withAgent(["--http-addr", "\(ownAddress):\(httpPort)"]) { program, server in
        try await server.waitForLine(containing: "HTTP server started")
        try program.write("\(ownAddress):\(httpPort)\n", to: "list")
        let flags = [
          "--membership", "gossip", "--bind-addr", "\(ownAddress):\(try FreePort.find())", "--retry-join",
          "\(ownAddress):\(httpPort)", "--retry-join", "provider=file file=\(program.folder)/list",
        ]
        try await Program.withAgent(flags) { _, agent in
          try await agent.waitForLine(containing: "join failed attempt=2 ")
          let page = try await load(from: agent)
          #expect(page.contains(">This node has not joined</h1>"), "\(page)")
          #expect(page.ranges(of: ">This node has not joined<").count == 1, "\(page)")
          let items = page.matches(of: /<li>.*?<\/li>/).map(\.output)
          #expect(items.map { [$0.ranges(of: cause).count, $0.ranges(of: "Remedy:").count] } == [[1, 1]], "\(page)")
          // The remedy is ordinary text, like its cause.
          #expect(page.contains("\(cause)</div><p><strong>Remedy:</strong> use the seed's gossip port"), "\(page)")
        }
      }
    }

    @Test("The page of a sidecar says why it cannot read its program")
    func sidecarWithoutProgram() async throws {
      try await Program.withAgent(["--membership", "sidecar", "--sidecar-addr", "\(ownAddress)"]) { _, agent in
        try await agent.waitForLine(containing: "waiting for the program")
        let page = try await load(from: agent)
        #expect(page.contains(">Cannot read Dkron at \(ownAddress):8946: connection refused</h1>"), "\(page)")
      }
    }

    @Test("The page shows a problem in its headline, and with its message", .needsSerf)
    func problem() async throws {
      let serf = try SerfAgent(
        "twin", at: .own(2), port: FreePort.find(), options: ["-encrypt=\(MemberlistProgram.key)"])
      try await serf.run { _ in
        let flags = [
          "--membership", "gossip", "--bind-addr", "\(ownAddress):\(try FreePort.find())", "--node-name", "twin",
        ]
        let join = ["--retry-join", "\(serf.seed.endpoint)", "--encrypt", MemberlistProgram.key]
        try await Program.withAgent(flags + join) { _, agent in
          try await agent.waitForLine(containing: "problem began kind=name_conflict")
          let page = try await load(from: agent)
          #expect(page.contains("both named 'twin'</h1>"), "\(page)")
          #expect(page.ranges(of: "both named 'twin'<").count == 1, "\(page)")
          #expect(page.contains("on the command line</p>"), "another finding keeps its summary: \(page)")
          #expect(page.contains("--state: var(--bad)"))
          #expect(page.contains("gossip is encrypted"))
        }
      }
    }

    @Test("The page shows the leader, the votes, and a row for each member without Dkron's tags", .needsSerf)
    func votes() async throws {
      try await FakeDkronServer.withSidecar { _, _, agent, _ in
        let page = try await load(from: agent)
        #expect(page.contains(">gone") && !page.contains("aria-labelledby=\"votes-title\" hidden"), "\(page)")
        let rows = page.matches(of: /<tr><th scope="row".*?<\/tr>/).map { String($0.output) }
        #expect(rows.count == 2, "\(page)")
        for row in rows {
          #expect(row.contains(">alive</td><td>Dkron server</td>") && !row.contains("<small>"), "\(row)")
          for tag in ["role=", "server=", "region=", "expect=", "rpc_addr="] { #expect(!row.contains(tag), "\(row)") }
        }
        #expect(!page.contains("--state: var(--good)"))
        #expect(page.contains(">Status</th>") && !page.contains(">Round trip</th>"), "\(page)")
      }
    }

    /// Loads the page of an agent in Chromium, and returns the document after the scripts have run.
    ///
    /// Chromium's virtual time does not pass while a request is open. So the page has always received and shown the
    /// state when the budget is used up, even on a slow machine.
    private func load(from agent: ChildProcess) async throws -> String {
      let line = try await agent.waitForLine(containing: "HTTP server started address=")
      let address = try #require(line.split(separator: "=").last)
      return try await withTemporaryFolder { folder in
        // The sandbox does not work in most containers, nor for root.
        try await runTool(
          "chromium",
          [
            "--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--no-proxy-server",
            "--user-data-dir=\(folder)", "--virtual-time-budget=1000", "--dump-dom", "http://\(address)/",
          ], environment: ["HOME": folder])
      }
    }
  }
}
