package import JoinMembership
import JoinPrimitives
package import Logging

extension MembershipDriver {
  /// Leaves the cluster, and logs a warning if that fails. Returns false if leaving takes longer than `limit`.
  @discardableResult
  package func leave(within limit: Duration, logger: Logger) async -> Bool {
    do {
      if try await withTimeLimit(limit, clock: ContinuousClock(), { try await leave() }) != nil { return true }
    } catch {
      if !(error is CancellationError) { logger.warning("cannot leave the cluster: \(error)") }
      return true
    }
    logger.warning(
      "leave timed out | other members may list this node as failed",
      metadata: ["timeout": "\(GoDuration.format(limit))"])
    return false
  }
}
