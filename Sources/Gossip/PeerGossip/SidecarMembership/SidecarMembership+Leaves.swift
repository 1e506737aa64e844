internal import GossipCore
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import Logging

// Marking failed members as left.
extension SidecarMembership {
  /// The maximum number of live servers to ask whether they know about a dead server.
  private static let laterServerLimit: Int = 16
  private static let serverTags: Set<String> = ["role", "server", "region", "dc", "version", "port"]

  /// Gives the program the intent of Serf's own `force-leave`, which it passes on to all members.
  ///
  /// Throws `MembershipError` or `CancellationError`.
  func forceLeave(_ name: String, prune: Bool) async throws {
    let program: ProgramState = try await readProgram()
    guard let intent = program.state.message.leaveIntents(of: [name], prune: prune).first else {
      throw MembershipError(
        .rejected, "the program is not built on Serf", remedy: "wait, since it removes a failed member by itself")
    }
    let isListed: Bool = program.state.serfMembers?.times[name] != nil
    let record: NodeState? = recordOfDeadServer(name)
    guard isListed || record != nil else {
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
    if !isListed, let record { try await program.tell(.pushPull(.leave(of: record))) }
    let after: ProgramState = try await readProgram()
    guard after.state.serfMembers?.times[name] == nil || after.state.serfMembers?.left.contains(name) == true else {
      throw MembershipError(
        .rejected, "\(program.product.subject) has not marked '\(name)' as left",
        remedy: "check whether it has returned, and try again")
    }
    if let record { await tellLaterServers(about: record, intent, through: after) }
  }

  /// Returns the record with which a dead Dkron server can be made known as left; nil if it must not be.
  private func recordOfDeadServer(_ name: String) -> NodeState? {
    guard let evidence = evidence() else { return nil }
    let servers: ServerGroup = evidence.leadership.servers
    // Before their first election, servers would give it a vote.
    guard servers.live.formCluster || evidence.leadership.hasLeadersList, let model = servers.live.first else {
      return nil
    }
    var record: NodeState? =
      machine.table[name].flatMap(RaftGroup.init(of:)) == servers.id ? machine.table.record(of: name) : nil
    if record == nil, let dead = evidence.dead.first(where: { $0.name == name }) {
      // Its own record is gone. The leader needs only its name, and the tags that mark a server of the region.
      let tags: [String: String] = model.tags.filter { Self.serverTags.contains($0.key) }
        .merging([DkronTags.rpcAddress: "\(HostPort(dead.address, port: model.rpcEndpoint?.port))"]) { $1 }
      record = machine.table.record(of: model.name)
      record?.name = name
      record?.address = PeerAddress(dead.address, port: dead.port ?? model.port)
      record?.meta = (try? MemberTags.encode(tags)) ?? []
      record?.incarnation = 1
    }
    // Dkron itself handles a reused address.
    return servers.live.contains { $0.endpoint == record?.address.endpoint } ? nil : record
  }

  /// Makes a dead Dkron server known as left to the servers that have joined after its failure. Serf tells them
  /// nothing about it, so as leaders they would never remove its vote.
  private func tellLaterServers(about record: NodeState, _ intent: StreamMessage, through program: ProgramState) async {
    let (name, servers): (String, [Member]) = (record.name, evidence()?.leadership.servers.live ?? [])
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
              "leave incomplete",
              Explanation("a server does not answer", remedy: "if the vote stays, run force-leave again"),
              ["name": "\(name)", "server": "\(server.name)"])
          }
        }
      }
    }
  }

  /// Returns the present members with these answers, or with the last ones; nil outside of a Dkron cluster.
  func evidence(_ answers: VoteAnswers? = nil) -> DeadServers.Evidence? {
    guard let view,
      let servers = ServerGroup.all(in: view, memory: votes.saved).first(where: { $0.id.product == .dkron })
    else { return nil }
    let leadership = Leadership(
      servers, answers: answers ?? votes.leadership?.answers ?? [:],
      replacedTooLate: votes.leadership?.replacedTooLate ?? [])
    return DeadServers.Evidence(leadership, view: view, memory: votes.saved, lostBySeeds: namesLostBySeeds)
  }
}
