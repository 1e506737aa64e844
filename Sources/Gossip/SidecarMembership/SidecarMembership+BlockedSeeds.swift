internal import GossipCore
internal import GossipMembership
internal import JoinMembership
internal import Logging

/// A seed that is read until its obstacle has gone.
struct BlockedSeed: Sendable {
  /// The most seeds that are watched. Further ones wait until the retry loop dials them again.
  static let limit: Int = 16
  /// How often a seed is read after a dial. The entries may not find it any more.
  static let readLimit: Int = 600

  let cause: Introduction.Blocked
  var reads: Int = 0
}

// The retry loop may wait for a whole interval. So the sidecar watches blocked seeds, and tells it when to try again.
extension SidecarMembership {
  func watch(_ seed: PeerAddress, _ cause: Introduction.Blocked) {
    guard blockedSeeds[seed] != nil || blockedSeeds.count < BlockedSeed.limit else { return }
    let former: BlockedSeed? = blockedSeeds.updateValue(BlockedSeed(cause: cause), forKey: seed)
    if former?.cause.obstacle != cause.obstacle { logger.warning("waiting for a seed | \(seed): \(cause.obstacle)") }
  }

  /// Asks for another attempt if an obstacle has changed. Returns the time until the seeds may be read again.
  func checkBlockedSeeds(_ program: ProgramState) async -> Duration {
    var wait: Duration = .zero
    var hasChanged: Bool = false
    await withTaskGroup(of: (PeerAddress, Result<RemoteState, any Error>).self) { group in
      for seed in blockedSeeds.keys {
        group.addTask {
          do { return (seed, .success(try await program.read(seed: seed).state)) } catch {
            return (seed, .failure(error))
          }
        }
      }
      for await (seed, result) in group {
        guard var blocked = blockedSeeds.removeValue(forKey: seed) else { continue }
        switch result {
        case .success(let state):
          wait = max(wait, state.readInterval)
          guard Obstacle(between: program, and: state, named: blocked.cause.name) == blocked.cause.obstacle else {
            hasChanged = true
            continue
          }
        // A seed that refuses may be restarting. One that is silent would delay each read of the program.
        case .failure(let error): guard error as? StreamRequest.Failure == .refused else { continue }
        }
        blocked.reads += 1
        if blocked.reads < BlockedSeed.readLimit { blockedSeeds[seed] = blocked }
      }
    }
    if hasChanged, failure == nil { eventInput.yield(.available) }
    return wait
  }
}
