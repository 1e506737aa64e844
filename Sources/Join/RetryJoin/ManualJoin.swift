import JoinDiscovery
import JoinMembership
import JoinPrimitives

/// The join that `dkron join` requests. It looks up the given entries once and dials their seeds, independently of the
/// retry loop.
actor ManualJoin {
  private let sources: [any LoopSource]
  private let stopwatch: Stopwatch
  private var queue: SeedQueue
  private var random: SeededGenerator = .init(seed: .random(in: .min ... .max))
  private var entries: [EntryOutcome]
  private var answerCount: Int = 0
  private let seeds: AsyncStream<[Seed]>
  private let input: AsyncStream<[Seed]>.Continuation

  init(_ sources: [any LoopSource], _ queue: SeedQueue, clock: any Clock<Duration>) {
    self.sources = sources
    stopwatch = .start(clock)
    self.queue = queue
    entries = sources.map { EntryOutcome(source: $0.entry) }
    (seeds, input) = AsyncStream.makeStream()
  }

  var outcomes: [EntryOutcome] {
    entries.enumerated().map { index, entry in
      let result = queue.result(of: .entry(index))
      var entry = entry
      entry.seeds = result ?? SeedCounts()
      entry.seeds.withoutPort = queue.countPortlessSeeds(of: .entry(index))
      entry.assumedPort = AssumedPort(entry.source, result, queue.local)
      return entry
    }
  }

  /// Runs the join until all lookups and dials have ended. `judged` receives each outcome that has a verdict.
  func run(
    _ driver: any MembershipDriver, in context: JoinContext, judged: @Sendable (SeedOutcome, JoinVerdict) -> Void
  ) async {
    await withDiscardingTaskGroup { group in
      for (index, source) in sources.enumerated() {
        group.addTask {
          let report = await source.lookUp(demand: nil) { await self.add($0, from: index) }
          if !Task.isCancelled { await self.finishLookup(of: index, with: report) }
        }
      }
      for await outcome in driver.join(seeds, in: context) {
        if let verdict = context.takeVerdict(of: outcome) { judged(outcome, verdict) }
        handle(outcome)
      }
    }
  }

  private func add(_ page: SeedPage, from index: Int) {
    guard entries[index].report == nil else { return }
    entries[index].found += page.seeds.count
    for seed in page.seeds { queue.add(seed, from: .entry(index)) }
    dialSeeds()
  }

  private func finishLookup(of index: Int, with report: EntryReport) {
    entries[index].report = report
    answerCount += 1
    dialSeeds()
  }

  private func handle(_ outcome: SeedOutcome) {
    defer { dialSeeds() }
    if queue.requeueIfNeeded(outcome) { return }
    let origins = queue.finish(outcome)
    guard case .joined(let name) = outcome.dialResult else { return }
    for case .entry(let index) in origins {
      if entries[index].peers.isEmpty { entries[index].elapsed = stopwatch.elapsed }
      entries[index].peers.append(AttemptReport.Peer(name: name, endpoint: outcome.seed.endpoint))
    }
    queue.removeUndialedSeeds(except: .ofEntriesWithoutPeer)
  }

  /// Dials the next seeds. Ends the join once all lookups and dials have ended.
  private func dialSeeds() {
    let next = queue.next(using: &random)
    if !next.isEmpty { input.yield(next) }
    if answerCount == entries.count, !queue.isDialing { input.finish() }
  }
}

/// The outcome of one entry of a manual join.
package struct EntryOutcome: Sendable, Equatable {
  fileprivate let source: LoopEntry
  /// The result of the lookup; nil if it did not end in time.
  fileprivate(set) var report: EntryReport?
  /// The number of seeds that were found.
  package fileprivate(set) var found: Int = 0
  /// The members that were joined.
  package fileprivate(set) var peers: [AttemptReport.Peer] = []
  /// The results of the seeds.
  fileprivate(set) var seeds = SeedCounts()
  fileprivate(set) var assumedPort: AssumedPort?
  /// The time until the first member was joined.
  fileprivate(set) var elapsed = Duration.zero

  /// The text of the entry, without secrets.
  package var entry: String { source.label }

  /// Whether the lookup has failed, or did not end in time.
  package var hasFailedLookup: Bool { report == nil || report?.error != nil }

  /// The outcome in one line.
  package var summary: String {
    var parts = [peers.isEmpty ? "join failed" : "joined \(peers.text) in \(elapsed.text)"]
    if source.kind.address == nil { parts.append(report?.summary ?? "the lookup has not ended") }
    if seeds != SeedCounts() { parts.append("seeds: \(seeds.text())") }
    if peers.isEmpty, let assumedPort { parts.append("hint: \(assumedPort.hint)") }
    return parts.joined(separator: " | ")
  }
}
