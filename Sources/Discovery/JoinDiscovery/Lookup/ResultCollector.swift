import JoinPrimitives
import LocalSystem
import Synchronization

/// Sums up the results of one lookup, removes duplicate seeds and enforces the limits.
final class ResultCollector: Sendable {
  struct Results {
    /// The number of seeds, without duplicates.
    var found = 0
    /// The number of rows in the responses, such as machines, including those that were skipped.
    var rowCount = 0
    /// The number of pages that the provider has read.
    var pages = 0
    var skipped: [String: Int] = [:]
    var origin: String?
    var warnings: [String] = []
    /// The first cause of an empty result that the provider has named.
    var emptyCause: String?
    /// Whether a page has said that machines may be missing.
    var isPartial: Bool = false
    /// Whether the provider has seen that a part of its list is missing.
    var hasGap: Bool = false
    /// Why the lookup was stopped. It replaces the error that the provider then reports.
    var error: DiscoveryError?
    /// The name for which the lookup was waiting at its deadline.
    var unansweredName: PendingNames.Query?
    /// The hashes of all addresses with their ports. They need less memory than the addresses, of which there may be
    /// many thousands. With 64 bits, two addresses practically never have the same hash.
    fileprivate var seenHashes: Set<Int> = []
  }

  /// The maximum number of seeds of one entry.
  static let seedLimit = 200_000
  /// The maximum number of different reasons for skipped rows, and of different warnings.
  static let reasonLimit = 64

  /// `dns`, `template` or the name of the provider, for error messages.
  private let source: String
  /// The number of seeds after which the lookup ends (option `max`); nil for all.
  private let maximum: Int?
  private let state = Mutex(Results())

  init(source: String, maximum: Int?) {
    self.source = source
    self.maximum = maximum
  }

  var results: Results { state.withLock { $0 } }

  /// Whether the lookup has found as many seeds as the entry asks for.
  var isComplete: Bool { maximum.map { results.found >= $0 } ?? false }

  /// Adds the results of a page, and returns the page without duplicate seeds.
  func add(_ page: SeedPage) throws(DiscoveryError) -> SeedPage {
    try state.withLock { (results) throws(DiscoveryError) in
      if let error = results.error { throw error }
      // Warnings and the addresses of host names arrive in pages of their own, without rows and an origin.
      if page.rowCount > 0 || page.origin != nil { results.pages += 1 }
      var newPage = page
      newPage.seeds = page.seeds.filter { results.seenHashes.insert($0.endpoint.hashValue).inserted }
      let duplicates = page.seeds.count - newPage.seeds.count
      if duplicates > 0 { newPage.skip("repeated", count: duplicates) }
      if let maximum { newPage.seeds = Array(newPage.seeds.prefix(maximum - results.found)) }
      if results.found + newPage.seeds.count > Self.seedLimit {
        let error = DiscoveryError(
          .badResponse, in: source, "the response has more than \(Self.seedLimit) addresses",
          remedy: "narrow the query so that it matches the members of one cluster")
        results.error = error
        throw error
      }
      results.found += newPage.seeds.count
      if page.isPartial, !page.isOnlyInDoubt { results.hasGap = true }
      if results.found == maximum {
        newPage.isPartial = true
        newPage.partialCause = "remove max="
      }
      if newPage.isPartial { results.isPartial = true }
      results.rowCount += page.rowCount
      for (reason, count) in newPage.skipped {
        let isCountedSeparately = results.skipped[reason] != nil || results.skipped.count < Self.reasonLimit
        results.skipped[isCountedSeparately ? reason : "skipped for other reasons", default: 0] += count
      }
      if let origin = page.origin { results.origin = origin }
      results.emptyCause = results.emptyCause ?? page.emptyCause
      for warning in page.warnings
      where !results.warnings.contains(warning) && results.warnings.count < Self.reasonLimit {
        results.warnings.append(warning)
      }
      return newPage
    }
  }

  /// Ends the lookup with this error: `add` throws it for each further page.
  func stop(_ error: DiscoveryError, waitingFor name: PendingNames.Query? = nil) {
    state.withLock { results in
      guard results.error == nil else { return }
      results.error = error
      results.unansweredName = name
    }
  }
}
