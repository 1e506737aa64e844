internal import JoinMembership
package import JoinPrimitives

/// The RPC of the Serf agent beside a sidecar. Each call has a connection of its own.
package struct SerfAPI: ProgramAPI {
  private let configuration: SerfMembershipConfiguration

  package init(_ configuration: SerfMembershipConfiguration) {
    self.configuration = configuration
  }

  package func nodeName() async throws -> String {
    let session = try await SerfSession.open(configuration, clock: ContinuousClock())
    session.close()
    return session.localName
  }

  package func join(_ seed: HostPort) async throws {
    let session = try await SerfSession.open(configuration, clock: ContinuousClock())
    defer { session.close() }
    guard try await session.join(seed) > 0 else {
      throw MembershipError(.rejected, "the Serf agent has joined no node at \(seed)", remedy: "see the agent's log")
    }
  }
}
