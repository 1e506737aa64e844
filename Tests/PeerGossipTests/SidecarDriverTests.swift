import JoinPrimitives
import JoinTestKit
import LocalSystem
import PeerDiscovery
import PeerGossip
import Testing

@Suite("The sidecar driver of the library", .realTime, .timeLimit(.minutes(60)))
struct SidecarDriverTests {
  private static let key = Secret("MDEyMzQ1Njc4OWFiY2RlZg==")
  private let log = LogCapture()

  /// Runs a gossip node without entries for as long as `body` runs.
  private func withProgram(
    _ name: String, key: Secret? = key, _ body: (GossipDriver, _ address: String) async throws -> Void
  ) async throws {
    let program = try await GossipDriver(
      configuration: .init(name: name, bindAddress: "127.0.0.1:0", encryptionKey: key, clusterLabel: "blue"),
      logger: log.logger)
    async let _: Void = program.run()
    _ = await program.events.first { $0 == .available }
    try await body(program, "\(try #require(program.localMember).endpoint)")
  }

  /// Returns the first reason why a sidecar cannot read its program.
  private func failure(_ configuration: SidecarDriver.Configuration) async throws -> String {
    let sidecar = try SidecarDriver(configuration: configuration, logger: log.logger)
    async let _: Void = sidecar.run()
    guard case .unavailable(let reason)? = await sidecar.events.first(where: { _ in true }) else { return "" }
    return reason
  }

  @Test("A node with a sidecar joins two programs with a key and a label, which stay joined when it leaves")
  func join() async throws {
    try await withProgram("a") { a, address in
      try await withProgram("b") { b, seed in
        let sidecar = try SidecarDriver(
          configuration: .init(address: address, encryptionKey: Self.key, clusterLabel: "blue"), logger: log.logger)
        let node = try await ClusterNode(joining: [seed], driver: sidecar, discovery: Discovery(logger: log.logger))
        async let run: Void = node.run()
        #expect(await node.memberUpdates.contains { $0.map(\.name) == ["a", "b"] })
        #expect(throws: MembershipError.self) { try sidecar.setTags(["a": "b"]) }
        let driver: any MembershipDriver = sidecar
        let error = await #expect(throws: MembershipError.self) { try await driver.forceLeave("b", prune: false) }
        #expect(error?.message == "'b' is alive")
        await node.leave()
        try await run
        #expect((a.members() + b.members()).map(\.status) == [.alive, .alive, .alive, .alive])
      }
    }
  }

  @Test(
    "A wrong key or label is an error with the remedy",
    arguments: [
      (key, Secret("YWJjZGVmMDEyMzQ1Njc4OQ=="), "blue", "it uses another key or label; set encrypt to its current key"),
      (key, nil, "blue", "it encrypts, but the sidecar has no key; set encrypt"),
      (nil, key, "blue", "it does not encrypt, but the sidecar has a key; remove encrypt"),
      (key, key, "red", "set cluster-label to it"), (nil, nil, "", "set cluster-label to it"),
    ] as [(Secret?, Secret?, String, String)])
  func wrongSecrets(programKey: Secret?, key: Secret?, label: String, expected: String) async throws {
    try await withProgram("a", key: programKey) { _, address in
      let reason = try await failure(.init(address: address, encryptionKey: key, clusterLabel: label))
      #expect(reason.contains(expected), "\(reason)")
    }
  }

  @Test(
    "An answer that is no gossip, or too long, is an error with the remedy",
    arguments: [
      (
        "HTTP/1.1 400 Bad Request\r\n\r\n",
        "the answer is not gossip (it is HTTP); set sidecar-addr to its gossip address, such as :8946"
      ),
      ("220 mail.example\r\n", "; set sidecar-addr to its gossip address, such as :8946"),
      // The header of an encrypted message with 2 GB.
      ("\n\u{7F}\0\0\0", "its state has more than 20 MiB or 131,072 members; make the state smaller"),
    ])
  func wrongAnswer(answer: String, expected: String) async throws {
    let listener = try LoopbackListener()
    async let _: Void = BlockingExecutor.run { listener.respondOnce(answer) }
    let key = answer.hasPrefix("\n") ? Self.key : nil
    let reason = try await failure(.init(address: "\(listener.seed.endpoint)", encryptionKey: key))
    #expect(reason.contains(expected), "\(reason)")
  }

  @Test("The limit of 20 MiB is for the whole state, also without encryption")
  func largeState() async throws {
    // A push/pull without nodes, whose user state alone has exactly 20 MiB.
    let header = [6, 0x81, 0xAC] + Array("UserStateLen".utf8) + [0xCE, 1, 0x40, 0, 0]
    let listener = try LoopbackListener()
    async let _: Void = BlockingExecutor.run { listener.respondOnce(header + Array(repeating: 1, count: 20 << 20)) }
    #expect(try await failure(.init(address: "\(listener.seed.endpoint)")).contains("its state has more than 20 MiB"))
  }

  @Test(
    "An invalid configuration names its property",
    arguments: [
      (SidecarDriver.Configuration(address: "a b"), "address"), (.init(encryptionKey: Secret("x")), "encryptionKey"),
      (.init(clusterLabel: String(repeating: "x", count: 256)), "clusterLabel"),
    ])
  func invalid(configuration: SidecarDriver.Configuration, property: String) {
    let error = #expect(throws: MembershipError.self) {
      try SidecarDriver(configuration: configuration, logger: log.logger)
    }
    #expect(error?.message.hasPrefix("invalid \(property): ") == true)
  }
}
