import JoinDiscovery
package import JoinPrimitives
import LocalSystem
import Synchronization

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
    let found = Found()
    for source in sources {
      let report: EntryReport = await source.lookUp(demand: nil) { page in
        found.state.withLock { state in
          state.endpoints.formUnion(page.seeds.map { HostPort($0.address, port: $0.port ?? joinPort) })
          if page.isPartial { (state.isPartial, state.cause) = (true, state.cause ?? page.partialCause) }
        }
      }
      if let error = report.error {
        let failure = Failure(description: "\(source.entry.label): \(report.summary)")
        _ = hold.record(error, at: .now, using: &random)
        self.failure = failure
        throw failure
      }
      if case (_, true, let cause) = found.state.withLock({ $0 }) {
        let advice = "remove max=, or see what '\(ProgramName.current) discover' skips"
        let remedy = cause ?? report.warnings.first ?? advice
        throw Failure(description: "\(source.entry.label): the results may be incomplete; \(remedy)")
      }
    }
    hold = Hold()
    return found.state.withLock { $0.endpoints }
  }

  private final class Found: Sendable {
    let state: Mutex<(endpoints: Set<HostPort>, isPartial: Bool, cause: String?)> = Mutex(([], false, nil))
  }
}
