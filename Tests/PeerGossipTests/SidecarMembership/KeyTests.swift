import JoinMembership
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import GossipCore
@testable import PeerGossip

@Suite("The keys and the encryption of a sidecar", .timeLimit(.minutes(60)))
struct KeyTests {
  private static let keys = ["MDEyMzQ1Njc4OWFiY2RlZg==", "YWJjZGVmMDEyMzQ1Njc4OQ=="]

  @Test(
    "While encryption is turned on, a program joins the seeds of its own and the neighboring steps",
    arguments: FakeNode.Encryption.allCases, FakeNode.Encryption.allCases)
  func steps(ofProgram own: FakeNode.Encryption, ofSeed other: FakeNode.Encryption) async throws {
    var (program, seed) = (FakeNode(.init("me", at: 1)).withSerf(), FakeNode(.init("seed", at: 2)).withSerf())
    (program.encryption, seed.encryption) = (own, other)
    let network = FakeNetwork([1: program, 2: seed], key: own == .noKey ? nil : try GossipKey(Secret(Self.keys[0])))
    let steps = try [own, other].map { try #require(FakeNode.Encryption.allCases.firstIndex(of: $0)) }
    let isJoined = abs(steps[0] - steps[1]) <= 1
    let results = await network.join(2)
    #expect((results == [.joined(name: "seed")]) == isJoined)
    #expect(results.reasons.contains("encrypt_verify_outgoing") == (steps == [1, 3]))
    #expect(network[1]?.received.isEmpty != isJoined && network[2]?.received.isEmpty != isJoined)
    // The seed gets everything as the program would send it.
    #expect(network[2]?.plainRequests == (steps[0] <= 1 ? network[2]?.requests : 0))
    // A program with a key gets only the question whether it accepts what the seed has sent.
    if own != .noKey, steps[1] > 1 { #expect(network[1]?.plainRequests == 0) }
  }

  private struct Impostor: RequestTransport {
    func send(_ request: StreamRequest) -> StreamRequest.Answer { (.ack(Ack(sequence: 1)), false) }
    func send(_ request: PacketRequest) -> Bool { false }
  }

  @Test("A port that answers without encryption is the program only if it can read an encrypted ping")
  func impostor() async throws {
    let ring = KeyRing(primary: try GossipKey(Secret(Self.keys[0])))
    let client = MemberlistClient(
      label: .none, keys: ProgramKeys(ring: ring, origin: .setting("")), acceptsPlain: true, transport: Impostor())
    await #expect(throws: StreamRequest.Failure.notEncrypted) { try await client.identify(.host(1), among: ["me"]) }
  }

  @Test(
    "The remedy for a wrong key says where the key is from",
    arguments: [
      (.setting("DKRON_ENCRYPT"), nil, .otherKey, "set encrypt to its current key", "key is from DKRON_ENCRYPT)"),
      (
        .setting("--encrypt"), "/serf/ring", .otherKey, "correct sidecar-keyring-file",
        "since /serf/ring does not exist)"
      ),
      (.keyRingFile("/serf/ring"), nil, .otherKey, "set sidecar-keyring-file", "key is from /serf/ring)"),
      (.keyRingFile("/serf/ring"), nil, .notEncrypted, "remove sidecar-keyring-file", "key is from /serf/ring)"),
      (.dkronFile("dkron.yml"), nil, .notEncrypted, "correct sidecar-dkron-config", "key is from dkron.yml)"),
      (.setting("default"), "/serf/ring", .encrypted, "correct sidecar-keyring-file", "(/serf/ring does not exist)"),
      (.dkronFile("dkron.yml"), nil, .encrypted, "from a flag or variable", "(dkron.yml has no key)"),
    ] as [(KeyOrigin, String?, StreamRequest.Failure, String, String)])
  func origin(origin: KeyOrigin, missing: String?, failure: StreamRequest.Failure, step: String, place: String) throws {
    let ring = failure == .encrypted ? nil : KeyRing(primary: try GossipKey(Secret(Self.keys[0])))
    let keys = ProgramKeys(ring: ring, origin: origin, missingFile: missing)
    let remedy = failure.error(of: .dkron, at: .host(1), keys: keys).remedy
    #expect(remedy.contains(step) && remedy.contains(place), "\(remedy)")
    #expect(failure.fault(at: GossipPort(1, own: nil), keys: keys, beside: nil).explanation.remedy.contains(place))
  }

  @Test("The remedy for a missing key offers Dkron's file")
  func missingKeyRemedy() {
    let keys = ProgramKeys(ring: nil, origin: .setting("default"))
    let remedy = StreamRequest.Failure.encrypted.error(of: .dkron, at: .host(1), keys: keys).remedy
    #expect(remedy.contains("or sidecar-dkron-config to Dkron's file"))
  }

  @Test(
    "The remedy for a silent port names gossip over TLS only if the program may be an Alertmanager",
    arguments: [(Product.dkron, false), (.serf, true), (.memberlist, true)])
  func silentPort(product: Product, forProgram: Bool) {
    let keys = ProgramKeys(ring: nil, origin: .setting(""))
    let remedy = StreamRequest.Failure.silent.error(of: product, at: .host(1), keys: keys).remedy
    #expect(remedy.contains("gossip over TLS") == forProgram)
  }

  @Test(
    "The keyring file replaces the key while it exists",
    arguments: [
      (#"["\#(keys[1])", "\#(keys[0])"]"#, true, "\(keys[1]) \(keys[0])"),
      ("\u{FEFF}[\r\n\"\(keys[1])\"]", false, keys[1]),
      (nil, true, keys[0]), (nil, false, ""),
      (keys[1], true, "it is not a JSON array of keys; set sidecar-keyring-file to the program's keyring file"),
    ] as [(String?, Bool, String)])
  func keyRing(content: String?, hasKey: Bool, expected: String) async throws {
    try await withTemporaryFolder { folder in
      if let content { try PrivateFile.write(Array(content.utf8), to: "\(folder)/keyring") }
      let configuration = SidecarConfiguration(
        address: ProgramAddress(nil), keys: hasKey ? try KeyRing(parsing: Secret(Self.keys[0])) : nil,
        keyOrigin: .setting(""), keyRingFile: "\(folder)/keyring", label: .none)
      do {
        let keys = try await configuration.readKeys().ring?.keys ?? []
        #expect(keys.map { $0.base64.reveal() }.joined(separator: " ") == expected)
      } catch {
        #expect(content != nil && "\(error)".hasSuffix(expected))
      }
    }
  }
}
