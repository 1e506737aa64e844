internal import AgentAPI
internal import AgentConfiguration
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import Logging
internal import NodeAddress
internal import PeerDiscovery
internal import RetryJoin
internal import Synchronization

extension NodeService {
  private static let problemInterval: Duration = .seconds(5)

  private static var refusedReload: Problem {
    Problem(
      .reloadFailed,
      "the agent has refused its new configuration, and still uses the earlier one; '\(ProgramName.current) reload' "
        + "shows the errors, which you must correct before the next start")
  }

  /// Keeps the list of problems up to date, and logs its changes, until the task is cancelled.
  func watchProblems(of node: ClusterNode) async {
    let clock = ContinuousClock()
    let stopwatch: Stopwatch = .start(clock)
    let file = PeersFile(in: configuration[Settings.dataDirectory], environment) { self.configuration }
    let saved: ClusterMemory = configuration.isSidecar ? await BlockingExecutor.run { file.load().memory } : .init()
    var watch = LeadershipWatch()
    var missed: Problem?
    while (try? await clock.sleep(for: Self.problemInterval)) != nil {
      let now: Duration = stopwatch.elapsed
      let leaderships: [Leadership] = await checkVotes(of: node, with: &watch, saved: saved, at: now)
      if node.takeLookupNews() || missed != nil { missed = await Self.missedSeeds(of: node) }
      let own: [Problem] = await node.agentDriver?.problems() ?? []
      let status: RetryJoinStatus = node.status
      let servers: [Problem] = leaderships.flatMap { Self.problems(of: $0, during: status) }
      let (isProgramMissing, hasReloadFailed) = state.withLock { ($0.membershipError != nil, $0.hasReloadFailed) }
      let others: [Problem] =
        own.map { Self.explain($0, with: node.addressMonitor) } + servers
        + [missed, hasReloadFailed ? Self.refusedReload : nil].compactMap(\.self)
      // While a program cannot be read, each attempt fails for that reason.
      let found: [Problem] = isProgramMissing ? others + status.problems : status.problems(adding: others)
      // A node that leaves loses its members, which ends no problem.
      let changes: [ProblemList.Change] = state.withLock {
        $0.leaderships = leaderships
        return $0.isStopping ? [] : $0.problems.update(with: found, at: now)
      }
      changes.forEach(log)
    }
  }

  /// Returns the problems of some servers, as far as the state of this node's join does not explain them.
  private static func problems(of leadership: Leadership, during status: RetryJoinStatus) -> [Problem] {
    if leadership.isNew, status.liveMembers == 0, status.problems.contains(where: { $0.kind == .otherCluster }) {
      return []
    }
    // A server that is back at a new address is refused for up to a minute.
    let extra: Duration = status.awaitsCluster ? .seconds(60) : .zero
    return leadership.problems(program: ProgramName.current).map {
      Problem($0.kind, $0.message, delay: $0.delay + extra, subject: $0.subject)
    }
  }

  /// Returns a problem if the node does not listen where its entries find this machine.
  private static func missedSeeds(of node: ClusterNode) async -> Problem? {
    guard let local = await node.driver.localMember else { return nil }
    let (seeds, addresses) = (await node.foundSeeds(), node.addressMonitor?.addresses)
    if let bound = addresses?.bound, seeds.contains(where: { $0.endpoint == bound }) { return nil }
    let port: UInt16 = addresses?.boundPort ?? local.port
    let missed: MissedSeeds? = await BlockingExecutor.run {
      MissedSeeds(among: seeds, port: port, advertised: local.endpoint, interfaces: NetworkInterface.all()) {
        ListeningSockets.addresses(port: port)
      }
    }
    // Another member on this machine may have stopped.
    guard let missed, let members = try? await node.driver.members(),
      !members.contains(where: { $0.name != local.name && missed.endpoints.contains($0.endpoint) })
    else { return nil }
    return Problem(.notListening, missed.message(isOwnNode: addresses != nil), delay: .seconds(5))
  }

  /// Acks go to the advertised address. So a wrong one looks like blocked UDP, until this node hears of the suspicions.
  private static func explain(_ problem: Problem, with monitor: AddressMonitor?) -> Problem {
    guard problem.kind == .udpBlocked, let monitor else { return problem }
    let addresses: NodeAddresses = monitor.addresses
    let cause: String
    if !addresses.advertisedAddress.isOnMachine(with: addresses.interfaceAddresses) {
      cause =
        "\(monitor.advertisedSource) may be wrong, since this machine does not have \(addresses.advertisedAddress)"
    } else if !addresses.boundAddress.isUnspecified, addresses.boundAddress != addresses.advertisedAddress {
      cause = "bind-addr may be wrong, since this node does not listen at the address that it advertises"
    } else {
      return problem
    }
    return Problem(.udpBlocked, "\(cause); or \(problem.message)", delay: problem.delay)
  }

  private func log(_ change: ProblemList.Change) {
    switch change {
    case .began(let problem):
      logger.warning("problem began | \(problem.message)", metadata: ["kind": "\(problem.kind)"])
    case .ended(let problem):
      logger.info("problem ended", metadata: ["kind": "\(problem.kind)", "seconds": "\(problem.seconds)"])
    }
  }
}
