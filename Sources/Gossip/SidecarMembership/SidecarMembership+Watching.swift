internal import GossipCore
internal import GossipMembership
internal import JoinMembership
internal import JoinPrimitives
internal import Logging
internal import Synchronization

extension SidecarMembership {
  /// Reads the program again and again, until the task is cancelled.
  package func run() async {
    // A seed that does not answer must not delay the reads.
    let (states, input) = AsyncStream.makeStream(of: ProgramState.self, bufferingPolicy: .bufferingNewest(1))
    async let _: Void = { for await program in states { await self.followUp(program) } }()
    let (checks, checkInput) = AsyncStream.makeStream(of: ProgramState.self, bufferingPolicy: .bufferingNewest(1))
    async let _: Void = { for await program in checks { await self.checkReachability(of: program) } }()
    var wait: Duration
    repeat {
      do {
        let program: ProgramState = try await readProgram()
        input.yield(program)
        checkInput.yield(program)
        wait = program.state.readInterval
      } catch let error as MembershipError {
        // A program logs an error for each request with a wrong key or label.
        wait = .seconds(error.code == .unavailable ? 1 : 5)
      } catch {
        return
      }
    } while (try? await clock.sleep(for: wait)) != nil
  }

  /// Reads the program, and reports what has changed. Throws `MembershipError` or `CancellationError`.
  nonisolated func readProgram() async throws -> ProgramState {
    try await reads.take {
      var starting: MembershipError?
      do {
        let state: ProgramState = try await self.requestState()
        starting = state.startError
        if let starting { throw starting }
        await self.record(state)
        return state
      } catch {
        try Task.checkCancellation()
        let failure: MembershipError =
          error as? MembershipError ?? MembershipError(.unavailable, "\(error)", remedy: "check this machine")
        await self.record(failure, isStarting: starting != nil)
        throw failure
      }
    }
  }

  private func requestState() async throws -> ProgramState {
    let keys: ProgramKeys = try await configuration.readKeys()
    // After a failure, the program may have another address.
    let address: PeerAddress =
      if failure == nil, let program { program.address } else { try await configuration.find(last: program?.address) }
    return try await ProgramState(
      at: address, label: configuration.label, keys: keys, lastName: program?.record.name, transport: transport)
  }

  private func record(_ state: ProgramState) {
    let hasRestarted: Bool = program.map(state.hasRestarted) ?? false
    let isNew: Bool = program == nil || failure != nil || hasRestarted
    if isNew {
      pendingJoin = PendingJoin(wait: PendingJoin.afterStart)
    } else if state.intentTime != program?.intentTime {
      pendingJoin = PendingJoin(wait: PendingJoin.afterIntent)
    }
    if isNew {
      reachability = Reachability()
    } else if program.map(state.hasRefuted) == true {
      reachability.noteRefutation(at: stopwatch.elapsed)
    }
    (program, failure) = (state, nil)
    let changes: [Member]? = table.update(with: state.state)
    if isNew {
      product.withLock { $0 = state.product }
      logger.info(
        hasRestarted ? "program restarted" : "program found",
        metadata: ["name": "\(state.record.name)", "address": "\(state.address)"])
      eventInput.yield(.available)
    }
    if let changes { eventInput.yield(.changed(changes)) }
  }

  private func record(_ error: MembershipError, isStarting: Bool) {
    defer { (failure, isProgramStarting) = (error, isStarting) }
    guard failure?.message != error.message else { return }
    logger.warning("waiting for the program | \(error)")
    eventInput.yield(.unavailable(reason: error.description))
  }
}
