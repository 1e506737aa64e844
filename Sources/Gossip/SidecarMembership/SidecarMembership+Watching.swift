internal import GossipCore
internal import GossipMembership
internal import JoinMembership
internal import LocalSystem
internal import Logging
internal import NodeAddress
internal import Synchronization

extension SidecarMembership {
  /// Reads the program again and again, until the task is cancelled.
  package func run() async {
    // A seed that does not answer must not delay the reads.
    let (states, input) = AsyncStream.makeStream(of: ProgramState.self, bufferingPolicy: .bufferingNewest(1))
    async let _: Void = { for await program in states { await self.followUp(program) } }()
    var wait: Duration
    repeat {
      do {
        let program: ProgramState = try await readProgram()
        input.yield(program)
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
      do {
        let state: ProgramState = try await self.requestState()
        await self.record(state)
        return state
      } catch {
        try Task.checkCancellation()
        let failure: MembershipError =
          error as? MembershipError ?? MembershipError(.unavailable, "\(error)", remedy: "check this machine")
        await self.record(failure)
        throw failure
      }
    }
  }

  private func requestState() async throws -> ProgramState {
    let keys: ProgramKeys = try await configuration.readKeys()
    // A program that answers without encryption still needs the key to read the requests.
    let client = MemberlistClient(
      label: configuration.label, keys: keys, encryption: StreamRequest.Encryption(ring: keys.ring, acceptsPlain: true),
      transport: transport)
    let address: PeerAddress = try await programAddress()
    do {
      let state: RemoteState = try await client.read(address)
      // An answer does not name its sender, and the program may have restarted under another name.
      var name: String? = try await client.identify(address, among: [program?.record.name].compactMap(\.self))
      if name == nil {
        let names: [String] = state.possibleSenders(at: address, guess: Environment.process.hostName)
        name = try await client.identify(address, among: names)
      }
      guard let name else {
        throw MembershipError(
          .rejected, "the program at \(address) is not among its own members",
          remedy: "restart it if it has left its cluster, or set sidecar-addr to a single program")
      }
      guard let record = state.nodes[name], !state.showsLeave(ofSender: name) else {
        throw MembershipError(
          .unavailable, "the program at \(address) has left its cluster", remedy: "to join it again, restart it")
      }
      if state.showsStartingDkron(named: name) {
        throw MembershipError(
          .unavailable, "the program at \(address) \(Obstacle.startingDkronCause)",
          remedy: Obstacle.startingDkronRemedy)
      }
      return ProgramState(address: address, record: record, state: state, client: client)
    } catch let failure as StreamRequest.Failure {
      throw failure.error(ofProgramAt: address, keys: keys)
    }
  }

  /// Returns the address of the last read, and looks for the program again after a failure.
  private func programAddress() async throws(MembershipError) -> PeerAddress {
    if failure == nil, let program { return program.address }
    do {
      let (address, port) = try await configuration.address.find(last: program?.address.address)
      return PeerAddress(address, port: port)
    } catch {
      throw MembershipError(
        .configuration, "cannot find the program: \(error)", remedy: "set sidecar-addr to its gossip address")
    }
  }

  private func record(_ state: ProgramState) {
    let hasRestarted: Bool = program.map(state.hasRestarted) ?? false
    let isNew: Bool = program == nil || failure != nil || hasRestarted
    if isNew {
      pendingJoin = PendingJoin(wait: PendingJoin.afterStart)
    } else if state.intentTime != program?.intentTime {
      pendingJoin = PendingJoin(wait: PendingJoin.afterIntent)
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

  private func record(_ error: MembershipError) {
    defer { failure = error }
    guard failure?.message != error.message else { return }
    logger.warning("waiting for the program | \(error)")
    eventInput.yield(.unavailable(reason: error.description))
  }
}
