internal import GossipCore
internal import JoinMembership
internal import JoinPrimitives

/// Decides which members the program pings for the sidecar, and what the results mean.
package struct Reachability: Sendable {
  /// What a member that does not answer over UDP shows over TCP.
  package enum Doubt: Sendable {
    /// It answers, and is not known to suspect the program.
    case onlyTCP
    /// It lists the program as suspect or failed.
    case suspectsProgram
  }

  /// The result of pinging some members.
  package struct Round: Sendable {
    let count: Int
    /// Whether one has answered. It sends that to the address that the program advertises.
    let hasAnswer: Bool
    /// The doubts about the others, by name.
    let doubts: [String: Doubt]

    package init(count: Int, hasAnswer: Bool, doubts: [String: Doubt] = [:]) {
      self.count = count
      self.hasAnswer = hasAnswer
      self.doubts = doubts
    }
  }

  /// The wait after a join, in which its gossip spreads. An ack to the sidecar uses up one transmit of that.
  private static let firstWait: Duration = .seconds(5)
  private static let usualWait: Duration = .seconds(30)
  private static let waitInDoubt: Duration = .seconds(10)
  /// The members that are pinged while there is a doubt.
  private static let targetLimit: Int = 3

  private var suspicions: RecentSuspicions = .init()
  private var hasSkippedRefutation: Bool = false
  private var doubts: [String: Doubt] = [:]
  /// Whether an answer of a member has arrived at the address that the program advertises.
  private(set) var hasAddressWorked: Bool = false
  /// Nil while the program has no other member.
  private var nextCheck: Duration?

  /// Returns the members to ping now. Doubtful ones come first, but one place is left for another.
  mutating func targets(among members: [NodeState], at now: Duration, using random: inout SeededGenerator)
    -> [NodeState]
  {
    nextCheck = members.isEmpty ? nil : nextCheck ?? now + Self.firstWait
    if members.isEmpty { doubts = [:] }
    guard let nextCheck, nextCheck <= now else { return [] }
    if doubts.isEmpty { return [members.randomElement(using: &random)].compactMap(\.self) }
    let doubtful = members.filter { doubts[$0.name] != nil }.prefix(Self.targetLimit - 1)
    let others: [NodeState] = members.filter { doubts[$0.name] == nil }.shuffled(using: &random)
    return Array((doubtful + others).prefix(Self.targetLimit))
  }

  /// Records that the program seems to have refuted a suspicion. A reload of Serf looks the same, so without a doubt,
  /// only every second one counts.
  mutating func noteRefutation(at now: Duration) {
    hasSkippedRefutation = doubts.isEmpty && !hasSkippedRefutation
    if !hasSkippedRefutation { suspicions.note(at: now, isReached: doubts.isEmpty) }
  }

  mutating func noteTroubleOfMember(at now: Duration) { suspicions.noteTroubleOfMember(at: now) }

  /// Stores the result of some pings. `minimumWait` is the pause after a state.
  mutating func record(_ round: Round, at now: Duration, minimumWait: Duration) {
    if round.hasAnswer { hasAddressWorked = true }
    // If all others answer, that member has a problem of its own. The sidecars of a cluster must not all watch it.
    let found = round.doubts.count == 1 && round.count == Self.targetLimit ? [:] : round.doubts
    let wait: Duration = found.isEmpty ? Self.usualWait : doubts.isEmpty ? .zero : Self.waitInDoubt
    nextCheck = now + max(wait, minimumWait)
    doubts = found
    for doubt in found.values where doubt == .suspectsProgram { suspicions.note(at: now, isReached: false) }
  }

  func fault(of program: ProgramState, at now: Duration) -> Finding? {
    let (address, name) = (program.record.address.endpoint, program.product.subject)
    if suspicions.areFrequent(at: now) { return .unreachable(name, at: address, hasWorked: hasAddressWorked) }
    if doubts.isEmpty { return nil }
    return .udpBlocked(
      to: doubts.filter { $0.value == .onlyTCP }.map(\.key), of: program.otherMembers.count,
      unproven: hasAddressWorked ? nil : .unprovenAddress(address, of: name), delay: .seconds(10))
  }
}
