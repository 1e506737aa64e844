package import FoundationEssentials
package import JoinDiscovery
import Synchronization

/// The difference between the clock of a service and that of this machine. All lookups of a session share it.
///
/// Services refuse signatures whose date is wrong by several minutes. After the first such refusal, requests are signed
/// with the time of the service.
package final class ClockSkew: Sendable {
  /// The smallest difference, in seconds, that can explain a refusal. Services accept at least five minutes, so this
  /// leaves a margin of one minute.
  private static let tolerance = 240.0

  private let service: String
  private let state = Mutex((skew: 0.0, warning: String?.none))

  private init(service: String) {
    self.service = service
  }

  /// Returns the clock skew for the service of a provider. `service` is the name of the service in warnings.
  package static func of(_ provider: String, service: String, in context: DiscoveryContext) -> ClockSkew {
    context.cache.value("\(provider).clock") { ClockSkew(service: service) }
  }

  /// Returns the current date according to the service's clock.
  package func serviceDate(from clock: any WallClock) -> Date {
    clock.now.addingTimeInterval(state.withLock { $0.skew })
  }

  /// Adopts the clock difference that an error response shows, or 0 if it is small. Returns false if the clock does not
  /// explain the error: the response does not show the time of the service, or the difference is about the same as the
  /// one already in use.
  package func adjust(after error: DiscoveryError) -> Bool {
    guard let skew = error.response?.clockSkew else { return false }
    return state.withLock { state in
      guard abs(skew - state.skew) > Self.tolerance else { return false }
      state.skew = abs(skew) > Self.tolerance ? skew : 0
      state.warning = warning(for: state.skew)
      return true
    }
  }

  /// Returns the warning about the last adjustment, and removes it, so that it is reported once.
  package func takeWarning() -> String? {
    state.withLock { exchange(&$0.warning, with: nil) }
  }

  private func warning(for skew: Double) -> String {
    if skew == 0 { return "the clock of this machine is correct again" }
    let minutes = Int((abs(skew) / 60).rounded())
    let relation = skew > 0 ? "behind" : "ahead of"
    return "the clock of this machine is \(minutes) minutes \(relation) that of \(service); set the clock (until then, "
      + "requests are signed with the time of \(service))"
  }
}
