import JoinDiscovery
import JoinPrimitives
import Synchronization

/// The seeds of all pages of one lookup, without their names.
struct CollectedPages: Sendable {
  private let sampleLimit: Int
  private let ownAddresses: Set<IPAddress>
  /// The first seeds, and as many more on this machine.
  private(set) var sample: Set<Seed> = []
  /// Nil unless all are kept.
  private(set) var all: Set<Seed>?
  /// Whether a page has said that seeds may be missing.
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

/// Lets an escaping closure share the mutex.
private final class SharedPages: Sendable {
  let pages: Mutex<CollectedPages>

  init(_ pages: CollectedPages) {
    self.pages = Mutex(pages)
  }
}

extension LoopSource {
  /// Looks up the entry, and adds each page to `pages` before it is reported.
  func lookUp(
    into pages: inout CollectedPages, demand: PageDemand.Source? = nil,
    report: @escaping @Sendable (SeedPage) async throws -> Void = { _ in }
  ) async -> EntryReport {
    // With a second reference, the first new seed would copy all earlier ones.
    let shared = SharedPages(exchange(&pages, with: CollectedPages(keepingAll: false)))
    let result = await lookUp(demand: demand) { page in
      shared.pages.withLock { $0.add(page) }
      try await report(page)
    }
    pages = shared.pages.withLock { $0 }
    return result
  }
}
