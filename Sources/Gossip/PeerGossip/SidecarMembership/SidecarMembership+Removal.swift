package import JoinMembership
package import JoinPrimitives
internal import LocalSystem
internal import Logging

// Passes events to the `DeadServerRemoval`, and performs its actions.
extension SidecarMembership {
  /// What the removal of dead servers asks outside of gossip.
  package struct RemovalSources: Sendable {
    /// Asks the servers for their voters.
    let ask: @Sendable (ServerGroup) async -> VoteAnswers
    /// Returns all addresses that the entries find, or throws if some may be missing.
    let findAll: @Sendable () async throws -> Set<HostPort>

    package init(
      ask: @escaping @Sendable (ServerGroup) async -> VoteAnswers,
      findAll: @escaping @Sendable () async throws -> Set<HostPort>
    ) {
      self.ask = ask
      self.findAll = findAll
    }
  }

  struct RemovalState: Sendable {
    var removal: DeadServerRemoval
    /// It is kept until something changes, since listing the members of a large cluster takes time.
    var evidence: DeadServers.Evidence?
    /// Whether to warn, once, if the program is not a Dkron.
    var warnsOfProduct: Bool = false
  }

  /// Marks replaced Dkron servers as left once they have been dead for `delay`, until the task is cancelled.
  ///
  /// While none is dead, it only waits for a change.
  ///
  /// - Parameter isDefault: whether the user has left `delay` at its default, and so needs no warning beside another
  ///   program.
  package func removeDeadServers(after delay: Duration, isDefault: Bool, using sources: RemovalSources) async {
    var state = RemovalState(removal: DeadServerRemoval(delay: delay), warnsOfProduct: !isDefault)
    for await _ in evidenceNews.stream {
      repeat {
        await advance(&state, using: sources)
        guard (try? await clock.sleep(for: .seconds(1))) != nil else { return }
      } while state.evidence?.dead.isEmpty == false
    }
  }

  /// Does the work of one second.
  func advance(_ state: inout RemovalState, using sources: RemovalSources) async {
    if exchange(&hasNewEvidence, with: false), let product = machine.program?.product {
      state.evidence = product == .dkron ? evidence() : nil
      if product != .dkron, exchange(&state.warnsOfProduct, with: false) {
        logger.warning("sidecar-remove-dead-servers has no effect", metadata: ["cause": "it is only for Dkron"])
      }
    }
    if let arrival = arrival.take() { _ = state.removal.step(arrival, now: stopwatch.elapsed) }
    var event: DeadServerRemoval.Event? = .tick(state.evidence)
    while !Task.isCancelled, let action = event.flatMap({ state.removal.step($0, now: stopwatch.elapsed) }) {
      do {
        event = try await perform(action, using: sources)
      } catch {
        event = .failed(error as? Explanation ?? Explanation("\(error)"))
      }
    }
    removalObjection = state.removal.objection
  }

  private func perform(_ action: DeadServerRemoval.Action, using sources: RemovalSources) async throws
    -> DeadServerRemoval.Event?
  {
    switch action {
    case .lookUp: return .found(try await sources.findAll())
    case .ask(let group):
      let answers: VoteAnswers = await sources.ask(group)
      _ = try await readProgram()
      return .asked(evidence(answers))
    case .remove(let server):
      try await forceLeave(server.name, prune: false)
      return .removed(server)
    case .reportRemoval(let server, let hasCheckedVotes):
      var fields: Logger.Metadata = ["name": "\(server.name)", "address": "\(server.endpoint)"]
      if !hasCheckedVotes { fields["hint"] = "check the votes, which could not be read" }
      logger.warning("dead server removed", metadata: fields)
    case .reportKept(let names, let objection):
      let remedy = objection.remedy.isEmpty ? "if it is gone for good, use force-leave" : objection.remedy
      let explanation = Explanation(objection.cause, remedy: remedy)
      logger.warning("dead server kept", explanation, ["name": "\(names.joined(separator: ","))"])
    }
    return nil
  }
}
