internal import AgentConfiguration
internal import JoinMembership
internal import JoinPrimitives
internal import RetryJoin

/// Everything that a running agent has observed about itself and its cluster. The agent's findings are derived from
/// these values.
struct Observations: Sendable {
  /// The time allowed for the program beside a sidecar to restart before its absence becomes a problem. The monitoring
  /// alert for an unreadable program waits equally long.
  private static let programRestartTime: Duration = .seconds(300)

  /// The status of the retry loop; nil while this node has no address.
  var loop: RetryJoinStatus?
  /// Why the members cannot be listed.
  var membershipError: Explanation?
  /// Why other members cannot reach this node.
  var addressError: Explanation?
  /// The finding that this node knows other members, but that they do not reach it.
  var unreachable: Finding?
  /// Why the agent runs without its HTTP server.
  var httpError: Explanation?
  /// Why a sidecar can no longer use Dkron's configuration file.
  var dkronFileError: Explanation?
  /// The settings in use, which have warnings and explain other findings.
  var configuration: AgentConfiguration?
  /// Whether the last reload failed, so that the earlier configuration is still in use.
  var hasReloadFailed: Bool = false
  /// The keys of the changed settings that take effect only after a restart.
  var keysForRestart: [String] = []
  var leaderships: [Leadership] = []
  /// For each Raft group that keeps losing its leader, the names of the servers that have lost the leadership.
  var changingLeaders: [RaftGroup: [String]] = [:]
  var failedMembers: FailedMembers = .init()
  /// The findings of the membership driver, and of the latest checks of addresses and servers.
  var tested: [Finding] = []
  /// The setting `sidecar-remove-dead-servers`.
  var removalDelay: Duration = .zero
  /// Why the sidecar does not remove servers that have been dead for longer than `removalDelay`.
  var removalObjection: Explanation?

  var localFacts: LocalFacts {
    var facts = LocalFacts()
    facts.entries = loop?.entryFacts ?? .incomplete
    facts.removalDelay = removalDelay
    facts.removalObjection = removalObjection
    facts.changingLeaders = changingLeaders
    return facts
  }

  var findings: [Finding] {
    let others = ownFindings + tested + serverFindings + [unreachable, failureFinding].compactMap(\.self)
    let ofLoop =
      loop?.findings(beside: others) ?? [Finding(.address, "this node has no address yet", severity: .pending)]
    return (others + ofLoop).map { configuration?.explaining($0) ?? $0 }
  }

  private var ownFindings: [Finding] {
    var findings = configuration?.notes ?? []
    if let error = membershipError {
      var program = Finding(.program, error, delay: Self.programRestartTime, about: [.program])
      program.explainedBy = [.programStarting]
      findings.append(program)
    }
    if let addressError { findings.append(Finding(.address, addressError, delay: .seconds(60), about: [.ownAddress])) }
    if let httpError { findings.append(Finding(.agent, httpError, severity: .note)) }
    if hasReloadFailed {
      findings.append(
        Finding(
          .reloadFailed, "the agent has refused its new configuration, and still uses the earlier one",
          remedy: "\(SuggestedCommand.text("reload")) shows the errors, which you must correct before the next start",
          delay: .seconds(10), about: [.settings]))
    }
    if let dkronFileError {
      findings.append(
        Finding(
          .programFile, "the sidecar would not start again, since \(dkronFileError.cause)",
          remedy: dkronFileError.remedy, delay: .seconds(60), about: [.settings]))
    }
    if !keysForRestart.isEmpty { findings.append(.notApplied(keysForRestart, needsRestart: true)) }
    return findings
  }

  private var serverFindings: [Finding] {
    leaderships.flatMap { $0.findings(localFacts) }.map { finding in
      var finding = finding
      // The cluster refuses a server for up to a minute after it returns with a new address. Wait that much longer
      // before reporting a problem.
      if loop?.awaitsCluster == true { finding.delay += .seconds(60) }
      return finding
    }
  }

  /// The finding about failed members; nil if there is nothing to report.
  ///
  /// If the failures suggest a network partition, the finding reports the partition. Otherwise it lists the failed
  /// members except for servers, which have their own findings.
  private var failureFinding: Finding? {
    guard !failedMembers.names.isEmpty, membershipError == nil else { return nil }
    // Findings of these kinds hide this finding. Its advice to run force-leave does not help while there is no leader,
    // or no connection to the other members.
    let causes: Set<Finding.Kind> = [.noServers, .noLeader, .notJoined, .membersLost]
    if failedMembers.suggestPartition, let seeds = loop?.seedsIfAllFail {
      return Finding(
        .failedMembers, "this node may be cut off: at least half of the members have failed, and so have all seeds",
        remedy: "check the network between this node and the failed members (\(failedMembers.names.abridged)), or "
          + "start them", severity: .pending, explainedBy: causes, about: seeds.map(Finding.Subject.node))
    }
    let servers = Set(leaderships.flatMap { $0.servers.failed.map(\.name) + $0.deadVoters.map(\.name) })
    let names = failedMembers.names.filter { !servers.contains($0) }
    guard let first = names.first else { return nil }
    let removal = names.count == 1 ? "run" : "remove each, as with"
    let network = loop?.liveMembers == 0 ? "the network of this machine" : "their network"
    return Finding(
      .failedMembers, "failed members: \(names.abridged)",
      remedy: "start them or check \(network), or if they are gone for good, \(removal) "
        + SuggestedCommand.forceLeave(first), severity: .note,
      explainedBy: causes, about: names.map(Finding.Subject.member))
  }
}

extension Finding {
  /// Creates a finding from one of the reasons why a command failed.
  init(_ kind: Kind, _ reason: CommandFailure.Reason, severity: Severity = .problem) {
    self.init(kind, reason.explanation, severity: severity)
    if !reason.lines.isEmpty { quote = reason.lines.joined(separator: "\n") }
  }

  /// Returns the finding that these settings have changed in the agent's files, but are not in use yet.
  static func notApplied(_ keys: [String], needsRestart: Bool) -> Finding {
    var finding = Finding(
      .notApplied, "the agent does not use the new value of \(keys.joined(separator: ", ")) yet",
      remedy: needsRestart ? "restart it" : "run \(SuggestedCommand.text("reload"))", severity: .pending,
      about: [.settings])
    if keys.contains(Settings.retryJoin.key) { finding.explains = [.entries] }
    return finding
  }

  /// Returns the note that the advertised address does not belong to this machine, and so requires a NAT.
  static func foreignAddress(_ address: IPAddress) -> Finding {
    Finding(
      .foreignAddress,
      "this machine does not have the advertised address \(address), so a NAT must forward TCP and UDP from there",
      severity: .note, explainedBy: [.address], about: [.foreignAddress])
  }
}
