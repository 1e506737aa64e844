internal import JoinMembership
internal import JoinPrimitives
internal import LocalSystem

/// An authenticated connection to the agent. All functions throw `MembershipError` or `CancellationError`.
struct SerfSession: Sendable {
  /// The name of the agent's node.
  let localName: String
  private let connection: SerfRPCConnection
  private let agent: HostPort

  /// Connects, authenticates if there is a key, and reads the name of the agent.
  static func open(_ configuration: SerfMembershipConfiguration, clock: any Clock<Duration>) async throws -> SerfSession
  {
    let agent = configuration.agent
    let key = try await BlockingExecutor.run { () throws(MembershipError) in try readKey(configuration) }
    let addresses = try await lookUpAgent(configuration)
    return try await translatingErrors(agent) {
      let connection = try await SerfRPCConnection.open(
        to: agent, knownAddresses: addresses, deadline: configuration.connectDeadline,
        deadlines: configuration.deadlines, clock: clock
      )
      do {
        try await performHandshake(on: connection)
        if let key, !key.isEmpty { try await connection.request(.auth(key)) }
        let stats = try await connection.request(.stats)
        guard let name = stats["agent"]?["name"]?.string, !name.isEmpty else {
          throw SerfRPCError.violation(reason: "its statistics do not name its node")
        }
        return SerfSession(localName: name, connection: connection, agent: agent)
      } catch {
        connection.close()
        throw error
      }
    }
  }

  /// Returns the addresses of the agent's host name; none if it is given by its address.
  private static func lookUpAgent(_ configuration: SerfMembershipConfiguration) async throws -> [IPAddress] {
    guard case .name(let name) = configuration.agent.host else { return [] }
    do {
      return try await configuration.resolver.addresses(of: name, family: nil, timeout: configuration.connectDeadline)
    } catch {
      if error.reason == .cancelled { throw CancellationError() }
      throw MembershipError(
        .unavailable, "cannot find the Serf agent at \(configuration.agent): \(error.cause)", remedy: error.remedy)
    }
  }

  private static func performHandshake(on connection: SerfRPCConnection) async throws {
    do {
      try await connection.request(.handshake)
    } catch SerfRPCError.closed {
      throw SerfRPCError.violation(reason: "it closed the connection during the handshake")
    }
  }

  /// Returns all members, sorted by name.
  func members() async throws -> [Member] {
    try await Self.translatingErrors(agent) {
      try SerfMember.list(try await connection.request(.members)).sorted { $0.name < $1.name }
    }
  }

  /// Returns the protocol versions of all members by name.
  func memberVersions() async throws -> [String: MemberVersions] {
    let members = try await Self.translatingErrors(agent) { try await connection.request(.members) }["Members"]?.array
    return (members ?? []).reduce(into: [:]) { versions, member in
      guard let name = member["Name"]?.string else { return }
      versions[name] = MemberVersions(MemberVersions.keys.map { member[$0]?.integer(UInt8.self) ?? 0 })
    }
  }

  /// Returns the events of members: the kind, and the members with their new state.
  func memberEvents() async throws -> AsyncStream<MessagePackValue> {
    try await Self.translatingErrors(agent) { try await connection.records(.memberEvents) }
  }

  /// Lets the agent join a seed. Returns the number of successful exchanges, perhaps with the agent itself.
  func join(_ endpoint: HostPort) async throws -> Int {
    try await Self.translatingErrors(agent) {
      try await connection.request(.join(endpoint))["Num"]?.integer(Int.self) ?? 0
    }
  }

  /// Changes tags of the agent's node. Other tags stay.
  func setTags(_ tags: [String: String], deleting: [String]) async throws {
    _ = try await Self.translatingErrors(agent) { try await connection.request(.tags(set: tags, delete: deleting)) }
  }

  /// Ends the connection.
  func close() {
    connection.close()
  }

  private static func readKey(_ configuration: SerfMembershipConfiguration) throws(MembershipError) -> Secret? {
    do {
      return try configuration.readKey()
    } catch {
      throw MembershipError(
        .denied, "the key for the Serf agent at \(configuration.agent) cannot be read: \(error)",
        remedy: "check the file or variable in --serf-rpc-auth"
      )
    }
  }

  private static func translatingErrors<Value>(
    _ agent: HostPort, _ body: () async throws -> Value
  ) async throws -> Value {
    do {
      return try await body()
    } catch let error as SerfRPCError {
      throw error.membershipError(agent: agent)
    }
  }
}
