package import JoinMembership
package import JoinPrimitives

/// A membership layer without a network. A test defines its members and the results of dials.
package final class ScriptedMembership: MembershipDriver {
  /// The result of dialing a seed.
  package enum Answer: Sendable {
    /// The dial ends at once with this result. After `joined` with a name, the layer also lists that member.
    case result(DialResult)
    /// The dial does not end until the join is cancelled.
    case hangs
  }

  private struct State {
    let localMember: Member
    var members: [Member]
    var answers: [HostPort: Answer]
    /// The answer for all seeds that are not in `answers`.
    var defaultAnswer = Answer.result(.timedOut)
    var dials: [[Seed]] = []
  }

  package let capabilities: DriverCapabilities
  private let state: AwaitableValue<State>
  /// It has a lock of its own. A cancellation changes it while holding the lock of the cancelled task, and `dial`
  /// resumes that task while holding the lock of `state`.
  private let openJoinCount: AwaitableValue<Int> = .init(0)
  /// An event for each change of the members.
  package let events: AsyncStream<MembershipEvent>
  private let eventInput: AsyncStream<MembershipEvent>.Continuation

  /// Creates a layer that lists only the local member. Seeds without an answer time out.
  package init(localMember: Member, answers: [HostPort: Answer] = [:], capabilities: DriverCapabilities = .init()) {
    self.capabilities = capabilities
    state = AwaitableValue(State(localMember: localMember, members: [localMember], answers: answers))
    (events, eventInput) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(256))
  }

  /// The seeds that were dialed. Each list contains seeds that were passed to a join at the same time.
  package var dials: [[Seed]] { state.current.dials }

  /// Waits until at least `count` lists of seeds were dialed, and returns all of them.
  package func waitForDials(count: Int) async throws -> [[Seed]] {
    try await state.first { $0.dials.count >= count ? $0.dials : nil }
  }

  /// Waits until exactly `count` joins are running.
  package func waitForOpenJoins(count: Int) async throws {
    try await openJoinCount.waitUntil { $0 == count }
  }

  /// Sets the answer for a seed.
  package func set(_ endpoint: HostPort, to answer: Answer) {
    state.change { $0.answers[endpoint] = answer }
  }

  /// Sets the answer for all seeds that have none of their own.
  package func setDefaultAnswer(_ answer: Answer) {
    state.change { $0.defaultAnswer = answer }
  }

  /// Replaces all members except the local one.
  package func setMembers(_ members: [Member]) {
    state.change { $0.members = [$0.localMember] + members }
    eventInput.yield(.changed(members))
  }

  /// Waits until the task is cancelled.
  package func run() async throws {
    await suspendUntilCancelled()
    throw CancellationError()
  }

  package var localMember: Member? { get async { state.current.localMember } }

  /// All members, including the local one.
  package func members() async throws -> [Member] { state.current.members }

  /// Records the seeds, and reports the results that the test has defined.
  package func join(_ seeds: AsyncStream<[Seed]>) -> AsyncStream<SeedOutcome> {
    let (stream, continuation) = AsyncStream.makeStream(of: SeedOutcome.self)
    openJoinCount.change { $0 += 1 }
    let task = Task {
      var isHanging = false
      for await seeds in seeds {
        let outcomeCount = dial(seeds, report: continuation)
        isHanging = isHanging || outcomeCount < seeds.count
      }
      if !isHanging { continuation.finish() }
    }
    continuation.onTermination = { [openJoinCount] _ in
      task.cancel()
      openJoinCount.change { $0 -= 1 }
    }
    return stream
  }

  /// Reports the outcomes of all seeds except those that hang, and returns their number.
  private func dial(_ seeds: [Seed], report: AsyncStream<SeedOutcome>.Continuation) -> Int {
    let (outcomeCount, joined) = state.change { state in
      var outcomes: [SeedOutcome] = []
      var joined: [Member] = []
      for seed in seeds {
        guard case .result(let result) = state.answers[seed.endpoint] ?? state.defaultAnswer else { continue }
        outcomes.append(SeedOutcome(seed, result))
        if case .joined(let name?) = result {
          joined.append(Member(name: name, address: seed.address, port: seed.port ?? 8946))
        }
      }
      let names = Set(joined.map(\.name))
      state.members = state.members.filter { !names.contains($0.name) } + joined
      // When a test sees a dial in `dials`, its outcomes have already been reported.
      for outcome in outcomes { report.yield(outcome) }
      state.dials.append(seeds)
      return (outcomes.count, joined)
    }
    if !joined.isEmpty { eventInput.yield(.changed(joined)) }
    return outcomeCount
  }

  package func setTags(_ tags: [String: String]) async throws {}

  package func leave() async throws {}
}

extension MembershipDriver {
  /// Joins the cluster through a fixed list of seeds.
  package func join(_ seeds: [Seed]) -> AsyncStream<SeedOutcome> { join(.list(seeds)) }
}

extension AsyncStream<[Seed]> {
  /// Returns a stream that contains one list of seeds.
  package static func list(_ seeds: [Seed]) -> AsyncStream<[Seed]> {
    AsyncStream { continuation in
      continuation.yield(seeds)
      continuation.finish()
    }
  }
}
