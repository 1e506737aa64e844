import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import ProgramTestKit

/// An agent in a cluster with a Serf agent, which repeats everything that repeats in its life, as fast as it can.
struct AgeingAgent: Sendable {
  /// How often each thing happens at least.
  struct Round: Sendable {
    var statusReads: Int
    let watchdogTicks: Int
    /// Lookups of the retry loop.
    let lookups: Int
    /// How many entries of each kind are looked up together, about once a second.
    let entryCopies: Int
    /// Runs of all commands, each with a new token and client certificate.
    let commandRuns: Int
    /// Members that join, and then leave or fail. A change of the key follows each, or 100 joins of a sidecar.
    let guests: Int

    static let short = Round(
      statusReads: 10_000, watchdogTicks: 5000, lookups: 100, entryCopies: 1, commandRuns: 20, guests: 2)
    /// Two rounds have the health checks of a month, one every ten seconds, and the lookups of three months, one every
    /// 15 minutes. With these counts, a leak of 16 bytes for each check or 500 for each lookup fails the test.
    static let long = Round(
      statusReads: 135_000, watchdogTicks: 50_000, lookups: 4400, entryCopies: 10, commandRuns: 50, guests: 4)
  }

  struct Usage: Sendable, CustomStringConvertible {
    let memory: Int
    let descriptors: Int
    let threads: Int

    var description: String { "\(memory / 1024) kB of private memory, \(descriptors) descriptors, \(threads) threads" }
  }

  private struct State {
    var statusReads = 0
    var watchdogTicks = 0
    /// The number of times that the agent has reported that it is ready: at the start, and after each reload.
    var loads = 0
    var credentials = 0
    var guests = 0
    var key = BusyNetwork.key
  }

  private let agent: GossipAgent
  private let network: BusyNetwork
  private let isSidecar: Bool
  private let state = AwaitableValue(State())

  /// Runs the agent and the servers that it needs for as long as `body` runs. A sidecar gets a Serf agent of its own.
  static func run(isSidecar: Bool, _ body: @escaping @Sendable (AgeingAgent) async throws -> Void) async throws {
    try await BusyNetwork.run { network in
      let host = network.hosts["me"]
      let main = try SerfAgent("me", on: host, port: 8946, profile: "lan", options: ["-encrypt=\(BusyNetwork.key)"])
      try await SerfAgent.run(isSidecar ? [main] : []) { _ in
        let flags = isSidecar ? ["--membership", "sidecar", "--sidecar-addr", "\(main.seed.endpoint)"] : []
        try await run(in: network, flags, body)
      }
    }
  }

  private static func run(
    in network: BusyNetwork, _ sidecarFlags: [String], _ body: @escaping @Sendable (AgeingAgent) async throws -> Void
  ) async throws {
    let systemd = try NotifySocket(path: "\(network.program.folder)/notify")
    // With one arena, the memory does not depend on which thread happens to do the work.
    let variables = [
      "NOTIFY_SOCKET": systemd.path, "WATCHDOG_USEC": "4000", "SSL_CERT_FILE": network.authority.path("ca.pem"),
      "MALLOC_ARENA_MAX": "1",
    ]
    let flags = network.flags + sidecarFlags
    try await GossipAgent.run(of: network.program, on: network.hosts["me"], flags, variables: variables) { running in
      let agent = AgeingAgent(agent: running, network: network, isSidecar: !sidecarFlags.isEmpty)
      try await withThrowingTaskGroup(of: Void.self) { group in
        group.addTask { try await agent.countMessages(of: systemd) }
        defer { group.cancelAll() }
        try await running.waitFor("serf", "alive")
        try await agent.state.waitUntil { $0.loads > 0 }
        try await body(agent)
      }
      try await network.serf.waitFor("me", "alive")
      try await running.process.stop()
    }
  }

  private func countMessages(of systemd: NotifySocket) async throws {
    while true {
      let messages = try await systemd.messages(until: "=")
      state.change { state in
        state.watchdogTicks += messages.count { $0 == "WATCHDOG=1" }
        state.loads += messages.count { $0 == "READY=1" }
      }
    }
  }

  // MARK: - A round

  /// Does everything in a round.
  func live(_ round: Round) async throws {
    let ticks = state.current.watchdogTicks + round.watchdogTicks
    let lookupGoal = try await lookups().total + round.lookups
    try renewCredentials()
    try await reload(entries: BusyNetwork.entries)
    try await withThrowingDiscardingTaskGroup { group in
      group.addTask { try await readStatus(times: round.statusReads) }
      group.addTask { for _ in 1...round.commandRuns { try await runCommands() } }
      group.addTask { for _ in 1...round.guests { try await hostGuestAndChangeKey() } }
    }
    try await lookUp(until: lookupGoal, copies: round.entryCopies)
    try await state.waitUntil { $0.watchdogTicks >= ticks }
  }

  /// Reads each route. Most requests are health checks, as in real life.
  private func readStatus(times: Int) async throws {
    let others = "{,v1,v1/leader,v1/join,v1/members,v1/sd,metrics,unknown}"
    let end = state.current.statusReads + times
    while state.current.statusReads < end {
      let urls = ["{health,ready}?n=[1-2460]", "\(others)?n=[1-10]"].flatMap {
        ["-o", "/dev/null", "127.0.0.1:8080/\($0)"]
      }
      let codes = try await runTool(
        "curl", ["-sS", "--parallel", "--parallel-max", "3", "-w", "%{http_code}\n"] + urls, on: agent.host,
        within: .seconds(600)
      ).split(separator: "\n")
      try #require(codes.count == 5000 && codes.allSatisfy { ["200", "404", "503"].contains($0) })
      state.change { $0.statusReads += codes.count }
    }
  }

