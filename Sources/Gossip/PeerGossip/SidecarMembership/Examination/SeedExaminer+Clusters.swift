internal import GossipCore
internal import JoinMembership
package import JoinPrimitives

extension SeedExaminer {
  /// The time after which no further test begins.
  package static let timeLimit: Duration = .seconds(60)
  /// The maximum number of seeds whose state is read at the same time.
  private static let readLimit: Int = 32

  /// What the state of a seed shows.
  private struct Reading: Sendable {
    let state: RemoteState
    let view: ClusterView
    /// The seed's own record; nil if it is unknown.
    let record: NodeState?
    let faults: [SeedFault]
  }

  /// A seed whose state was read, with the others of its cluster for which it stands.
  private struct Sample {
    let index: Int
    let reading: Reading
    var others: [Int] = []
  }

  /// Pings all seeds, and then reads states until each seed that answers is in one of them.
  ///
  /// - Parameters:
  ///   - seeds: different addresses, each with a port.
  ///   - limit: the maximum number of seeds to ping at the same time.
  ///   - progress: receives the number of seeds whose pings have ended.
  package func examine(_ seeds: [Seed], limit: Int, clock: any Clock<Duration>, progress: (Int) -> Void) async throws
    -> Examination
  {
    let stopwatch: Stopwatch = .start(clock)
    let addresses: [PeerAddress] = seeds.map { PeerAddress($0.address, port: $0.port ?? 0) }
    var result = Examination(seeds: seeds.map { Examination.SeedResult(address: $0.endpoint) })
    var unread: [Int: MemberlistClient] = [:]
    var ended: Int = 0
    try await Self.map(Array(seeds.indices), limit: limit, stopwatch) {
      try await contact(addresses[$0])
    } receive: { index, contact in
      result.seeds[index].faults = [contact.fault].compactMap(\.self)
      result.seeds[index].isComplete = contact.client == nil
      unread[index] = contact.client
      ended += 1
      progress(ended)
    }
    let answered: [Int: MemberlistClient] = unread
    let indices: [HostPort: Int] = Dictionary(seeds.enumerated().map { ($1.endpoint, $0) }) { first, _ in first }
    var samples: [Sample] = []
    var width: Int = 1
    while !unread.isEmpty, stopwatch.elapsed < Self.timeLimit {
      let rest: Int = unread.count - width
      var hasRead: Bool = false
      try await withThrowingTaskGroup(of: (Int, Result<Reading, StreamRequest.Failure>).self) { group in
        for index in unread.keys.sorted().prefix(width) {
          guard let client = unread.removeValue(forKey: index) else { continue }
          // The seed has answered, so silence may be a loss of several packets, unless the MTU explains it.
          let tries: Int = result.seeds[index].faults == [.wrongMTU] ? 1 : 2
          group.addTask { (index, try await read(addresses[index], with: client, tries: tries)) }
        }
        for try await (index, outcome) in group {
          store(outcome, of: index, in: &result)
          guard case .success(let reading) = outcome else { continue }
          hasRead = true
          var sample = Sample(index: index, reading: reading)
          // Reading all seeds of a large cluster would repeat the same state.
          for record in reading.state.message.nodes where record.state == .alive {
            guard let other = indices[record.address.endpoint], unread.removeValue(forKey: other) != nil else {
              continue
            }
            sample.others.append(other)
            describe(&result.seeds[other], by: record, in: reading.state)
          }
          if reading.faults.isEmpty { samples.append(sample) }
        }
      }
      // One state usually lists all other seeds. Only seeds that stand for no others, or are silent, are read together.
      width = unread.count < rest ? 1 : hasRead ? min(width * 2, Self.readLimit) : Self.readLimit
    }
    if let client = samples.first.flatMap({ answered[$0.index] }) {
      await predictJoins(of: samples, in: &result, client)
    }
    try await checkAdvertisedAddresses(in: &result, with: answered, limit: limit, stopwatch)
    result.excuseGateways()
    result.sortClusters()
    return result
  }

  /// Adds the reasons why the agent would not join some of the seeds.
  private func predictJoins(of samples: [Sample], in result: inout Examination, _ client: MemberlistClient) async {
    guard var own = program?.view ?? ownView else { return }
    var views: [ClusterView] = []
    for sample in samples {
      // The agent would read the servers too, and only they count in its choice.
      var view: ClusterView = sample.reading.view
      let nodes: [Member] = ([sample.index] + sample.others).compactMap { result.seeds[$0].node }
      view.node = nodes.first(where: \.isServer) ?? view.node
      views.append(view)
    }
    await addVoters(to: &own, and: &views)
    var forecast = JoinForecast(own: own, terms: terms)
    for seed in result.seeds where [.refused, .timedOut, .unreachable].contains(seed.faults.first?.kind) {
      forecast.add(nil, at: seed.address)
    }
    for (sample, view) in zip(samples, views) { forecast.add(view, at: result.seeds[sample.index].address) }
    let replay: JoinObstacle? = await replayObstacle(among: samples)
    let obstacles: [HostPort: JoinObstacle] = await Self.obstacles(in: forecast, client)
    for sample in samples {
      let formerOwner: JoinObstacle? = program?.formerOwner(
        at: sample.reading.state, named: sample.reading.record?.name)
      let events: JoinObstacle? = program?.requiresBuiltInJoin(to: sample.reading.state) == true ? replay : nil
      let obstacle: JoinObstacle? = obstacles[result.seeds[sample.index].address] ?? formerOwner ?? events
      guard let fault = obstacle.map(fault) else { continue }
      // All other faults hold for the whole cluster.
      for index in [sample.index] + (fault.kind == .starting ? [] : sample.others) {
        if [.starting, .otherCluster].contains(fault.kind) {
          result.seeds[index].faults.removeAll { $0.kind == .starting }
        }
        result.seeds[index].faults.append(fault)
      }
    }
  }

