package import JoinMembership
import JoinPrimitives
package import Logging

extension MembershipDriver {
  /// Returns the other live members; nil if the driver cannot list them at the moment.
  func otherLiveMembers(_ capabilities: DriverCapabilities, localNode: @Sendable () async -> LocalNode) async
    -> LiveMembers?
  {
    if let live = capabilities.liveMembers { return await isAccepted ? live() : LiveMembers() }
    guard let members = try? await members() else { return nil }
    guard await isAccepted else { return LiveMembers() }
    let localName = await localMember?.name
    let local = await localNode().addresses
    return LiveMembers(
      among: members.filter { member in
        localName.map { $0 != member.name } ?? !local.contains(member.address, port: member.port)
      })
  }

  /// Leaves the cluster, and logs a warning if that fails. Returns false if leaving takes longer than `limit`.
  @discardableResult
  package func leave(within limit: Duration, logger: Logger) async -> Bool {
    do {
      if try await withTimeLimit(limit, clock: ContinuousClock(), { try await leave() }) != nil { return true }
    } catch {
      if !(error is CancellationError) { logger.warning("cannot leave the cluster: \(error)") }
      return true
    }
    logger.warning("leave timed out", metadata: ["timeout": "\(GoDuration.format(limit))"])
    return false
  }
}
