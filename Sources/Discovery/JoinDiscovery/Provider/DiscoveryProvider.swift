public import JoinPrimitives

/// A source of seeds for entries with `provider=NAME`, for example the API of a cloud.
///
/// A provider has no state of its own, so it is usually an enumeration without cases.
/// See <doc:WritingAProvider>.
public protocol DiscoveryProvider: Sendable {
  /// The provider's name, options, rules and example.
  static var declaration: ProviderDeclaration { get }

  /// Finds the seeds of an entry.
  ///
  /// An empty result is not an error. The task is cancelled when the time limit of the lookup has passed.
  ///
  /// - Parameters:
  ///   - options: The values of the entry's options, which have already been validated.
  ///   - context: The context of the lookup.
  ///   - report: Receives each page of results. Call it before you request the next page, so that joining can begin.
  ///     It throws if no more seeds are needed; pass its error on.
  /// - Throws: ``DiscoveryError`` with the cause and a remedy. The pages that were reported before are still used.
  static func discover(
    _ options: ResolvedOptions, in context: DiscoveryContext, report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError)
}

extension DiscoveryProvider {
  /// Creates an error of this provider.
  public static func error(_ code: DiscoveryError.Code, _ message: String, remedy: String) -> DiscoveryError {
    DiscoveryError(code, in: declaration.name, message, remedy: remedy)
  }
}

/// One page of the results of a provider.
public struct SeedPage: Sendable, Equatable {
  /// The seeds that match the entry.
  public var seeds: [Seed]
  /// The host names that match the entry. The lookup resolves them, and adds their addresses to the seeds.
  public var hosts: [HostPort] = []
  /// The number of rows (for example machines or pods) in the response, including those that were skipped.
  public var rowCount: Int
  /// The number of rows that were skipped, by reason, for example `not running`.
  public var skipped: [String: Int] = [:]
  /// The source of the results, for example `region eu-west-1, credentials from the environment`. Only the first
  /// page needs one.
  public var origin: String?
  /// Warnings for the operator. Each is shown once.
  public var warnings: [String]
  /// Whether machines that match the entry may be missing in the results of this lookup.
  package var isPartial: Bool = false
  /// Whether nothing shows that they are missing, although it cannot be ruled out.
  var isOnlyInDoubt: Bool = false
  /// Why they may be missing, with the remedy; nil if only a warning or the skipped rows say so.
  package var partialCause: String?
  /// Why the lookup finds nothing, with the remedy. If no page has a seed, the summary says so, and no warning with the
  /// same text is shown.
  package var emptyCause: String?

  /// Creates a page from the values of its properties.
  public init(seeds: [Seed] = [], rowCount: Int = 0, origin: String? = nil, warnings: [String] = []) {
    self.seeds = seeds
    self.rowCount = rowCount
    self.origin = origin
    self.warnings = warnings
  }

  /// Returns a page without seeds which says that machines may be missing.
  package static func partial(because cause: String, warns: Bool) -> SeedPage {
    var page = SeedPage(warnings: warns ? [cause] : [])
    page.isPartial = true
    page.isOnlyInDoubt = !warns
    page.partialCause = cause
    return page
  }

  /// Returns a page without seeds which says why the lookup finds nothing.
  package static func empty(because cause: String) -> SeedPage {
    var page = SeedPage()
    page.emptyCause = cause
    return page
  }

  /// Adds a warning that machines are left out, which is also the cause if the lookup finds nothing.
  package mutating func warnOfMissingMachines(_ warning: String) {
    warnings.append(warning)
    emptyCause = warning
  }

  /// Counts rows that were skipped for a reason, such as `not running`.
  public mutating func skip(_ reason: String, count: Int = 1) {
    skipped[reason, default: 0] += count
  }

  /// Marks the page as partial if a row was skipped for one of these reasons, which a running machine can have.
  package mutating func markPartial(ifSkipped reasons: String...) {
    if reasons.contains(where: { skipped[$0] != nil }) { isPartial = true }
  }
}
