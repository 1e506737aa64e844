import JoinDiscovery
import JoinMembership
import JoinPrimitives
import NodeAddress
import RetryJoin
import Synchronization

/// What the entries of one configuration find at present, as far as it matters for the address of this node: the first
/// seeds of each entry, and those on this machine.
final class FoundSeeds: Sendable {
  /// The whole results, for a moment.
  let shared: SharedLookups = .init(clock: ContinuousClock())
  private let byEntry: Mutex<[Int: Set<Seed>]> = Mutex([:])
  private let hasNews: Atomic<Bool> = Atomic(false)

  var all: [Seed] { byEntry.withLock { Array($0.values.joined()) } }

  /// Returns whether a lookup has ended since the last call.
  func takeNews() -> Bool { hasNews.exchange(false, ordering: .relaxed) }

  /// Stores the result of a lookup, and returns the addresses that no entry finds any more. An incomplete result
  /// replaces no earlier one.
  func record(_ seeds: Set<Seed>, of entry: Int, isComplete: Bool) -> Set<IPAddress> {
    defer { hasNews.store(true, ordering: .relaxed) }
    return byEntry.withLock { byEntry in
      let former: Set<Seed> = byEntry[entry] ?? []
      guard isComplete || former.isEmpty else { return [] }
      byEntry[entry] = seeds
      let gone = Set(former.subtracting(seeds).map(\.address))
      return gone.isEmpty ? gone : gone.subtracting(byEntry.values.joined().map(\.address))
    }
  }

  /// Returns the sources, each of which records its results here.
  func recording(
    _ sources: [any LoopSource], _ capabilities: DriverCapabilities
  ) -> [any LoopSource] {
    shared.recording(sources).enumerated().map {
      RecordingSource(source: $1, index: $0, found: self, capabilities: capabilities)
    }
  }
}

private struct RecordingSource: LoopSource {
  private final class Sample: Sendable {
    let seeds: Mutex<Set<Seed>> = Mutex([])
  }

  let source: any LoopSource
  let index: Int
  let found: FoundSeeds
  let capabilities: DriverCapabilities

  var entry: LoopEntry { source.entry }

  func lookUp(demand: PageDemand.Source?, report: @escaping @Sendable (SeedPage) async throws -> Void) async
    -> EntryReport
  {
    let own = Set(capabilities.localAddresses?().interfaces ?? [])
    let sample = Sample()
    let result: EntryReport = await source.lookUp(demand: demand) { page in
      sample.seeds.withLock { seeds in
        for seed in page.seeds where seeds.count < KnownSeeds.limit * (own.contains(seed.address) ? 2 : 1) {
          seeds.insert(Seed(seed.address, port: seed.port))
        }
      }
      try await report(page)
    }
    let isComplete: Bool = result.error == nil && !result.hasSkippedPages
    let gone: Set<IPAddress> = found.record(sample.seeds.withLock { $0 }, of: index, isComplete: isComplete)
    if !gone.isEmpty, !Task.isCancelled { capabilities.forget?(gone) }
    return result
  }
}
