package import JoinMembership
import JoinPrimitives
package import Logging

extension MembershipDriver {
  /// Leaves the cluster, and logs a warning if that fails. Returns false if leaving takes longer than `limit`.
  @discardableResult
  package func leave(within limit: Duration, logger: Logger) async -> Bool {
    let hasTimedOut = await withTaskGroup(of: Bool.self) { group in
      group.addTask {
        do {
          try await leave()
        } catch {
          if !(error is CancellationError) { logger.warning("cannot leave the cluster: \(error)") }
        }
        return false
      }
      group.addTask { (try? await ContinuousClock().sleep(for: limit)) != nil }
      defer { group.cancelAll() }
      return await group.next() ?? false
    }
    if hasTimedOut {
      logger.warning(
        "leave timed out | other members may list this node as failed",
        metadata: ["timeout": "\(GoDuration.format(limit))"])
    }
    return !hasTimedOut
  }
}
