import JoinDiscovery

/// A search in one region, or in several regions at the same time.
struct RegionSearch: Sendable {
  /// Searches a region, and reports each page.
  typealias Search =
    @Sendable (AWSRegion, _ report: (SeedPage) async throws(DiscoveryError) -> Void) async throws(DiscoveryError)
    -> Void

  private enum Event: Sendable {
    /// The search of its region goes on when `handled` is finished.
    case page(SeedPage, handled: AsyncStream<Never>.Continuation)
    case end(AWSRegion, DiscoveryError?)
  }

  let regions: [AWSRegion]
  let search: Search

  /// Searches all regions. If some of them fail, the results of the others are reported before the error is thrown.
  func run(report: (SeedPage) async throws(DiscoveryError) -> Void) async throws(DiscoveryError) {
    if regions.count == 1 { return try await search(regions[0], report) }
    var errors: [AWSRegion: DiscoveryError] = [:]
    let (events, input) = AsyncStream.makeStream(of: Event.self)
    let reportError: DiscoveryError? = await withTaskGroup(of: Void.self) { group in
      defer { group.cancelAll() }
      for region in regions { group.addTask { await run(in: region, input) } }
      var running: Int = regions.count
      for await event in events {
        switch event {
        case .page(let page, let handled):
          do throws(DiscoveryError) { try await report(page) } catch { return error }
          handled.finish()
        case .end(let region, let error):
          errors[region] = error
          running -= 1
          if running == 0 { return nil }
        }
      }
      return AWS.error(.cancelled, "the lookup was cancelled", remedy: "")
    }
    if let reportError { throw reportError }
    if let error = combinedError(errors) { throw error }
  }

  /// Returns the error that decides about the next attempt, with the others as notes; nil if no region has failed.
  private func combinedError(_ errors: [AWSRegion: DiscoveryError]) -> DiscoveryError? {
    var failures: [(regions: [String], error: DiscoveryError)] = []
    for region in regions {
      guard let error = errors[region] else { continue }
      if let index = failures.firstIndex(where: { ($0.error.code, $0.error.awsCode) == (error.code, error.awsCode) }) {
        failures[index].regions.append(region.name)
      } else {
        failures.append(([region.name], error))
      }
    }
    var causes = failures.map { failure in
      var error = failure.error
      error.cause = "cannot search \(failure.regions.joined(separator: ", ")): \(error.cause)"
      return error
    }
    if causes.isEmpty { return nil }
    let error = causes.remove(at: causes.firstIndex(where: \.mayLockAccount) ?? 0)
    return error.noting(causes.map(\.summary))
  }

  /// Searches one region. `report` can only be called in the task of the caller, so the pages go there as events.
  private func run(in region: AWSRegion, _ events: AsyncStream<Event>.Continuation) async {
    do throws(DiscoveryError) {
      try await search(region) { page in
        let (signal, handled) = AsyncStream.makeStream(of: Never.self)
        events.yield(.page(page, handled: handled))
        for await _ in signal {}
      }
      events.yield(.end(region, nil))
    } catch {
      events.yield(.end(region, error))
    }
  }
}
