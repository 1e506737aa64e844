import JoinDiscovery
package import JoinPrimitives
import LocalSystem

/// Finds all addresses of some entries, for decisions that depend on what they do not find.
package actor CompleteLookup {
  /// The reason why addresses may be missing.
  package struct Failure: Error, CustomStringConvertible {
    package let description: String
  }

  private var hold = Hold<ContinuousClock.Instant>()
  private var random: SeededGenerator = .init(seed: .random(in: .min ... .max))
  /// The failure that has caused the hold.
  private var failure: Failure?

  package init() {}

  /// Ends the holds that a new configuration may have made needless.
  package func reload() { hold = hold.afterReload() }

  /// Looks up the entries one after the other. After an error that more requests would make worse, it repeats that
  /// error for as long as the retry loop would hold the entry.
  package func run(_ sources: [any LoopSource], joinPort: UInt16?) async throws(Failure) -> Set<HostPort> {
    if let failure, hold.remaining(at: .now) != nil { throw failure }
    var pages = CollectedPages(keepingAll: true)
    for source in sources {
      let report = await source.lookUp(into: &pages)
      if let error = report.error {
        let failure = Failure(description: "\(source.entry.label): \(report.summary)")
        _ = hold.record(error, at: .now, using: &random)
        self.failure = failure
        throw failure
      }
      if pages.isPartial {
        let remedy = pages.partialCause ?? Self.possibleCauses(in: report, of: source.entry).joined(separator: "; ")
        throw Failure(description: "\(source.entry.label): the results may be incomplete; \(remedy)")
      }
    }
    hold = Hold()
    return Set(pages.all?.map { HostPort($0.address, port: $0.port ?? joinPort) } ?? [])
  }

  /// Returns what may have cut a lookup short whose pages name no cause. A warning may be about something else.
  private static func possibleCauses(in report: EntryReport, of entry: LoopEntry) -> [String] {
    var causes = Array(report.warnings.prefix(2))
    if entry.label.contains(" max=") { causes.append("remove max=") }
    if causes.isEmpty || !report.skipped.isEmpty { causes.append("see what '\(ProgramName.current) discover' skips") }
    return causes
  }
}