  private func runCommands() async throws {
    try renewCredentials()
    for command in ["members", "join-status", "health", "doctor"] {
      let result = try await agent.ask(command)
      try #require(agent.process.status == nil, "\(agent.process.errors.suffix(4000))")
      #expect(!result.output.isEmpty, "\(command): \(result)")
    }
    if !isSidecar { try #require(try await agent.ask("force-leave", "nobody").errors.contains("unknown member")) }
    try await succeed("join", BusyNetwork.entries[0], BusyNetwork.entries[1])
    try await agent.program.start(["monitor", "--log-level", "debug", "--data-dir", "data"], on: agent.host) {
      _ = try await $0.waitForLine(containing: " ")
    }
  }

  private func hostGuestAndChangeKey() async throws {
    let (number, oldKey) = state.change { state in
      state.guests += 1
      return (state.guests, state.key)
    }
    let name = "guest-\(number)"
    let options = ["-encrypt=\(oldKey)", "-retry-join=\(agent.host.address):8946", "-retry-interval=1s"]
    let guest = try SerfAgent(name, on: network.hosts["guest"], port: 7946, profile: "lan", options: options)
    try await guest.run { process in
      try await agent.waitFor(name, "alive")
      process.send(number.isMultiple(of: 2) ? SIGINT : SIGKILL)
      try await process.waitForExit()
    }
    if isSidecar {
      // The members and keys belong to its program.
      for _ in 1...100 { try await succeed("join", "\(network.serf.seed.endpoint)") }
      return
    }
    // This succeeds as soon as the guest has left or failed.
    try await succeed("force-leave", "--prune", name)

    let newKey = Data(String("made-up key \(number)".padding(toLength: 16, withPad: ".", startingAt: 0)).utf8)
      .base64EncodedString()
    for (action, key) in [("install", newKey), ("use", newKey), ("remove", oldKey)] {
      try await succeed("keys", action, key)
    }
    state.change { $0.key = newKey }
  }

  /// Reloads and lets the retry loop look up all entries, at least five times and until it has made `end` lookups.
  private func lookUp(until end: Int, copies: Int) async throws {
    let kinds = BusyNetwork.entries + BusyNetwork.hangingEntries
    let entries = (1...copies).flatMap { number in kinds.map { "\($0) max=\(number)" } }
    for step in 1... {
      let start = try await lookups().total
      if step > 5, start >= end { return }
      try renewCredentials()
      try await reload(entries: [])
      try await reload(entries: entries)
      try await eventually("a rejoin check", within: Program.convergence) {
        try await lookups().total >= start + entries.count
      }
    }
  }

  /// Writes a token and a client certificate that differ from all earlier ones.
  private func renewCredentials() throws {
    let number = state.change { state in
      state.credentials += 1
      return state.credentials
    }
    try replace("token", with: "token-\(number)")
    try replace("client.pem", with: "# \(number)\n" + (try network.authority.text("server.pem")))
  }

  private func reload(entries: [String]) async throws {
    let loads = state.current.loads
    let list = entries.map { "'\($0)'" }.joined(separator: ", ")
    try replace("dkron.yml", with: "rejoin-interval: 1s\ntags: {load: \(loads)}\nretry-join: [\(list)]\n")
    if entries.isEmpty { try await succeed("reload") } else { agent.process.send(SIGHUP) }
    try await withDeadline(for: "a reload") { try await state.waitUntil { $0.loads > loads } }
  }

  private func replace(_ name: String, with text: String) throws {
    try Data(text.utf8).write(to: URL(filePath: "\(agent.program.folder)/\(name)"), options: .atomic)
  }

  /// Repeats a command until it succeeds. On a busy machine, a member may answer too late.
  private func succeed(_ arguments: String...) async throws {
    let last = AwaitableValue("")
    try await eventually("\(arguments[0]) succeeds", within: Program.convergence, seen: { last.current }) {
      let result = try await agent.program.run(arguments + ["--data-dir", "data"], on: agent.host)
      last.change { $0 = result.output + result.errors }
      return result.status == .code(0)
    }
  }

  // MARK: - Measuring

  /// Removes the entries, and returns the lowest usage within three seconds.
  func idleUsage() async throws -> Usage {
    try await reload(entries: [])
    var samples: [ResourceUsage] = []
    for _ in 1...30 {
      try await ContinuousClock().sleep(for: .milliseconds(100))
      samples.append(try ResourceUsage(of: agent.process.id))
    }
    return Usage(
      memory: samples.map(\.anonymousMemory).min() ?? 0, descriptors: samples.map(\.openFiles).min() ?? 0,
      threads: samples.map(\.threads).min() ?? 0)
  }

  /// Returns what has happened so far, in words.
  func counts() async throws -> String {
    let (state, lookups) = (state.current, try await lookups())
    try #require(lookups.failed > 0 && lookups.failed < lookups.total)
    return """
      so far \(state.statusReads) status reads, \(state.watchdogTicks) watchdog ticks, \(lookups.total) lookups \
      (\(lookups.failed) failed), \(state.loads - 1) reloads, \(state.credentials) tokens and certificates, \
      \(state.guests) guests
      """
  }

  /// Reads the numbers of the retry loop's lookups from the metrics.
  private func lookups() async throws -> (total: Int, failed: Int) {
    let lines = try await agent.get("/metrics").text.split(separator: "\n")
    func sum(_ name: String) -> Int {
      lines.filter { $0.hasPrefix(name) }.compactMap { $0.split(separator: " ").last.flatMap { Int($0) } }.reduce(0, +)
    }
    let failed = sum("dkron_retry_join_lookup_failures_total")
    return (sum("dkron_retry_join_lookups_total") + failed, failed)
  }
}
