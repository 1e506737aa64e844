internal import GossipCore
package import JoinMembership
internal import JoinPrimitives

/// What a sidecar can ask of its program, and of other servers, outside of gossip.
package struct ProgramInterfaces: Sendable {
  /// Asks Dkron servers for their voters. By default, none answers.
  package var askServers: @Sendable ([Member]) async -> VoteAnswers = { _ in [:] }
  package var serf: (any ProgramAPI)?
  package var consul: (any ProgramAPI)?

  init() {}

  /// Returns the names of the voters of a Dkron server, and of the servers of another side.
  func voters(of server: Member, and others: [Member]) async -> (own: Set<String>, others: Set<String>) {
    await (voters(of: [server]), voters(of: others))
  }

  private func voters(of servers: [Member]) async -> Set<String> {
    Set(await askServers(servers).values.flatMap { (try? $0.get()) ?? [] }.map(\.name))
  }

  /// Lets the program join a seed by itself. Returns nil if it has, and otherwise why not.
  ///
  /// Without a seed, this only checks that the API answers, and is the program's.
  func failureOfBuiltInJoin(of program: ProgramState, through seed: HostPort?) async -> Explanation? {
    let isConsul = program.product == .consulLAN
    let access = isConsul ? "give the sidecar this agent's CONSUL_HTTP_ADDR" : "set serf-rpc-addr to this agent's port"
    guard let api = isConsul ? consul : serf else {
      return Explanation("this sidecar has no client for its API", remedy: "let it join by itself")
    }
    do {
      let name = try await api.nodeName()
      guard name == program.record.name else {
        return Explanation("the API belongs to '\(name.prefix(64))', not to '\(program.record.name)'", remedy: access)
      }
      if let seed { try await api.join(seed) }
      return nil
    } catch let error as MembershipError {
      return Explanation(error.message, remedy: [.rejected, .denied].contains(error.code) ? error.remedy : access)
    } catch {
      return Explanation("\(error)", remedy: access)
    }
  }
}
