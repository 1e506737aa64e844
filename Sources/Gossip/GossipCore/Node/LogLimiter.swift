/// Decides when an event that may repeat is logged.
struct LogLimiter: Sendable {
  /// A node at another address that claims the name of a live member.
  private struct NameClaim: Hashable {
    let name: String
    let address: PeerAddress
  }

  /// How many claims and how many seeds are stored.
  private static let limit: Int = 64

  /// When each claim was last logged.
  private var claims: [NameClaim: GossipInstant] = [:]
  private var unreachableSeeds: Set<PeerAddress> = []
  private var hasReachedMemberLimit: Bool = false

  /// Records a claim. At most once a minute, returns whether it has lasted since an earlier time; otherwise nil.
  mutating func noteClaim(of name: String, by address: PeerAddress, now: GossipInstant) -> Bool? {
    let claim = NameClaim(name: name, address: address)
    // In a large cluster, several minutes pass between the state exchanges that repeat a claim.
    claims = claims.filter { now - $0.value < .seconds(600) }
    guard claims[claim].map({ now - $0 >= .seconds(60) }) ?? (claims.count < Self.limit) else { return nil }
    return claims.updateValue(now, forKey: claim) != nil
  }

  mutating func forgetClaim(of name: String, by address: PeerAddress) {
    claims[NameClaim(name: name, address: address)] = nil
  }

  /// Returns true once for each seed, until a join succeeds.
  mutating func noteUnreachable(from seed: PeerAddress) -> Bool {
    unreachableSeeds.count < Self.limit && unreachableSeeds.insert(seed).inserted
  }

  mutating func noteJoin() { unreachableSeeds = [] }

  /// Returns true the first time.
  mutating func noteMemberLimit() -> Bool { !exchange(&hasReachedMemberLimit, with: true) }
}
