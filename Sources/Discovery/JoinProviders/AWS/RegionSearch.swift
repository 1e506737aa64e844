import JoinDiscovery

/// A search in one region, or in several regions at the same time.
struct RegionSearch: Sendable {
  /// Searches a region, and reports each page.
  typealias Search =
    @Sendable (AWSRegion, _ report: (SeedPage) async throws(DiscoveryError) -> Void) async throws(DiscoveryError)
    -> Void

  /// All pages of a region before an error, if one occurred.
  private typealias Result = (region: AWSRegion, pages: [SeedPage], error: DiscoveryError?)

  private let regions: [AWSRegion]
  private let search: Search

  init(regions: [AWSRegion], search: @escaping Search) {
    self.regions = regions
    self.search = search
  }

  /// Searches all regions. If some of them fail, the results of the others are reported before the error is thrown.
  func run(report: (SeedPage) async throws(DiscoveryError) -> Void) async throws(DiscoveryError) {
    if regions.count == 1 { return try await search(regions[0], report) }
    var errors: [AWSRegion: DiscoveryError] = [:]
    let reportError: DiscoveryError? = await withTaskGroup(of: Result.self) { group in
      for region in regions { group.addTask { await result(of: region) } }
      for await (region, pages, error) in group {
        errors[region] = error
        do throws(DiscoveryError) {
          for page in pages { try await report(page) }
        } catch {
          group.cancelAll()
          return error
        }
      }
      return nil
    }
    if let reportError { throw reportError }
    let failedRegions = regions.filter { errors[$0] != nil }
    guard let first = failedRegions.first, var error = errors[first] else { return }
    error.message = "cannot search \(failedRegions.map(\.name).joined(separator: ", ")): \(error.message)"
    throw error
  }

  private func result(of region: AWSRegion) async -> Result {
    // `report` can only be called in the task of the caller.
    var pages: [SeedPage] = []
    do throws(DiscoveryError) {
      try await search(region) { pages.append($0) }
      return (region, pages, nil)
    } catch {
      return (region, pages, error)
    }
  }
}
