import JoinDiscovery
import JoinPrimitives
import Synchronization

/// Collects the addresses and ports of the seeds from all pages of one lookup. The names of the seeds are not kept.
struct CollectedPages: Sendable {
  private let sampleLimit: Int
  private let ownAddresses: Set<IPAddress>
  /// The first `sampleLimit` seeds. Seeds with an address of this machine are still added after that, up to twice the
  /// limit.
  private(set) var sample: Set<Seed> = []
  /// All seeds that were found; nil unless `keepingAll` was true.
  private(set) var all: Set<Seed>?
  /// Whether any page has reported that seeds may be missing.
  private(set) var isPartial: Bool = false
  private(set) var partialCause: String?

  init(keepingAll: Bool, sampleLimit: Int = 0, ownAddresses: Set<IPAddress> = []) {
    all = keepingAll ? [] : nil
    self.sampleLimit = sampleLimit
    self.ownAddresses = ownAddresses
  }

  mutating func add(_ page: SeedPage) {
    for found in page.seeds {
      let seed = Seed(found.address, port: found.port)
      all?.insert(seed)
      if sample.count < sampleLimit * (ownAddresses.contains(seed.address) ? 2 : 1) { sample.insert(seed) }
    }
    guard page.isPartial else { return }
    isPartial = true
    partialCause = partialCause ?? page.partialCause
  }
}

/// A reference type around the mutex, so that an escaping closure can capture it.
private final class SharedPages: Sendable {
  let pages: Mutex<CollectedPages>

  init(_ pages: CollectedPages) {
    self.pages = Mutex(pages)
  }
}

extension LoopSource {
  /// Looks up the entry. Adds each page to `pages`, and then passes the page to `report`.
  func lookUp(
    into pages: inout CollectedPages, demand: PageDemand.Source? = nil,
    report: @escaping @Sendable (SeedPage) async throws -> Void = { _ in }
  ) async -> EntryReport {
    // Move the value out of `pages`. If a second reference remained, adding the first new seed would copy all earlier
    // seeds.
    let shared = SharedPages(exchange(&pages, with: CollectedPages(keepingAll: false)))
    let result = await lookUp(demand: demand) { page in
      shared.pages.withLock { $0.add(page) }
      try await report(page)
    }
    pages = shared.pages.withLock { $0 }
    return result
  }
}