  /// Asks for the Raft voters that the agent would ask for.
  private func addVoters(to own: inout ClusterView, and views: inout [ClusterView]) async {
    guard let server = own.node else { return }
    let questions = views.map(own.serversToAsk).enumerated().filter { !$0.element.isEmpty }
    await questions.concurrently(limit: Self.readLimit) { [configuration] in
      await configuration.interfaces.voters(of: server, and: $0.element)
    } receive: { question, voters in
      own.raftVoters.formUnion(voters.own)
      views[question.offset].raftVoters = voters.others
    }
  }

  /// Returns the obstacle if the sidecar would hold its program back from the seeds that have earlier events.
  private func replayObstacle(among samples: [Sample]) async -> JoinObstacle? {
    guard let program, !configuration.replaysEvents,
      samples.contains(where: { program.requiresBuiltInJoin(to: $0.reading.state) })
    else { return nil }
    return await configuration.interfaces.failureOfBuiltInJoin(of: program, through: nil).map { .earlierEvents($0) }
  }

  private static func obstacles(in forecast: JoinForecast, _ client: MemberlistClient) async -> [HostPort: JoinObstacle]
  {
    var answers: [KnownNode: PingResult] = [:]
    while answers.count < RollCall.answerLimit, !Task.isCancelled {
      do {
        return try forecast.obstacles(answers: answers)
      } catch {
        answers.merge(await client.call(Array(error.nodes.prefix(RollCall.answerLimit)))) { $1 }
      }
    }
    return [:]
  }

  /// Pings the live seeds that advertise another address at that one, which members would use.
  private func checkAdvertisedAddresses(
    in result: inout Examination, with clients: [Int: MemberlistClient], limit: Int, _ stopwatch: Stopwatch
  ) async throws {
    let moved: [(index: Int, node: Member, client: MemberlistClient)] = clients.compactMap { index, client in
      let seed: Examination.SeedResult = result.seeds[index]
      return seed.node.flatMap { $0.isLive && $0.endpoint != seed.address ? (index, $0, client) : nil }
    }
    for seed in moved { result.seeds[seed.index].isComplete = false }
    try await Self.map(moved, limit: limit, stopwatch) { _, node, client in
      (try? await client.identify(PeerAddress(node.address, port: node.port), among: [node.name])) != nil
    } receive: { seed, isAnswered in
      result.seeds[seed.index].isComplete = true
      if !isAnswered { result.seeds[seed.index].faults.append(.wrongAddress(seed.node.endpoint)) }
    }
  }

  /// Runs a test for each input, at most `limit` at the same time. None begins after the time limit.
  private static func map<Input: Sendable, Output: Sendable>(
    _ inputs: [Input], limit: Int, _ stopwatch: Stopwatch, _ test: @escaping @Sendable (Input) async throws -> Output,
    receive: (Input, Output) -> Void
  ) async throws {
    try await inputs.lazy.prefix { _ in stopwatch.elapsed < timeLimit }.concurrently(
      limit: limit, test, receive: receive)
  }

  private func read(_ seed: PeerAddress, with client: MemberlistClient, tries: Int) async throws
    -> Result<Reading, StreamRequest.Failure>
  {
    do {
      let state: RemoteState = try await client.read(seed)
      let name: String? = try await client.identify(seed, in: state, guess: program?.record.name)
      let (view, record): (ClusterView, NodeState?) = (state.message.view(of: name), name.flatMap { state.nodes[$0] })
      guard name.map(state.showsLeave) != true else {
        return .success(Reading(state: state, view: ClusterView([]), record: record, faults: [.left]))
      }
      return .success(Reading(state: state, view: view, record: record, faults: []))
    } catch let failure as StreamRequest.Failure {
      guard tries > 1, [.silent, .timedOut].contains(failure) else { return .failure(failure) }
      return try await read(seed, with: client, tries: tries - 1)
    }
  }

  private func fault(_ obstacle: JoinObstacle) -> SeedFault {
    obstacle.fault(side: program?.product.subject ?? "this node")
  }

  private func store(_ outcome: Result<Reading, StreamRequest.Failure>, of index: Int, in result: inout Examination) {
    result.seeds[index].isComplete = true
    switch outcome {
    case .success(let reading):
      result.add(reading.view)
      result.seeds[index].neighbor = reading.view.live.values.first
      result.seeds[index].faults += reading.faults
      if let record = reading.record { describe(&result.seeds[index], by: record, in: reading.state) }
    case .failure where result.seeds[index].faults == [.wrongMTU]: break
    case .failure(let failure):
      let remedy: String = failure == .tooLong ? StreamRequest.Failure.sizeRemedy : "check the MTU, and see its log"
      result.seeds[index].faults.append(
        SeedFault(
          .noState, "the members of a seed cannot be read",
          cause: "it answers a ping, but does not send its members: \(failure.cause)", remedy: remedy))
    }
  }

  private func describe(_ seed: inout Examination.SeedResult, by record: NodeState, in state: RemoteState) {
    let product = Product(of: record, in: state)
    (seed.node, seed.product, seed.isComplete) = (Member(record, in: state), product, true)
    // A Dkron that hangs in its start is a fault even if no join with it is predicted.
    if DkronTags.markStart(state.tags(of: record.name)) { seed.faults.append(fault(.startingDkron)) }
  }
}
