internal import AgentConfiguration
internal import GossipCore
internal import JoinDiscovery
internal import JoinDrivers
internal import JoinMembership
internal import JoinPrimitives
internal import Logging
internal import PeerDiscovery
internal import RetryJoin
internal import Synchronization

// The status servers also respond while this node waits for an address.
extension NodeService: StatusSource {
  private static let manualJoinLimit = 4

  func members() async throws -> [MemberStatus] {
    guard let driver = runningNode?.agentDriver else { return [] }
    let members = try await driver.members()
    let latencies = await driver.latencies()
    let versions = await driver.memberVersions()
    return members.map { member in
      let latency = latencies[member.name]
      return MemberStatus(
        member, versions: versions[member.name] ?? .unknown, roundTrip: latency?.roundTrip,
        coordinate: latency.map { .init(position: $0.coordinate.position, height: $0.coordinate.height) })
    }
  }

  func replacesDkronServer() async -> Bool {
    guard configuration.isForDkronServer, let members = try? await runningNode?.driver.members() else { return false }
    return members.contains(where: \.isDkronServer)
  }

  func forceLeave(_ name: String, prune: Bool) async throws {
    guard let driver = runningNode?.driver else {
      throw MembershipError(.unavailable, "this node has no address yet", remedy: "try again once it has started")
    }
    try await driver.forceLeave(name, prune: prune)
  }

  func leave() async throws {
    leaveRequests.continuation.yield()
    for await _ in end.stream {}
    if runningNode?.hasLeaveTimedOut == true {
      throw MembershipError(
        .unavailable, "the leave timed out, so other members may list this node as failed",
        remedy: "if they do, run the command 'force-leave \(await name.asArgument)' on one of them")
    }
  }

  func logLines(from level: String?) throws -> LogFeed.Subscription {
    guard let level else { return feed.subscribe(from: LogThreshold(configuration[Settings.logLevel]).level) }
    guard let level = LogLevel(rawValue: level.lowercased()) else {
      throw RequestRejection.invalid(
        "--log-level: invalid value '\(UntrustedText.excerpt(level, limit: 40))'; use one of "
          + LogLevel.allCases.map(\.rawValue).joined(separator: ", "))
    }
    return feed.subscribe(from: LogThreshold(level).level)
  }

  func join(_ request: JoinRequest) async throws -> JoinResponse {
    var warnings: [String] = []
    let entries: [JoinEntry]
    do {
      entries = try await environment.parseEntries(request.entries) { warnings.append("\($0)") }
    } catch {
      throw RequestRejection.invalid(error.message)
    }
    // One string of the request can contain many entries.
    guard entries.count <= JoinRequest.entryLimit else { throw RequestRejection.invalid(JoinRequest.countError) }
    guard let node = runningNode else {
      throw RequestRejection.busy("this node has no address yet; try again later")
    }
    let count = state.withLock { state in
      state.manualJoins += 1
      return state.manualJoins
    }
    defer { state.withLock { $0.manualJoins -= 1 } }
    guard count <= Self.manualJoinLimit else {
      throw RequestRejection.busy("\(Self.manualJoinLimit) manual joins are running; try again later")
    }
    let outcomes: [EntryOutcome] = await node.join(
      entries, allowsMerge: request.merge == true, dialLimit: SeedDialer.defaultLimit / Self.manualJoinLimit,
      within: request.milliseconds.map { .milliseconds($0) } ?? .seconds(60))
    for outcome in outcomes {
      logger.info("manual join", metadata: ["entry": "\(outcome.entry)", "result": "\(outcome.summary)"])
    }
    return JoinResponse(node: await name, entries: outcomes.map(JoinResponse.Entry.init), warnings: warnings)
  }

  func joinStatus() async -> JoinStatus {
    let (name, isEncrypted) = (await name, await runningNode?.agentDriver?.isEncrypted())
    let seen = observations
    var status = JoinStatus(
      node: name, membership: configuration[Settings.membership].rawValue, phase: phase(of: seen.loop), seen: seen,
      watch: state.withLock { $0.watch }, at: stopwatch.elapsed)
    status.encrypted = isEncrypted
    status.formerPeers = (runningNode?.terms).map { $0.run.hasMetMember ? 0 : $0.memory.peers.count }
    return status
  }

  /// This node; nil while it has no address.
  var runningNode: ClusterNode? { state.withLock { $0.node } }

  private var name: String {
    get async { await runningNode?.driver.localMember?.name ?? configuration[Settings.nodeName] }
  }

  private func phase(of status: RetryJoinStatus?) -> JoinStatus.Phase {
    guard let status else { return .trying }
    // A sidecar's result counts only while its program runs.
    let hasNoMembers = state.withLock { $0.seen.membershipError != nil || $0.startingParts.contains(.membership) }
    if configuration.isSidecar, hasNoMembers { return status.hasGivenUp ? .exhausted : .trying }
    switch status.phase {
    case .joined: return .joined
    case .alone: return .alone
    // `hasGivenUp` is false if the node had joined, and then lost all other members.
    case .exhausted: return exitsWhenExhausted || !status.hasGivenUp ? .exhausted : .standalone
    case .idle: return configuration.entries.isEmpty ? .standalone : .trying
    case .stopped: return .trying
    case .attempting, .waiting: return status.hasGivenUp ? .exhausted : .trying
    }
  }

  /// Whether the agent exits when it gives up. Entries of the setting `join` do not cause this.
  private var exitsWhenExhausted: Bool {
    configuration[Settings.retryExhausted] == .exit && !configuration[Settings.retryJoin].isEmpty
  }
}

extension JoinResponse.Entry {
  fileprivate init(_ outcome: EntryOutcome) {
    self.init(
      entry: outcome.entry, found: outcome.found, failed: outcome.hasFailedLookup,
      joined: outcome.peers.map { ["name": $0.name, "address": "\($0.endpoint)"].compactMapValues(\.self) },
      result: outcome.summary)
  }
}
