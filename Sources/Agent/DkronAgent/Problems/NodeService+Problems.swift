internal import AgentAPI
internal import JoinMembership
internal import JoinPrimitives
internal import Logging
internal import NodeAddress
internal import PeerDiscovery
internal import RetryJoin
internal import Synchronization

extension NodeService {
  private static let problemInterval: Duration = .seconds(5)

  /// Keeps the list of problems up to date, and logs its changes, until the task is cancelled.
  func watchProblems(of node: ClusterNode) async {
    let clock = ContinuousClock()
    let stopwatch: Stopwatch = .start(clock)
    var servers: Problem?
    while (try? await clock.sleep(for: Self.problemInterval)) != nil {
      // Listing the members of a large cluster takes time.
      if state.withLock({ exchange(&$0.haveMembersChanged, with: false) }) {
        let members: [Member]? = try? await node.driver.members()
        if members == nil { state.withLock { $0.haveMembersChanged = true } }
        let local: Member? = await node.driver.localMember
        servers = members.flatMap { Problem.missingServers(among: $0, seenBy: local) }
      }
      let own: [Problem] = await (node.driver as? any ProblemSource)?.problems() ?? []
      let found: [Problem] =
        own.map { Self.explain($0, at: node.addressMonitor?.addresses) }
        + [servers, node.status.problem].compactMap(\.self)
      // A node that leaves loses its members, which ends no problem.
      let changes: [ProblemList.Change] = state.withLock {
        $0.isStopping ? [] : $0.problems.update(with: found, at: stopwatch.elapsed)
      }
      changes.forEach(log)
    }
  }

  /// Acks go to the advertised address. So a wrong one looks like blocked UDP, until this node hears of the suspicions.
  private static func explain(_ problem: Problem, at addresses: NodeAddresses?) -> Problem {
    guard problem.kind == .udpBlocked, let addresses,
      !addresses.advertisedAddress.isOnMachine(with: addresses.interfaceAddresses)
    else { return problem }
    return Problem(
      .udpBlocked, "advertise-addr may be wrong, since this machine does not have it; or \(problem.message)",
      delay: problem.delay)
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
