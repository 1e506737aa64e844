import Foundation
import JoinDiscovery
import JoinMembership
import JoinPrimitives
import JoinTestKit
import Logging
import Testing

@testable import PeerGossip
@testable import ProgramTestKit

@Suite("Encrypted gossip with Serf agents", .realTime, .ownAddresses, .needsSerf)
struct GossipEncryptionTests {
  private static func key(_ byte: UInt8, count: Int = 32) -> [UInt8] { [UInt8](repeating: byte, count: count) }

  private static func keyOption(_ key: [UInt8]) -> [String] { ["-encrypt=\(base64(key))"] }

  private static func base64(_ key: [UInt8]) -> String { Data(key).base64EncodedString() }

  @Test("A node joins an encrypted cluster, with keys of every length", arguments: [16, 24, 32])
  func keySizes(count: Int) async throws {
    let key = Self.key(7, count: count)
    let serf = try SerfAgent("serf", options: Self.keyOption(key))
    let node = try GossipTestNode("node", tags: ["a": "b"], key: key)
    try await serf.run { _ in
      try await node.run {
        try await node.join(serf)
        try await node.driver.setTags(["a": "c"])
        try await serf.waitFor("node", "alive", tags: ["a": "c"])
        #expect(node.logs.text.contains("encryption=AES-\(count * 8)-GCM"))
        #expect(!node.logs.text.contains(Self.base64(key)))
      }
    }
  }

  struct Mismatch: Sendable, CustomTestStringConvertible {
    let agentKey: UInt8?
    let nodeKey: UInt8?
    let cause: String
    let remedy: String
    var testDescription: String { cause }
  }

  @Test(
    "Serf: if the keys do not match, the join fails with the cause, and one warning has the remedy",
    arguments: [
      Mismatch(
        agentKey: 1, nodeKey: 2, cause: "unknown encryption key",
        remedy: "set encrypt to the cluster's current key"),
      Mismatch(
        agentKey: nil, nodeKey: 2, cause: "not encrypted, but this node has a key",
        remedy: "set encrypt to the same key"),
      Mismatch(
        agentKey: 1, nodeKey: nil, cause: "encrypted, but this node has no key", remedy: "set encrypt to the same key"),
    ])
  func mismatch(example: Mismatch) async throws {
    let serf = try SerfAgent("serf", options: example.agentKey.map { Self.keyOption(Self.key($0)) } ?? [])
    let node = try GossipTestNode("node", key: example.nodeKey.map { Self.key($0) })
    try await serf.run { _ in
      try await node.run {
        for _ in 0..<2 {
          guard case .otherCluster(let reason)? = await node.join(serf.seed)[serf.gossipPort] else {
            Issue.record("the keys do not match, but the node has joined")
            return
          }
          #expect(reason.contains(example.cause))
        }
        let warnings = node.logs.texts(.warning).filter { $0.contains(example.cause) }
        #expect(warnings.count == 1)
        #expect(warnings.first?.contains(example.remedy) == true)
        let members = try await serf.members()
        #expect(members["node"] == nil)
      }
    }
  }

  @Test("Serf: Serf's commands change the key of a running node, which keeps it after a restart")
  func rotation() async throws {
    let (old, new) = (Self.key(1), Self.key(2, count: 16))
    let folder = FileManager.default.temporaryDirectory.appending(path: "keys-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let file = KeyRingFile(folder: folder.path())
    let serf = try SerfAgent("serf", options: Self.keyOption(old))
    let node = try GossipTestNode("node", key: old, keyRingFile: file)
    try await serf.run { _ in
      try await node.run {
        try await node.join(serf)
        for argument in ["-install=\(Self.base64(new))", "-use=\(Self.base64(new))", "-remove=\(Self.base64(old))"] {
          let result = try await serf.command("keys", argument)
          #expect(result.status == .code(0), "\(argument): \(result.output) \(result.errors)")
        }
        let list = try await serf.command("keys", "-list")
        #expect(list.output.contains("\(Self.base64(new))  [2/2]"))
        #expect(!list.output.contains(Self.base64(old)))
        try await node.driver.setTags(["after": "change"])
        try await serf.waitFor("node", "alive", tags: ["after": "change"])
        #expect(try file.load()?.keys == [try GossipKey(bytes: new)])
        #expect(!node.logs.text.contains(Self.base64(new)))
      }
      // The configuration still has the old key, but the stored one is used.
      let second = try GossipTestNode("node", port: node.seed.port, tags: ["run": "2"], key: old, keyRingFile: file)
      try await second.run {
        try await second.join(serf)
        #expect(second.logs.texts(.warning).contains { $0.contains("removed gossip key ignored") })
      }
    }
  }

  @Test("A node that was off while the key changed joins as soon as encrypt has the new key")
  func changedWhileOff() async throws {
    let keys = (1...3).map { Self.key($0) }
    let folder = FileManager.default.temporaryDirectory.appending(path: "keys-\(UUID().uuidString)")
    defer { try? FileManager.default.removeItem(at: folder) }
    let file = KeyRingFile(folder: folder.path())
    try file.store(KeyRing(primary: GossipKey(bytes: keys[0])))
    let serf = try SerfAgent("serf", options: Self.keyOption(keys[1]))
    try await serf.run { _ in
      // The configured keys: the old one, one that the cluster does not use, and the new one.
      for (name, configured, isAccepted) in [("a", keys[0], false), ("b", keys[2], false), ("c", keys[1], true)] {
        let node = try GossipTestNode(name, key: configured, keyRingFile: file)
        try await node.run {
          let outcome = await node.join(serf.seed)[serf.gossipPort]
          #expect((outcome == .joined(name: "serf")) == isAccepted, "\(name): \(node.logs.text)")
          if isAccepted { try await eventually("the old key is dropped") { (try? file.load()) == nil } }
        }
        #expect(try file.load()?.keys == (isAccepted ? nil : [GossipKey(bytes: keys[0])]))
      }
    }
  }
}
