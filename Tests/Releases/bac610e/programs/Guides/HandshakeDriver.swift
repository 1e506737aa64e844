import PeerDiscovery

/// A driver whose members are the peers that answer a handshake.
actor HandshakeDriver: MembershipDriver {
  /// Returns the name of the peer at an endpoint. It must have a time limit, and end when it is cancelled.
  typealias Handshake = @Sendable (HostPort) async throws -> String

  nonisolated let events: AsyncStream<MembershipEvent>
  private let eventInput: AsyncStream<MembershipEvent>.Continuation
  private let handshake: Handshake
  private var local: Member
  private var peers: [String: Member] = [:]

  init(localMember: Member, handshake: @escaping Handshake) {
    local = localMember
    self.handshake = handshake
    (events, eventInput) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(256))
  }

  nonisolated var capabilities: DriverCapabilities {
    DriverCapabilities(probe: { [handshake] seed in (try? await handshake(seed.endpoint)) != nil })
  }

  var localMember: Member? { local }

  func members() -> [Member] { [local] + peers.values.sorted { $0.name < $1.name } }

  func run() async throws {
    eventInput.yield(.available)
    while true {
      try await Task.sleep(for: .seconds(5))
      for var peer in peers.values {
        let name = try? await handshake(peer.endpoint)
        try Task.checkCancellation()
        // During the handshake, a join may have found the peer at another address.
        guard peers[peer.name] == peer else { continue }
        peer.status = name == peer.name ? .alive : .failed
        update(peer)
      }
    }
  }

  nonisolated func join(_ seeds: AsyncStream<[Seed]>) -> AsyncStream<SeedOutcome> {
    AsyncStream { outcomes in
      let task = Task {
        await withDiscardingTaskGroup { group in
          for await page in seeds {
            for seed in page {
              group.addTask { outcomes.yield(SeedOutcome(seed: seed, result: await self.dial(seed))) }
            }
          }
        }
        outcomes.finish()
      }
      outcomes.onTermination = { _ in task.cancel() }
    }
  }

  func setTags(_ tags: [String: String]) throws {
    throw MembershipError(.rejected, "the handshake has no tags", remedy: "use another driver")
  }

  func leave() {
    local.status = .left
    eventInput.yield(.changed([local]))
  }

  private func dial(_ seed: Seed) async -> SeedOutcome.Result {
    guard local.status == .alive else { return .failed(reason: "this node has left") }
    do {
      let name = try await handshake(seed.endpoint)
      if name == local.name { return .thisNode }
      update(Member(name: name, address: seed.address, port: seed.port ?? local.port))
      return .joined(name: name)
    } catch {
      return .failed(reason: "\(error)")
    }
  }

  private func update(_ peer: Member) {
    if peers.updateValue(peer, forKey: peer.name) != peer { eventInput.yield(.changed([peer])) }
  }
}
