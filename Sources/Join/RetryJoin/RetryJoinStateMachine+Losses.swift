import HashTreeCollections
import JoinMembership
import JoinPrimitives

/// The losses of all members since one was last reached at its advertised address.
struct RepeatedLosses<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  var count: Int = 0
  /// They are forgotten at this time, unless another one follows.
  var expiry: Instant?
  /// The address of the member that is probed.
  var probed: HostPort?
  /// The address at which the last probe has failed.
  var unreachable: HostPort?

  func count(at now: Instant) -> Int { expiry.map { now < $0 } == true ? count : 0 }
}

// A seed may accept every join, but advertise an address that this node cannot reach. Restarts and partitions also
// cause repeated losses. A probe tells them apart: after those, a member that is listed again accepts connections.
extension RetryJoinStateMachine {
  /// Longer than any profile needs to declare a member failed.
  private static var lossLifetime: Duration { .seconds(300) }
  /// Longer than a probe may take.
  private static var memberProbeInterval: Duration { .seconds(11) }

  func lossProblem(at now: Instant) -> Problem? {
    guard losses.count(at: now) >= 3, let address = losses.unreachable else { return nil }
    return Problem(
      .membersLost,
      "this node loses all members again and again, and cannot reach the one that advertises \(address); let members "
        + "advertise addresses that this node can reach, add a route, or open that port in firewalls for TCP and UDP",
      delay: .seconds(5))
  }

  mutating func recordLoss(_ now: Instant) {
    if losses.count(at: now) == 0 { losses = RepeatedLosses() }
    losses.count += 1
    losses.expiry = now.advanced(by: Self.lossLifetime)
  }

  /// Probes one live member after the second loss, unless the last probe was a moment ago.
  mutating func probeMember(_ now: Instant) {
    guard downSeeds != nil, timers[.memberProbe] == nil, losses.count(at: now) >= 2,
      let seed = memberEndpoints.first.flatMap(Seed.init(saved:))
    else { return }
    losses.probed = seed.endpoint
    timers[.memberProbe] = now.advanced(by: Self.memberProbeInterval)
    send(.probe([seed]))
  }

  mutating func handleMemberProbe(_ outcome: SeedOutcome) {
    guard outcome.seed.endpoint == losses.probed else { return }
    if case .joined = outcome.result { losses = RepeatedLosses() } else { losses.unreachable = losses.probed }
  }
}
