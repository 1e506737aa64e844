internal import AgentConfiguration
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import Logging
internal import PeerDiscovery
internal import PeerGossip
internal import RetryJoin
internal import Synchronization

extension NodeService {
  private static let lookInterval: Duration = .seconds(5)

  /// The agent's observations. The status of the retry loop, the address error and the configuration are read now.
  /// The results of the periodic checks are from the last round of `watchFindings`.
  var observations: Observations {
    let (node, stored, configuration) = state.withLock { ($0.node, $0.seen, $0.configuration) }
    var seen = stored
    seen.loop = node?.status
    seen.addressError = node?.addressMonitor?.fault
    if let monitor = node?.addressMonitor, node?.capabilities.isUnreachable(seen.loop?.phase == .joined) == true {
      seen.unreachable = Finding(
        .unreachable, "the cluster does not reach this node at its advertised address \(monitor.addresses.advertised)",
        remedy:
          "check \(monitor.advertisedSource); if the address is right, check firewalls (UDP and TCP) and the network",
        delay: .seconds(10), explainedBy: [.address], about: [.ownAddress])
    }
    seen.configuration = configuration
    return seen
  }

  /// Checks the node and its cluster periodically until the task is cancelled. Logs when a problem begins or ends.
  func watchFindings(of node: ClusterNode) async {
    let file = PeersFile(in: configuration[Settings.dataDirectory], environment) { self.configuration }
    let saved: ClusterMemory = configuration.isSidecar ? await BlockingExecutor.run { file.load().memory } : .init()
    var servers = ServerChecks(saved: saved)
    var addresses = AddressChecks()
    var failed = FailedMembers()
    let driver = node.agentDriver
    let sidecar = driver?.voteReceiver
    let removalDelay = sidecar == nil ? .zero : configuration[Settings.sidecarRemoveDeadServers]
    state.withLock { $0.seen.removalDelay = removalDelay }
    // The first full check is delayed to give the node time to join. In the meantime, a sidecar polls its server if
    // that is the only server. With a full disk, a single server may be the leader for only a second after it starts.
    // If the sidecar missed that second, the server would look like a working leader that merely cannot report itself
    // as the leader.
    let firstLook = stopwatch.elapsed + Self.lookInterval
    while let sidecar, stopwatch.elapsed < firstLook, await pause(for: .milliseconds(250)) {
      await servers.askSingleServer(beside: sidecar, connectTimeout: connectTimeout, at: stopwatch.elapsed)
    }
    guard await pause(for: max(firstLook - stopwatch.elapsed, .zero)), !Task.isCancelled else { return }
    repeat {
      // List the members only after they have changed, because listing is slow in a large cluster.
      if state.withLock({ exchange(&$0.haveMembersChanged, with: false) }) {
        let view = await driver?.view()
        servers.update(view)
        addresses.update(view)
        if let view { failed.update(view, at: stopwatch.elapsed) }
        if view == nil { state.withLock { $0.haveMembersChanged = true } }
      }
      failed.advance(to: stopwatch.elapsed, haveAllSeedsFailed: node.status.seedsIfAllFail != nil)
      await servers.run(on: node, connectTimeout: connectTimeout, at: stopwatch.elapsed)
      await addresses.run(on: node, with: configuration, at: stopwatch.elapsed)
      let tested = (await driver?.findings() ?? []) + addresses.findings + servers.findings
      let objection = await sidecar?.removalObjection
      state.withLock { state in
        state.seen.removalObjection = objection
        state.seen.leaderships = servers.leaderships
        state.seen.changingLeaders = servers.changingLeaders
        state.seen.failedMembers = failed
        state.seen.tested = tested
      }
      let findings = observations.findings
      // Skip the update during shutdown. A leaving node loses its members, which would wrongly look like the end of its
      // problems.
      let changes = state.withLock { $0.isStopping ? [] : $0.watch.update(with: findings, at: stopwatch.elapsed) }
      for change in changes { change.log(to: logger) }
    } while await pause(for: Self.lookInterval)
  }

  var connectTimeout: Duration { configuration[Settings.profile].gossip.connectTimeout }
}

extension FindingWatch.Change {
  func log(to logger: Logger) {
    switch self {
    case .began(let finding):
      var fields: Logger.Metadata = ["kind": "\(finding.kind.rawValue)"]
      // The failures of the last try already have their own lines.
      let details = finding.kind.has(.showsLastTry) ? nil : finding.shownDetails.first
      fields["detail"] = details.map { "\(Finding.subjects(of: $0)): \($0[0].cause)" }
      let remedy = details?[0].remedy ?? finding.remedy ?? "\(SuggestedCommand.text("doctor")) shows the causes"
      logger.warning("problem began", Explanation(finding.summary, remedy: remedy), fields)
    case .ended(let finding):
      logger.info(
        "problem ended", metadata: ["kind": "\(finding.kind.rawValue)", "seconds": "\(finding.seconds ?? 0)"])
    }
  }
}

/// Sleeps for the given time. Returns false if the task is cancelled.
func pause(for time: Duration) async -> Bool { (try? await ContinuousClock().sleep(for: time)) != nil }
