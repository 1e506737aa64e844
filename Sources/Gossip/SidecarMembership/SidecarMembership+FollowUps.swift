internal import GossipCore
internal import GossipMembership
internal import JoinMembership
internal import Logging

/// A seed that is read until its obstacle has gone.
struct BlockedSeed: Sendable {
  /// The most seeds that are watched. Further ones wait until the retry loop dials them again.
  static let limit: Int = 16
  /// How long a seed is watched after a dial. The entries may not find it any more.
  static let watchTime: Duration = .seconds(900)
  /// The wait after a read or a join that has failed, and may have delayed the other seeds.
  static let afterFailure: Duration = .seconds(5)
  /// How often a silent server blocks a seed. If it is still listed as alive then, only this machine cannot reach it.
  static let serverCheckLimit: Int = 30

  var cause: Introduction.Blocked
  /// The terms of the dial. They hold for the later join, too.
  let terms: JoinTerms
  let serverChecks: Int
  var remaining: Duration = watchTime
  /// The time until the next read.
  var wait: Duration = .zero
  /// The problem if the obstacle is a name of two live nodes.
  var nameConflict: Problem?
}

/// A join that the program must make although it has members.
///
/// Members can reach a restarted program before the sidecar does. The retry loop then has no seed to dial, but the
/// program may lack their state, and they may list it as leaving.
struct PendingJoin: Sendable {
  /// The wait after the program was found. Usually, the retry loop has joined by then.
  static let afterStart: Duration = .seconds(2)
  /// The wait after an intent that the sidecar has not sent. It may be from an earlier run, of which a member has told
  /// the program. But it may also begin a leave, which a join would cancel, and which ends within this time.
  static let afterIntent: Duration = .seconds(10)

  var wait: Duration
  var failures: Int = 0
}

// The joins that the retry loop would make late or never. Their time passes with the reads of the program.
extension SidecarMembership {
  /// Makes the joins that are due after a read of the program.
  func followUp(_ program: ProgramState) async {
    for seed in await releasedSeeds(program) {
      guard let terms = blockedSeeds[seed]?.terms, case .finished(let result) = await introduce(seed, on: terms) else {
        continue
      }
      switch result {
      case .joined(let name):
        logger.info("awaited seed joined", metadata: ["peers": "\(name.map { "\($0)@" } ?? "")\(seed)"])
      case .otherCluster(let reason):
        blockedSeeds[seed] = nil
        logger.warning("awaited seed failed | \(seed): \(reason)")
      case .thisNode, .notNeeded, .refused, .timedOut, .failed: break
      }
    }
    await makePendingJoin(program)
  }

  func watch(_ seed: PeerAddress, _ cause: Introduction.Blocked, _ terms: JoinTerms) {
    guard blockedSeeds[seed] != nil || blockedSeeds.count < BlockedSeed.limit else { return }
    let former: BlockedSeed? = blockedSeeds[seed]
    let serverChecks: Int = (former?.serverChecks ?? 0) + (cause.obstacle.isSilentServer ? 1 : 0)
    var terms: JoinTerms = former.flatMap { $0.terms.source == .command ? $0.terms : nil } ?? terms
    terms.mayPostpone = false
    blockedSeeds[seed] = BlockedSeed(cause: cause, terms: terms, serverChecks: serverChecks)
    if former?.cause.obstacle == cause.obstacle {
      blockedSeeds[seed]?.nameConflict = former?.nameConflict
    } else {
      logger.warning("waiting for a seed | \(seed): \(cause.obstacle)")
    }
  }

  /// Reads the blocked seeds that are due, and returns those whose state no longer shows their obstacle.
  private func releasedSeeds(_ program: ProgramState) async -> [PeerAddress] {
    for seed in blockedSeeds.keys {
      blockedSeeds[seed]?.remaining -= program.state.readInterval
      blockedSeeds[seed]?.wait -= program.state.readInterval
    }
    blockedSeeds = blockedSeeds.filter { $0.value.remaining > .zero }
    return await withTaskGroup(of: (PeerAddress, RemoteState?, Problem?).self) { group in
      for (seed, blocked) in blockedSeeds where blocked.wait <= .zero {
        group.addTask {
          guard let state = try? await program.read(seed: seed).state else { return (seed, nil, nil) }
          return (seed, state, await program.nameConflict(behind: blocked.cause.obstacle))
        }
      }
      var released: [PeerAddress] = []
      for await (seed, state, nameConflict) in group {
        blockedSeeds[seed]?.nameConflict = nameConflict
        blockedSeeds[seed]?.wait = state?.readInterval ?? BlockedSeed.afterFailure
        guard let (cause, terms) = blockedSeeds[seed].map({ ($0.cause, $0.terms) }) else { continue }
        blockedSeeds[seed]?.cause.rank = state.flatMap { program.rankWithServers(of: $0, on: terms) }
        guard let state else { continue }
        if let name = cause.name, state.showsLeave(ofSender: name) {
          // The seed has left, or another node has its address now.
          blockedSeeds[seed] = nil
        } else if Obstacle(between: program, and: state, named: cause.name) != cause.obstacle {
          // If the join fails without a new obstacle, it is tried again after this time.
          blockedSeeds[seed]?.wait = BlockedSeed.afterFailure
          released.append(seed)
        }
      }
      return released
    }
  }

  /// Joins a random member if that is due. After each failure, the wait doubles, up to about a minute.
  private func makePendingJoin(_ program: ProgramState) async {
    guard var join = pendingJoin, !isPassive, openIntroductions == 0,
      let member = program.otherMembers.randomElement(using: &random)
    else { return }
    join.wait -= program.state.readInterval
    guard join.wait <= .zero else {
      pendingJoin = join
      return
    }
    pendingJoin = PendingJoin(wait: .seconds(1 << min(join.failures, 6)), failures: join.failures + 1)
    _ = await introduce(member.address, on: JoinTerms(source: .memory, savedNames: [member.name]))
    // One failure is normal if that member has just failed.
    guard pendingJoin?.failures == 3 else { return }
    logger.warning(
      """
      join incomplete | the program has members, but cannot be introduced to them, for example to \(member.address); \
      they may list it as leaving; to see the cause, join that address by hand
      """)
  }
}
