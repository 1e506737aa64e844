import Foundation
import JoinPrimitives
import Testing

@testable import PeerGossip

@Suite("Key ring")
struct KeyRingTests {
  private func key(_ byte: UInt8, count: Int = 16) throws -> GossipKey {
    try GossipKey(bytes: [UInt8](repeating: byte, count: count))
  }

  @Test("The key is changed in three steps: install, use, remove")
  func rotation() throws {
    let (old, new) = (try key(1), try key(2, count: 32))
    var ring = KeyRing(primary: old)
    try ring.install(new)
    // Installing it again has no effect.
    try ring.install(new)
    #expect(ring.keys == [old, new])
    #expect(throws: KeyRingError.cannotRemovePrimary) { try ring.remove(old) }
    try ring.use(new)
    #expect(ring.primary == new)
    try ring.remove(old)
    #expect(ring.keys == [new])
    #expect(throws: KeyRingError.unknownKey) { try ring.use(old) }
  }

  @Test("A ring has at least one key, no duplicates and a limited number of keys")
  func limits() throws {
    let keys = try (0..<20).map { try key($0) }
    #expect(KeyRing([]) == nil)
    #expect(KeyRing(keys) == nil)
    #expect(KeyRing([keys[0], keys[0]])?.keys == [keys[0]])
    var ring = try #require(KeyRing(Array(keys.prefix(KeyRing.limit))))
    #expect(throws: KeyRingError.full) { try ring.install(keys[19]) }
  }

  @Test(
    "An invalid key is rejected with the cause",
    arguments: [("?", GossipKeyError.notBase64), ("AAAA", .invalidLength(3)), ("", .invalidLength(0))])
  func invalidKeys(text: String, error: GossipKeyError) {
    #expect(throws: error) { try GossipKey(Secret(text)) }
  }

  @Test("A key is never printed")
  func hidden() throws {
    let key = try key(171)
    var dumped = ""
    dump(KeyRing(primary: key), to: &dumped)
    for text in ["\(key)", String(reflecting: KeyRing(primary: key)), dumped] {
      #expect(!text.contains(key.base64.reveal()))
      #expect(!text.contains("171"))
    }
  }

  @Test("A ring is stored in Serf's file format, readable only by the owner, and can be loaded again")
  func file() throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "ring-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let file = KeyRingFile(path: folder.appending(path: "keyring.json").path())
    #expect(try file.load() == nil)

    let ring = try #require(KeyRing([try key(1), try key(2, count: 32)]))
    try file.store(ring)
    #expect(try file.load() == ring)
    let attributes = try FileManager.default.attributesOfItem(atPath: file.path)
    #expect(attributes[.posixPermissions] as? Int == 0o600)
    let texts = try JSONDecoder().decode([String].self, from: Data(contentsOf: URL(filePath: file.path)))
    #expect(texts == ring.keys.map { $0.base64.reveal() })

    try file.store(KeyRing(primary: try key(3)))
    #expect(try file.load()?.keys.count == 1)
    #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path()) == ["keyring.json"])
  }

  @Test("A key ring file may be UTF-16, and may have comments and spaces around a key")
  func editedFile() throws {
    let key = "MDEyMzQ1Njc4OWFiY2RlZg=="
    let bytes = "\u{FEFF}// new\r\n[\" \(key)\\n\"]".utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    #expect(try KeyRingFile(path: "/ring").decode(bytes).primary.base64.reveal() == key)
  }

  @Test(
    "An invalid key ring file is an error with the path, the cause and a remedy",
    arguments: [("{}", "not a JSON array"), ("[]", "0 keys"), (#"["AAAA"]"#, "entry 1: the key has 3 bytes")])
  func invalidFile(content: String, cause: String) throws {
    let path = FileManager.default.temporaryDirectory.appending(path: "ring-\(UUID().uuidString).json").path()
    try Data(content.utf8).write(to: URL(filePath: path))
    defer { try? FileManager.default.removeItem(atPath: path) }
    let error = #expect(throws: KeyRingFileError.self) { try KeyRingFile(path: path).load() }
    #expect(error?.description.contains(path) == true)
    #expect(error?.description.contains(cause) == true)
    #expect(error?.description.contains("remove it") == true)
  }
}
