import JoinDiscovery
package import JoinPrimitives

/// Looks up all addresses of a list of entries, and fails if any address may be missing. Use this type for decisions
/// that depend on an address being absent.
package actor CompleteLookup {
  private var hold = Hold<ContinuousClock.Instant>()
  private var random: SeededGenerator = .init(seed: .random(in: .min ... .max))
  /// The failure that paused the lookups. `run` throws it again until `hold` ends.
  private var failure: Explanation?

  package init() {}

  /// Resumes lookups that were paused because of a refused password. The new configuration may have a new password.
  package func reload() { hold = hold.afterReload() }

  /// Looks up the entries one after another, and returns all their addresses.
  ///
  /// Some errors, such as throttling, get worse with more requests. After such an error, this method makes no requests
  /// and throws the same error, for as long as the retry loop would pause the entry (see `Hold`).
  package func run(_ sources: [any LoopSource], joinPort: UInt16?) async throws(Explanation) -> Set<HostPort> {
    if let failure, hold.remaining(at: .now) != nil { throw failure }
    var pages = CollectedPages(keepingAll: true)
    for source in sources {
      let report = await source.lookUp(into: &pages)
      if let error = report.error {
        let failure = Explanation("\(source.entry.label): \(error.cause)", remedy: error.remedy)
        _ = hold.record(error, at: .now, using: &random)
        self.failure = failure
        throw failure
      }
      if pages.isPartial {
        let remedy = pages.partialCause ?? report.warnings.first ?? "see what '\(ProgramName.current) discover' skips"
        throw Explanation("\(source.entry.label): the results may be incomplete", remedy: remedy)
      }
    }
    hold = Hold()
    return Set(pages.all?.map { HostPort($0.address, port: $0.port ?? joinPort) } ?? [])
  }
}
