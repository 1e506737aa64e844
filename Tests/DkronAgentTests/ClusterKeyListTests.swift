import AgentAPI
import GossipCore
import GossipMembership
import JoinPrimitives
import StatusServer
import Testing

@testable import DkronAgent

@Suite("Checks before a change of the gossip keys")
struct ClusterKeyListTests {
  private static func key(_ byte: UInt8) throws -> GossipKey {
    try GossipKey(bytes: [UInt8](repeating: byte, count: 16))
  }

  /// Creates a list from the keys of each member, for example 1 and 2. Nil is a member that does not answer.
  private static func list(_ keys: [String: [UInt8]?]) throws -> ClusterKeyList {
    let answers = try keys.compactMapValues { $0 }.mapValues { bytes in
      KeyRingResponse(succeeded: true, keys: try bytes.map { try key($0).base64.reveal() })
    }
    return ClusterKeyList(members: keys.keys.sorted(), answers: answers)
  }

  static let risks: [([String: [UInt8]?], KeyRequest.Action, String?)] = [
    (["a": [1, 2], "b": [1, 2]], .use, nil),
    (["a": [1, 2], "b": [1]], .use, "the key is not installed on b; run 'dkron keys install' first"),
    (["a": [1, 2], "b": nil], .use, "no answer from b; try again, or use --force to ignore this"),
    (["a": [1, 2], "b": [1, 2]], .remove, nil),
    (
      ["a": [1, 2], "b": [2, 1]], .remove, "the key still encrypts on b; run 'dkron keys use' with the new key first"
    ),
    (["a": [1], "b": nil], .install, nil),
  ]

  @Test("A change that could cut off members is refused with the next step", arguments: risks)
  func risk(_ keys: [String: [UInt8]?], _ action: KeyRequest.Action, expected: String?) throws {
    #expect(try Self.list(keys).risk(of: action, Self.key(2)) == expected)
  }

  @Test("A key can be given in base64 or by its ID, and the ID does not reveal it")
  func identifiers() throws {
    let (list, key) = (try Self.list(["a": [1, 2]]), try Self.key(2))
    #expect(try list.key(Secret(key.id)) == key)
    #expect(try list.key(key.base64) == key)
    #expect(try list.key(Self.key(3).base64) == Self.key(3))
    #expect(key.id.count == 8 && !key.base64.reveal().contains(key.id))
    for unknown in ["0123abcd", "", "secret text"] {
      #expect(throws: RequestRejection.self) { try list.key(Secret(unknown)) }
    }
  }

  @Test("After each step of a key change, the answer names the next one")
  func nextStep() throws {
    let (list, new) = (try Self.list(["a": [1, 2]]), try Self.key(2))
    #expect(list.nextStep(after: .install, new) == "to encrypt with the new key, run 'dkron keys use \(new.id)'")
    let old = try Self.key(1).id
    #expect(list.nextStep(after: .use, new) == "to remove the old key, run 'dkron keys remove \(old)'")
    #expect(list.nextStep(after: .remove, new) == nil)
  }
}
