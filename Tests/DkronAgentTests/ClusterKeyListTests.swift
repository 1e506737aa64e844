import GossipCore
import JoinMembership
import JoinPrimitives
import Testing

@testable import DkronAgent
@testable import PeerGossip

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

  /// Replaces the IDs of the keys 1, 2 and 3 with these numbers.
  private static func numbered(_ text: String?) throws -> String? {
    try (1...3).reduce(text) { text, byte in try text?.replacing(key(UInt8(byte)).id, with: "\(byte)") }
  }

  static let risks: [([String: [UInt8]?], KeyRequest.Action, String?)] = [
    (["a": [1, 2], "b": [1, 2]], .use, nil),
    (["a": [1, 2], "b": [1]], .use, "the key is not installed on b; run 'dkron keys install 2' first"),
    (["a": [1]], .use, "the key is not installed on a; run 'dkron keys install KEY' first"),
    (["a": [1, 2], "b": nil], .use, "no answer from b; try again, or use --force to ignore this"),
    (["a": [1, 2], "b": [1, 2]], .remove, nil),
    (
      ["a": [1, 2], "b": [2, 1]], .remove,
      "the key still encrypts on b; if it is the old key, run 'dkron keys use 1' first"
    ),
    (["a": [2]], .remove, "the key still encrypts on a; if it is the old key, run 'dkron keys install NEW-KEY' first"),
    (["a": [1], "b": nil], .install, nil),
  ]

  @Test("A change that could cut off members is refused with the next step", arguments: risks)
  func risk(_ keys: [String: [UInt8]?], _ action: KeyRequest.Action, expected: String?) throws {
    #expect(try Self.numbered(Self.list(keys).risk(of: action, Self.key(2))) == expected)
  }

  @Test("A key can be given in base64 or by its ID, and the ID does not reveal it")
  func identifiers() throws {
    let (list, key) = (try Self.list(["a": [1, 2]]), try Self.key(2))
    #expect(try list.key(Secret(key.id)) == key)
    #expect(try list.key(key.base64) == key)
    #expect(try list.key(Self.key(3).base64) == Self.key(3))
    #expect(key.id.count == 8 && !key.base64.reveal().contains(key.id))
    for unknown in ["0123abcd", "", "secret text", "\(key.base64.reveal()),\(try Self.key(1).base64.reveal())"] {
      #expect(throws: RequestRejection.self) { try list.key(Secret(unknown)) }
    }
  }

  @Test(
    "Before a key encrypts, each member that misses it is named",
    arguments: [(Member.Status.failed, true), (.left, true), (.leaving, true), (.alive, false)])
  func absentMembers(status: Member.Status, isNamed: Bool) {
    var member = Member(name: "rebooted", address: .loopbackV4, port: 1)
    member.status = status
    #expect(ClusterKeyList.warnings(about: [member], before: .use).contains { $0.contains("rebooted") } == isNamed)
    #expect(ClusterKeyList.warnings(about: [member], before: .install).isEmpty)
  }

  /// The keys before a request, the request with its key, and the next step. `encrypt` has the key 1.
  static let steps: [([UInt8], KeyRequest.Action, UInt8?, String?)] = [
    ([1], .list, nil, nil),
    ([1], .install, 2, "to encrypt with the new key, run 'dkron keys use 2'"),
    (
      [1, 2], .list, nil,
      "if 2 is the new key, run 'dkron keys use 2'; if it is an old one, run 'dkron keys remove 2'"
    ),
    ([1, 2], .use, 2, "to remove the old key, run 'dkron keys remove 1'"),
    ([2, 1], .use, 2, "to remove the old key, run 'dkron keys remove 1'"),
    (
      [2, 1], .install, 2, "if 1 is the new key, run 'dkron keys use 1'; if it is an old one, run 'dkron keys remove 1'"
    ),
    ([2, 1], .remove, 1, "to finish, set encrypt to the new key on all nodes; running agents need no restart"),
    (
      [2, 1, 3], .remove, 1,
      "if 3 is the new key, run 'dkron keys use 3'; if it is an old one, run 'dkron keys remove 3'"
    ),
    ([1], .install, 1, nil),
    ([1, 2], .remove, 2, nil),
  ]

  @Test("After each step of a key change, the answer names the next one", arguments: steps)
  func nextStep(_ keys: [UInt8], _ action: KeyRequest.Action, _ key: UInt8?, expected: String?) throws {
    let list = try Self.list(["a": keys, "b": keys])
    let step = try list.nextStep(after: action, key.map(Self.key), configured: KeyRing(primary: Self.key(1)))
    #expect(try Self.numbered(step) == expected)
  }
}
