internal import GossipCore
internal import GossipMembership
internal import JoinMembership
package import JoinPrimitives
internal import Logging

// Marking failed members as left, on request and unasked.
extension SidecarMembership {
  /// The first wait between two lookups for dead servers, and the pause after a removal.
  private static let shortestLookupWait: Duration = .seconds(5)
  /// Each lookup without a removal doubles the wait, up to this time.
  private static let longestLookupWait: Duration = .seconds(60)

  /// The most servers that are asked whether they know a dead one.
  private static let laterServerLimit: Int = 16

  /// Gives the program the intent of Serf's own `force-leave`, which it passes on to all members.
  ///
  /// Throws `MembershipError` or `CancellationError`.
  package func forceLeave(_ name: String, prune: Bool) async throws {
    let program: ProgramState = try await readProgram()
    guard let intent = program.state.message.leaveIntent(of: name, prune: prune) else {
      throw MembershipError(
        .rejected, "the program is not built on Serf", remedy: "wait, since it removes a failed member by itself")
    }
    guard program.state.serfMembers?.times[name] != nil else {
      throw MembershipError(
        .rejected, "unknown member '\(name)'",
        remedy: "use a name from the list of members, or run this beside a member that has seen it fail")
    }
    guard program.state.nodes[name]?.state.isDeadOrLeft ?? true else {
      throw MembershipError(.rejected, "'\(name)' is alive", remedy: "stop it, and wait until it is listed as failed")
    }
    // Dkron's leader removes the votes of servers that it lists as left, and looks only once a minute.
    if prune, machine.table[name].map({ RaftGroup(of: $0)?.product == .dkron }) ?? (program.product == .dkron) {
      throw MembershipError(
        .rejected, "'\(name)' \(machine.table[name] == nil ? "may be" : "is") a Dkron server, and could keep its vote",
        remedy: "leave out --prune; a member that has left is listed for a day")
    }
    try await program.tell(intent)
    let after: ProgramState = try await readProgram()
    guard after.state.serfMembers?.times[name] == nil || after.state.serfMembers?.left.contains(name) == true else {
      throw MembershipError(
        .rejected, "the program has not marked '\(name)' as left",
        remedy: "check whether it has returned, and try again")
    }
    await tellLaterServers(about: name, intent, through: after)
  }

  /// Makes a dead Dkron server known as left to the servers that have joined after its failure. Serf tells them
  /// nothing about it, so as leaders they would never remove its vote.
  private func tellLaterServers(about name: String, _ intent: StreamMessage, through program: ProgramState) async {
    guard let dead = machine.table[name], let record = machine.table.record(of: name), let group = RaftGroup(of: dead),
      group.product == .dkron, let servers = program.view.servers[group],
      // Before their first election, servers would give it a vote. And Dkron itself handles a reused address.
      servers.formCluster, !servers.contains(where: { $0.endpoint == dead.endpoint })
    else { return }
    await withDiscardingTaskGroup { [logger] tasks in
      for server in servers.filter({ $0.name != program.record.name }).prefix(Self.laterServerLimit) {
        tasks.addTask {
          let address = PeerAddress(server.address, port: server.port)
          do {
            let (state, client) = try await program.read(seed: address)
            guard state.lists(program.record), state.serfMembers?.times[name] == nil else { return }
            try await client.send(intent, to: address)
            _ = try await client.pushPull(.leave(of: record), address)
          } catch {
            logger.warning(
              "leave incomplete | a server does not answer; if the vote stays, run force-leave again",
              metadata: ["name": "\(name)", "server": "\(server.name)"])
          }
        }
      }
    }
  }

  /// Marks dead Dkron servers as left, one at a time, until the task is cancelled.
  ///
  /// - Parameters:
  ///   - delay: how long a server must have been failed.
  ///   - findAll: returns all addresses that the entries find, or throws if some may be missing.
  package func removeDeadServers(after delay: Duration, findAll: @Sendable () async throws -> Set<HostPort>) async {
    var servers = DeadServers(delay: delay)
    var lookup: (due: Duration, wait: Duration) = (.zero, Self.shortestLookupWait)
    var lastWarning: String?
    var hasWarnedOfProduct: Bool = false
    while (try? await clock.sleep(for: .seconds(1))) != nil {
      if let program = machine.program, program.product != .dkron, !exchange(&hasWarnedOfProduct, with: true) {
        logger.warning("sidecar-remove-dead-servers has no effect | the program is no Dkron; remove the setting")
      }
      update(&servers, at: stopwatch.elapsed)
      let names: String = servers.overdue(at: stopwatch.elapsed).map(\.name).joined(separator: ",")
      if names.isEmpty { (lookup.wait, lastWarning) = (Self.shortestLookupWait, nil) }
      guard !names.isEmpty, stopwatch.elapsed >= lookup.due else { continue }
      do {
        try servers.checkMajority()
        defer { lookup = (stopwatch.elapsed + lookup.wait, min(lookup.wait * 2, Self.longestLookupWait)) }
        let found: Set<HostPort> = try await findAll()
        // The lookup may have taken long.
        _ = try await readProgram()
        update(&servers, at: stopwatch.elapsed)
        guard let server = try servers.choose(at: stopwatch.elapsed, found: found) else { continue }
        try await forceLeave(server.name, prune: false)
        lookup.wait = Self.shortestLookupWait
        logger.warning(
          "dead server removed | Dkron's leader removes its vote within a minute",
          metadata: ["name": "\(server.name)", "address": "\(server.endpoint)"])
      } catch {
        let reason: String = (error as? DeadServers.Objection)?.reason ?? "\(error)"
        guard !Task.isCancelled, exchange(&lastWarning, with: names + reason) != names + reason else { continue }
        logger.warning("dead server kept | \(reason)", metadata: ["name": "\(names)"])
      }
    }
  }

  /// While the program cannot be read, no server counts as failed.
  private func update(_ servers: inout DeadServers, at now: Duration) {
    guard let program = machine.program, machine.failure == nil, program.product == .dkron,
      let serf = program.state.serfMembers
    else {
      return servers.update([], region: nil, unknownCount: 0, at: now)
    }
    servers.update(
      machine.table.all, region: localMember?.tags[DkronTags.region],
      unknownCount: serf.times.keys.count { machine.table[$0] == nil && !serf.left.contains($0) }, at: now)
  }
}
