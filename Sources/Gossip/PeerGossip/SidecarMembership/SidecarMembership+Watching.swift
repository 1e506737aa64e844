internal import GossipCore
internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem
internal import Logging
internal import Synchronization

// Passes events to the `SidecarStateMachine`, and performs its actions.
extension SidecarMembership {
  /// Watches the program until the task is cancelled.
  package func run() async {
    await withDiscardingTaskGroup { group in
      repeat {
        await handle(.tick)
        // A member that does not answer must not delay the reads.
        for action in step(.tickEnded) { group.addTask { await self.perform(action) } }
      } while (try? await clock.sleep(for: machine.pause(at: stopwatch.elapsed))) != nil
    }
  }

  /// Returns when all actions for an event have ended.
  func handle(_ event: SidecarStateMachine.Event) async {
    for action in step(event) { await perform(action) }
  }

  private func step(_ event: SidecarStateMachine.Event) -> [SidecarStateMachine.Action] {
    machine.handle(event, now: stopwatch.elapsed)
  }

  private func perform(_ action: SidecarStateMachine.Action) async {
    switch action {
    case .readProgram: _ = try? await readProgram()
    case .checkProgram(let program, let sendsPing):
      let isSilent: Bool =
        sendsPing ? (try? await program.client.identify(program.address, among: [program.record.name])) == nil : false
      let socket: Int? = await BlockingExecutor.run {
        ListeningSockets.inode(ofUDP: program.address.address, port: program.address.port)
      }
      await handle(.checked(isSilent: isSilent, socket: socket))
    case .readMember(let member, let program): await handle(.memberRead(try? program.read(seed: member.address).state))
    case .introduce(let member, let terms): _ = await introduce(member, on: terms)
    case .pingMembers(let members, let program):
      await handle(.membersPinged(program.ping(members), by: program))
    case .emit(let event):
      hasNewEvidence = true
      eventInput.yield(event)
    case .reportProgram(let program, let hasRestarted):
      product.withLock { $0 = program.product }
      logger.info(
        hasRestarted ? "program restarted" : "program found",
        metadata: ["name": "\(program.record.name)", "address": "\(program.address)"])
    case .reportFailure(let error):
      lastFailure.withLock { $0 = error }
      logger.warning("waiting for the program", error.explanation)
    case .reportIncompleteJoin(let member):
      let explanation = Explanation(
        "the program cannot be introduced to its members, which may list it as leaving",
        remedy: "\(SuggestedCommand.text("join \(member.description.shellWord)")) shows why")
      logger.warning("join incomplete", explanation)
    }
  }

  /// Reads the program, and reports what has changed. Throws `MembershipError` or `CancellationError`.
  func readProgram() async throws -> ProgramState {
    guard let turn = await reads.take() else { throw CancellationError() }
    defer { withExtendedLifetime(turn) {} }
    let state: ProgramState
    do {
      state = try await requestState()
    } catch {
      try Task.checkCancellation()
      let failure: MembershipError =
        error as? MembershipError ?? MembershipError(.unavailable, "\(error)", remedy: "")
      await handle(.readFailed(failure))
      throw failure
    }
    await handle(.read(state))
    if let error = state.startError { throw error }
    return state
  }

  private func requestState() async throws -> ProgramState {
    do {
      return try await requestStateAsConfigured()
    } catch let failure as MembershipError {
      return try await requestUpdatedState(after: failure)
    }
  }

  private func requestStateAsConfigured() async throws -> ProgramState {
    let (keys, last): (ProgramKeys, ProgramState?) = (try await configuration.readKeys(), machine.program)
    // After a failure, the program may have another address.
    let address: PeerAddress =
      if machine.failure == nil, let last { last.address } else { try await configuration.find(last: last?.address) }
    return try await ProgramState(
      at: address, label: configuration.label, keys: keys, last: last, transport: transport)
  }
}
