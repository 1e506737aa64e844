import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import GossipCore
@testable import GossipMembership

@Suite("Keys of a node that was off while the cluster changed its key", .realTime)
struct ClusterKeysTests {
  struct Example: Sendable, CustomTestStringConvertible {
    let testDescription: String
    /// The stored keys, the primary one first. Each number is the value of all bytes of a key.
    let stored: [UInt8]
    /// The key in `encrypt` when the keys were stored, and the current one.
    let encrypt: (old: UInt8, new: UInt8)
    /// The keys of the members. The first one encrypts.
    let members: [UInt8]
    /// The keys after a join, which are the same after a restart and another join.
    let expected: [UInt8]
  }

  private static let examples = [
    Example(
      testDescription: "A new key that the cluster uses replaces the stored ones", stored: [1], encrypt: (1, 2),
      members: [2], expected: [2]),
    Example(
      testDescription: "A new key that is among the stored ones becomes the primary key, and the others are kept",
      stored: [1, 2], encrypt: (1, 2), members: [2], expected: [2, 1]),
    Example(
      testDescription: "A new key that members have only installed becomes the primary key, and theirs is kept",
      stored: [1], encrypt: (1, 2), members: [1, 2], expected: [2, 1]),
    Example(
      testDescription: "A new key that no member knows is not used", stored: [1], encrypt: (1, 9), members: [1],
      expected: [1]),
    Example(
      testDescription: "An old key in encrypt does not come back", stored: [2], encrypt: (1, 1), members: [2, 1],
      expected: [2]),
  ]

  private let folder = FileManager.default.temporaryDirectory.appending(path: "keys-\(UUID().uuidString)")
  private let seed = PeerAddress(.loopbackV4, port: 8946)

  @Test("A join finds out which keys the cluster uses", arguments: examples)
  func join(example: Example) async throws {
    defer { try? FileManager.default.removeItem(at: folder) }
    try store(example.stored, encrypt: example.encrypt.old)
    let members = try example.members.map(key)
    for _ in 1...2 {
      let keys = try start(encrypt: example.encrypt.new)
      var isAnswered = false
      if keys.beginTrial(with: seed) {
        isAnswered = simulateExchange(with: members, using: keys)
        keys.endTrial(with: seed)
      }
      #expect(isAnswered || simulateExchange(with: members, using: keys))
      #expect(try await list(keys) == example.expected)
    }
  }

  @Test("Without a join of its own, a node accepts the new key from the first member that uses it")
  func incoming() async throws {
    defer { try? FileManager.default.removeItem(at: folder) }
    try store([1], encrypt: 1)
    let keys = try start(encrypt: 2)
    #expect(try keys.incomingStreamEnvelope.ring?.keys == [key(1), key(2)])
    keys.recordUse(of: try key(2), localKey: try key(1))
    #expect(try await list(keys) == [2])
  }

  @Test("After a member has used a stored key, other members cannot activate the new one")
  func storedKeyInUse() async throws {
    defer { try? FileManager.default.removeItem(at: folder) }
    try store([1], encrypt: 1)
    let keys = try start(encrypt: 2)
    keys.recordUse(of: try key(1), localKey: try key(1))
    #expect(try keys.incomingStreamEnvelope.ring?.keys == [key(1)])
    #expect(try await list(keys) == [1])
  }

  @Test("A key trial does not activate the new key, since it does not show that the cluster uses that key")
  func otherTrial() async throws {
    defer { try? FileManager.default.removeItem(at: folder) }
    try store([1], encrypt: 1)
    let new = [UInt8](repeating: 2, count: 16)
    let request = StreamMessage.pushPull(PushPull(isJoin: false, isKeyTrial: true)).encoded()
    let ping = StreamMessage.ping(Ping(sequence: 1, node: "node")).encoded()
    let node = try TestNode(key: new, keyRingFile: KeyRingFile(folder: folder.path()))
    try await node.run { port in
      for (message, key) in [(request, try key(2)), (ping, try key(1))] {
        let envelope = StreamEnvelope(label: .none, ring: KeyRing(primary: key))
        #expect(try await !exchange(try envelope.wrap(message, from: .initiator), withPort: port).isEmpty)
      }
    }
    #expect(node.driver.statistics?.rejected == 0, "the stored key is still in use")
  }

  @Test("A key in `encrypt` counts as new again if there was another one in between")
  func backAndForth() throws {
    defer { try? FileManager.default.removeItem(at: folder) }
    try store([2], encrypt: 1)
    for (encrypt, isNew) in [(UInt8(1), false), (2, false), (1, true)] {
      #expect(try start(encrypt: encrypt).beginTrial(with: seed) == isNew)
    }
  }

  private func key(_ byte: UInt8) throws -> GossipKey { try GossipKey(bytes: [UInt8](repeating: byte, count: 16)) }

  private func store(_ keys: [UInt8], encrypt: UInt8) throws {
    let file = KeyRingFile(folder: folder.path())
    try file.store(try #require(KeyRing(try keys.map(key))))
    file.remember(try key(encrypt))
  }

  private func start(encrypt: UInt8) throws -> ClusterKeys {
    try ClusterKeys(
      label: .none, configured: try key(encrypt), file: KeyRingFile(folder: folder.path()),
      logger: LogCapture().logger)
  }

  /// Simulates an exchange with a seed that has the keys `members`. Returns whether the seed can answer.
  private func simulateExchange(with members: [GossipKey], using keys: ClusterKeys) -> Bool {
    guard let primary = keys.streamEnvelope(to: seed).ring?.primary, members.contains(primary) else { return false }
    keys.recordUse(of: members[0], localKey: primary)
    return true
  }

  /// Applies all queued changes, and returns the keys.
  private func list(_ keys: ClusterKeys) async throws -> [UInt8] {
    let (answers, continuation) = AsyncStream.makeStream(of: KeyRingResponse.self)
    keys.answer(.list) { continuation.yield($0) }
    let changes = Task { await keys.applyChanges() }
    defer { changes.cancel() }
    let answer = try #require(await answers.first { _ in true })
    return try answer.keys.map { try #require(Data(base64Encoded: $0)?.first) }
  }
}
