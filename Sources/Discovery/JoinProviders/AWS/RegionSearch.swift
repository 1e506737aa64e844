import JoinDiscovery
import JoinPrimitives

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

  /// Returns one error that names each cause with its regions and its remedy; nil if no region has failed.
  private func combinedError(_ errors: [AWSRegion: DiscoveryError]) -> DiscoveryError? {
    var failures: [(cause: String, regions: [String], error: DiscoveryError)] = []
    for region in regions {
      guard let error = errors[region] else { continue }
      // The messages of AWS for one code differ in details such as the ID of the request.
      let cause = (error.awsCode ?? error.message).withRemedy(error.remedy).replacing(region.name, with: "")
      if let index = failures.firstIndex(where: { $0.cause == cause }) {
        failures[index].regions.append(region.name)
      } else {
        failures.append((cause, [region.name], error))
      }
    }
    var causes = failures.map { failure in
      var error = failure.error
      error.message = "cannot search \(failure.regions.joined(separator: ", ")): \(error.message)"
      return error
    }
    if causes.isEmpty { return nil }
    // This error decides about the next attempt. Its message is the last one, so that its remedy follows it.
    var error = causes.remove(at: causes.firstIndex(where: \.mayLockAccount) ?? 0)
    error.message = (causes.map(\.summary) + [error.message]).joined(separator: "; ")
    return error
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
