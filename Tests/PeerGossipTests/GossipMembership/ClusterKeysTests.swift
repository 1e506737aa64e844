import Foundation
import JoinPrimitives
import JoinTestKit
import Testing

@testable import GossipCore
@testable import PeerGossip

/// Each number in these tests is the value of all bytes of a key. The first key of a list encrypts.
@Suite("The choice between encrypt and the stored keys", .realTime)
final class ClusterKeysTests {
  struct Example: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let stored: [UInt8]
    /// The value of `encrypt` when the keys were stored; empty for the first format, which does not record it.
    let old: [UInt8]
    /// The values of `encrypt` at the next starts, each with the keys that the node then uses.
    let starts: [(encrypt: [UInt8], expected: [UInt8])]

    init(_ description: String, stored: [UInt8], old: [UInt8], _ starts: ([UInt8], [UInt8])...) {
      testDescription = description
      self.stored = stored
      self.old = old
      self.starts = starts
    }
  }

  static let examples = [
    Example("A retired key in encrypt does not come back", stored: [2], old: [1], ([1], [2]), ([1], [2])),
    Example("A changed encrypt wins at each start", stored: [2], old: [1], ([3], [3]), ([3], [3])),
    Example("A typing mistake can be undone", stored: [2], old: [1], ([9], [9]), ([1], [2])),
    Example("A stored key in encrypt encrypts", stored: [1, 2], old: [1], ([2], [2, 1]), ([2], [2, 1])),
    Example("A former value counts as a change", stored: [2], old: [1], ([2], [2]), ([1], [1])),
    Example("Several keys win if one is not stored", stored: [2, 1], old: [1], ([3, 2], [3, 2]), ([3], [3])),
    Example("Several keys are unchanged as a whole", stored: [2], old: [2, 1], ([2, 1], [2])),
    Example(
      "A removed key does not return behind its successor", stored: [2], old: [1], ([2, 1], [2]), ([2, 1], [2])),
    Example("A further key that is new counts", stored: [2], old: [1], ([2, 3], [2, 3])),
    Example("The first format keeps its keys", stored: [2], old: [], ([1], [2]), ([1], [2]), ([3], [3])),
    Example("Without encrypt, the stored keys count", stored: [2, 1], old: [1], ([], [2, 1]), ([1], [2, 1])),
  ]

  private let folder = FileManager.default.temporaryDirectory.appending(path: "keys-\(UUID().uuidString)")
  private var file: KeyRingFile { KeyRingFile(folder: folder.path()) }

  deinit { try? FileManager.default.removeItem(at: folder) }

  @Test("A node starts with the newer keys, and loses no stored one", arguments: examples)
  func start(example: Example) async throws {
    try file.store(try #require(try ring(example.stored)))
    if let old = try ring(example.old) { file.remember(old) }
    for (encrypt, expected) in example.starts {
      #expect(try start(encrypt).packetEnvelope.ring == ring(expected), "encrypt: \(encrypt)")
      #expect(try Set(#require(try file.load()).keys) == Set(#require(try ring(example.stored)).keys))
    }
  }

  @Test("A new encrypt also wins over keys that a node without that setting has changed")
  func withoutEncrypt() async throws {
    try file.store(try #require(try ring([1])))
    try await apply([.install(bytes(2))], to: try start([]))
    #expect(try start([3]).packetEnvelope.ring == ring([3]))
  }

  @Test("A broken link to the stored keys does not turn encryption off")
  func brokenLink() async throws {
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    try FileManager.default.createSymbolicLink(atPath: file.path, withDestinationPath: "missing")
    #expect(await file.mayExist)
    #expect(throws: KeyRingFileError.self) { try self.start([]) }
  }

  @Test("After encrypt has won, a reload does not revive the stored keys, and a key change replaces them")
  func afterWinning() async throws {
    try await apply([.install(bytes(2))], to: try start([1]))
    let reloaded = try start([3])
    #expect(reloaded.adopt(try #require(try ring([3]))))
    try await apply([.list], to: reloaded)
    let restarted = try start([3])
    #expect(try restarted.packetEnvelope.ring == ring([3]))
    try await apply([.install(bytes(4)), .use(bytes(4)), .remove(bytes(3))], to: restarted)
    #expect(try start([3]).packetEnvelope.ring == ring([4]))
  }

  @Test("A reload that drops a key from encrypt needs a restart, because the node still accepts that key")
  func fewerKeys() throws {
    #expect(try !start([2, 1]).adopt(#require(try ring([2]))))
  }

  private func bytes(_ byte: UInt8) -> [UInt8] { [UInt8](repeating: byte, count: 16) }

  private func ring(_ keys: [UInt8]) throws -> KeyRing? { KeyRing(try keys.map { try GossipKey(bytes: bytes($0)) }) }

  private func start(_ encrypt: [UInt8]) throws -> ClusterKeys {
    try ClusterKeys(label: .none, configured: try ring(encrypt), file: file, logger: LogCapture().logger)
  }

  /// Carries out all queued changes, and then these requests.
  private func apply(_ requests: [KeyRingRequest], to keys: ClusterKeys) async throws {
    let (answers, continuation) = AsyncStream.makeStream(of: KeyRingResponse.self)
    for request in requests { keys.answer(request) { continuation.yield($0) } }
    let changes = Task { await keys.applyChanges() }
    defer { changes.cancel() }
    for await answer in answers.prefix(requests.count) { #expect(answer.succeeded, "\(answer.message)") }
  }
}
