import JoinMembership
import JoinPrimitives

/// Detects that this node keeps losing all members because it cannot reach their advertised addresses.
///
/// A seed may accept every join, but advertise an address that this node cannot reach. Restarts and network partitions
/// also cause repeated losses. A probe tells the causes apart: after a restart or a partition, a member that is listed
/// again accepts connections. A successful probe resets the count of losses.
struct RepeatedLosses<Instant: InstantProtocol>: Sendable where Instant.Duration == Duration {
  /// How long losses are remembered. This is longer than any gossip profile needs to declare a member failed.
  private static var lifetime: Duration { .seconds(300) }

  private var count: Int = 0
  /// The time at which the counted losses are forgotten, unless another loss happens first.
  private var expiry: Instant?
  /// The address of the member that is probed.
  private var probed: HostPort?
  /// The address at which the last probe has failed.
  private var unreachable: HostPort?

  private func count(at now: Instant) -> Int { expiry.map { now < $0 } == true ? count : 0 }

  func fault(at now: Instant) -> Finding? {
    guard count(at: now) >= 3, let address = unreachable else { return nil }
    let detail = Finding.Detail(
      "\(address)", cause: "a member advertises this address, which this node cannot reach",
      remedy: "let members advertise addresses that this node can reach, and open that port for TCP and UDP",
      about: [.node(address)])
    return Finding(.membersLost, "this node loses all members again and again", details: [detail], delay: .seconds(5))
  }

  mutating func record(at now: Instant) {
    if count(at: now) == 0 { self = RepeatedLosses() }
    count += 1
    expiry = now.advanced(by: Self.lifetime)
  }

  /// Returns whether `member` should be probed, and remembers its address if so. Probes begin after this node has lost
  /// all members twice.
  mutating func beginProbe(of member: HostPort, at now: Instant) -> Bool {
    guard count(at: now) >= 2 else { return false }
    probed = member
    return true
  }

  mutating func endProbe(of member: HostPort, isUp: Bool) {
    guard member == probed else { return }
    if isUp { self = RepeatedLosses() } else { unreachable = member }
  }
}
