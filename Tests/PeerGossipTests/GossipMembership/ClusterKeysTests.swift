import Foundation
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Logging
import Testing

@testable import GossipCore
@testable import PeerGossip

/// Each number in these tests is the value of all bytes of a key. The first key of a list encrypts.
@Suite("The choice between encrypt and the stored keys", .realTime)
final class ClusterKeysTests {
  enum Step: Sendable {
    /// The node starts with a value of `encrypt`, and uses these keys.
    case start([UInt8], uses: [UInt8])
    /// The node does not start with this value of `encrypt`.
    case refused([UInt8])
    /// The node meets another member.
    case exchange
    case install(UInt8)
    case use(UInt8)
    case remove(UInt8)
    /// The key ring file has these keys, or does not exist.
    case onDisk([UInt8])
    /// An earlier format has these keys, and the digest of this `encrypt` unless it is empty.
    case earlier([UInt8], encrypt: [UInt8])
  }

  struct Example: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let steps: [Step]

    init(_ description: String, after first: [Step] = [], _ steps: Step...) {
      testDescription = description
      self.steps = first + steps
    }
  }

  private static let joined: [Step] = [.start([1], uses: [1]), .exchange]
  private static let changed: [Step] = joined + [.install(2), .use(2), .remove(1)]

  static let examples: [Example] = [
    Example("A removed key does not come back", after: changed, .start([1], uses: [2]), .start([], uses: [2])),
    Example(
      "Nor does it after encrypt had its successor", after: changed, .start([2], uses: [2]), .exchange,
      .start([1], uses: [2])),
    Example(
      "Nor does it beside another key", after: changed, .start([2, 1], uses: [2]), .start([3, 1], uses: [3]),
      .start([1, 3], uses: [3])),
    Example("A restart after a second install", after: changed, .install(3), .start([2], uses: [2, 3])),
    Example("A restart after a second use", after: changed, .install(3), .use(3), .start([2], uses: [3, 2])),
    Example(
      "A restart after a second removal", after: changed, .install(3), .use(3), .remove(2), .start([2], uses: [3])),
    Example(
      "A node that has missed use gets it from encrypt", after: joined, .install(2), .start([2], uses: [2, 1]),
      .exchange, .start([1], uses: [2, 1])),
    Example(
      "A further key of encrypt does not begin to encrypt", .start([1, 2], uses: [1, 2]), .install(3), .use(3),
      .start([1, 2], uses: [3, 1, 2])),
    Example(
      "A typing mistake can be undone", after: changed, .start([9], uses: [9]), .start([9], uses: [9]), .onDisk([2]),
      .start([1], uses: [2])),
    Example(
      "An exchange under a new key drops the stored ones", after: changed, .start([3], uses: [3]), .exchange,
      .onDisk([]), .refused([2]), .refused([1]), .refused([]), .start([3, 2], uses: [3])),
    Example(
      "An exchange under a stored key drops none", after: joined, .install(2), .start([1, 9], uses: [1, 9]), .exchange,
      .start([1], uses: [1, 2])),
    Example(
      "A request under a new key drops the stored ones", after: changed, .start([3], uses: [3]), .install(4),
      .start([2], uses: [3, 4])),
    Example(
      "A key that only encrypt has replaced stays out, and none is stored", after: joined, .start([2], uses: [2]),
      .exchange, .onDisk([]), .refused([1])),
    Example(
      "A key change through encrypt alone ends without the old key", after: changed, .start([2, 3], uses: [2, 3]),
      .exchange, .start([3, 2], uses: [3, 2]), .exchange, .start([3, 2], uses: [3, 2]), .start([3], uses: [3]),
      .exchange, .refused([2])),
    Example(
      "A node without other members may go back", .start([1], uses: [1]), .start([2], uses: [2]),
      .start([1], uses: [1])),
    Example("A node that has never changed its key may give it up", after: joined, .start([], uses: [])),
    Example(
      "A removed key can be installed again", after: changed, .install(1), .start([2], uses: [2, 1]), .use(1),
      .remove(2), .start([2], uses: [1])),
    Example(
      "It then counts as new, so a node that misses use gets it from encrypt", after: changed,
      .start([2], uses: [2]), .install(1), .start([1], uses: [1, 2])),
    Example(
      "But it does not encrypt merely because encrypt still has it", after: changed, .install(1),
      .start([1], uses: [2, 1]), .exchange, .start([1], uses: [2, 1])),
    Example(
      "The first format keeps its keys", .earlier([2], encrypt: []), .start([1], uses: [2]), .start([3], uses: [3]),
      .start([1], uses: [2])),
    Example(
      "The first format without encrypt", .earlier([2], encrypt: []), .start([], uses: [2]), .start([3], uses: [3])),
    Example(
      "The key of the second format's digest counts as removed", .earlier([2], encrypt: [1]), .start([2], uses: [2]),
      .start([1], uses: [2]), .start([3, 1], uses: [3]), .exchange, .refused([2])),
    Example(
      "So do several keys in that digest", .earlier([3], encrypt: [2, 1]), .start([9], uses: [9]),
      .start([2, 1], uses: [3]), .start([2], uses: [3])),
  ]

  private let folder = FileManager.default.temporaryDirectory.appending(path: "keys-\(UUID().uuidString)")
  private let logs = LogCapture()
  private var file: KeyRingFile { KeyRingFile(folder: folder.path()) }
  private var changes: Task<Void, Never>?
  private var node: ClusterKeys? {
    didSet {
      changes?.cancel()
      changes = Task { [node] in await node?.applyChanges() }
    }
  }

  deinit {
    changes?.cancel()
    try? FileManager.default.removeItem(at: folder)
  }

  @Test("Only a key that the node has neither stored nor removed replaces the stored ones", arguments: examples)
  func choice(example: Example) async throws { try await run(example.steps) }

  @Test(
    "There is an objection if encrypt would make a new node encrypt with a removed key",
    arguments: [([1], true), ([1, 2], true), ([2, 1], false), ([2], false), ([3], false), ([], false)]
      as [([UInt8], Bool)])
  func objection(encrypt: [UInt8], expected: Bool) async throws {
    try await run(Self.changed)
    #expect(try (StoredKeys(reading: file, configured: ring(encrypt)).objection != nil) == expected)
  }

  @Test("The oldest removed keys are forgotten, but not that of encrypt")
  func limit() async throws {
    let last = UInt8(StoredKeys.retiredLimit + 2)
    try await run(Self.joined + (2...last).flatMap { [.install($0), .use($0), .remove($0 - 1)] })
    try await run([.start([1], uses: [last]), .start([3], uses: [last]), .start([2], uses: [2])])
  }

  @Test("If a file cannot be written, a request changes nothing", arguments: ["", ".history"])
  func failedRequest(suffix: String) async throws {
    try await run(Self.joined + [.install(2), .use(2)])
    try block(suffix)
    #expect(try await !answer(.remove(bytes(1))).succeeded)
    #expect(try node?.packetEnvelope.ring == ring([2, 1]))
    try await run([.start([1], uses: [2, 1])])
  }

  @Test("If the history cannot be written, a new key still wins, and the log says that the old ones remain")
  func failedConfirmation() async throws {
    try await run(Self.changed)
    try block(".history")
    try await run([.start([3], uses: [3]), .exchange, .onDisk([2]), .start([3], uses: [3])])
    #expect(logs.texts(.warning).contains { $0.contains("stored gossip keys not updated") })
  }

  @Test("A damaged history is an error, and does not bring a removed key back")
  func damagedHistory() async throws {
    try await run(Self.changed)
    try Data("{".utf8).write(to: URL(filePath: "\(file.path).history"))
    #expect(throws: KeyRingFileError.self) { try self.start([1]) }
  }

  @Test("A broken link to the stored keys does not turn encryption off")
  func brokenLink() async throws {
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    try FileManager.default.createSymbolicLink(atPath: file.path, withDestinationPath: "missing")
    #expect(await file.mayExist)
    #expect(throws: KeyRingFileError.self) { try self.start([]) }
  }

  @Test("A reloaded encrypt needs a restart only if that would change the keys")
  func reload() async throws {
    func isInEffect(_ encrypt: [UInt8]) throws -> Bool? { try node?.isInEffect(#require(try ring(encrypt))) }
    try await run([.start([2, 1], uses: [2, 1])])
    #expect(try isInEffect([2]) == false)
    try await run([.remove(1)])
    #expect(try [[2], [2, 1], [3]].map(isInEffect) == [true, true, false])
  }

  @Test("Without a file, the keys change only in memory")
  func withoutFile() async throws {
    node = try ClusterKeys(label: .none, configured: try ring([1]), file: nil, logger: logs.logger)
    try await run([.exchange, .install(2), .use(2), .remove(1)])
    #expect(try node?.packetEnvelope.ring == ring([2]))
  }

  private func bytes(_ byte: UInt8) -> [UInt8] { [UInt8](repeating: byte, count: 16) }

  private func ring(_ keys: [UInt8]) throws -> KeyRing? { KeyRing(try keys.map { try GossipKey(bytes: bytes($0)) }) }

  /// Makes each write of a file fail, even for root.
  private func block(_ suffix: String) throws {
    try FileManager.default.createDirectory(atPath: "\(file.path)\(suffix).new", withIntermediateDirectories: true)
  }

  private func start(_ encrypt: [UInt8]) throws {
    node = try ClusterKeys(label: .none, configured: try ring(encrypt), file: file, logger: logs.logger)
  }

  private func run(_ steps: [Step]) async throws {
    for step in steps {
      switch step {
      case .start(let encrypt, let expected):
        try start(encrypt)
        #expect(try node?.packetEnvelope.ring == ring(expected), "\(step)")
      case .refused(let encrypt): #expect(throws: MembershipError.self, "\(step)") { try self.start(encrypt) }
      case .exchange:
        node?.confirm()
        _ = try await answer(.list)
      case .install(let key): #expect(try await answer(.install(bytes(key))).succeeded)
      case .use(let key): #expect(try await answer(.use(bytes(key))).succeeded)
      case .remove(let key): #expect(try await answer(.remove(bytes(key))).succeeded)
      case .onDisk(let keys): #expect(try file.load() == ring(keys))
      case .earlier(let keys, let encrypt):
        try file.store(try #require(try ring(keys)))
        try ring(encrypt).map { try Data($0.digest.utf8).write(to: URL(filePath: "\(file.path).encrypt-sha256")) }
      }
    }
  }

  /// Carries out all queued changes, and then this request.
  private func answer(_ request: KeyRingRequest) async throws -> KeyRingResponse {
    let node = try #require(self.node)
    return await withCheckedContinuation { continuation in
      node.answer(request) { continuation.resume(returning: $0) }
    }
  }
}
