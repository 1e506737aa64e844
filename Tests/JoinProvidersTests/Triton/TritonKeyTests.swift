import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import CloudHTTP
@testable import JoinProviders

@Suite struct TritonKeyTests {
  private static let rsaFingerprint = FakeTriton.keyID
  private static let ed25519Fingerprint = "SHA256:aJPPdUrpUvPi1J0ZaLqR1CioFrO5SMQn0dYQZe9q2Uc"
  private static let p384Fingerprint = "SHA256:vc9n10ST6w/GpAHCyk/PXpa15qJBHQbgC+ap64kQno0"

  /// Finds the key for an entry, and signs a request with it. Returns the origin of the key and the signed request.
  private func sign(
    _ options: String, files: [String: String] = [:], variables: [String: String] = [:], agent: FakeSSHAgent? = nil
  ) async throws -> (origin: String, request: CloudRequest) {
    var lookup = ProviderLookup(files: InMemoryFiles(files))
    lookup.environment = Environment(variables.merging(["HOME": "/h"]) { $1 })
    let query = try lookup.resolve("provider=triton account=ops url=https://cloudapi.example \(options)")
    let (key, origin) = try await TritonKey.chain(query.options, agent: agent)
      .resolve(in: lookup.context(ScriptedTransport()))
    let request = try await TritonSigner(key: key, account: "ops", user: nil)
      .sign(CloudRequest(url: "https://cloudapi.example"), at: lookup.wallClock.now)
    return (origin, request)
  }

  @Test("The entry and the environment have priority over the SSH agent, and the SSH agent over the files in ~/.ssh")
  func priority() async throws {
    let pem = try Fixture.text("triton/key.pem")
    let files = ["/key.pem": pem, "/h/.ssh/id_rsa": pem, "/h/.ssh/id_ed25519": "no key"]
    let agent = try FakeSSHAgent(pem)
    let id = "key_id=\(Self.rsaFingerprint)"
    #expect(
      try await sign("\(id) key_material=@file:/key.pem", files: files, agent: agent).origin
        == "@file:/key.pem in the entry")
    #expect(
      try await sign(id, files: files, variables: ["TRITON_KEY_FILE": "/key.pem"], agent: agent).origin == "/key.pem")
    #expect(agent.signatureCount == 0)
    #expect(try await sign(id, files: files, agent: agent).origin == "the SSH agent")
    #expect(try await sign(id, files: files).origin == "/h/.ssh/id_rsa")
  }

  @Test(
    "A key file in the entry has priority over the environment and the SSH agent", arguments: ["/key.pem", "@env:KEY"])
  func fileInEntry(value: String) async throws {
    let pem = try Fixture.text("triton/key.pem")
    let agent = try FakeSSHAgent(pem)
    let (origin, _) = try await sign(
      "key_id=\(Self.rsaFingerprint) key_file=\(value)", files: ["/key.pem": pem],
      variables: ["TRITON_KEY_FILE": "/other.pem", "TRITON_KEY_MATERIAL": "invalid", "KEY": "/key.pem"], agent: agent)
    #expect(origin == "/key.pem")
    #expect(agent.signatureCount == 0)
  }

  @Test(
    "The key in the SSH agent can be selected by its SHA-256 or MD5 fingerprint",
    arguments: [ed25519Fingerprint, "\(ed25519Fingerprint)=", "6f:39:c0:d1:a7:5a:95:2f:87:0b:7b:28:7c:43:b9:36"])
  func agent(id: String) async throws {
    let agent = try FakeSSHAgent(try Fixture.text("triton/ed25519.pem"))
    let (_, request) = try await sign("key_id=\"\(id)\"", agent: agent)
    // The service accepts only the MD5 fingerprint in a signature.
    #expect(
      request.header("Authorization")?.hasPrefix(
        "Signature keyId=\"/ops/keys/6f:39:c0:d1:a7:5a:95:2f:87:0b:7b:28:7c:43:b9:36\",algorithm=\"ed25519-sha512\","
          + "headers=\"date\",signature=\"") == true)
    // The clock of `ProviderLookup` starts at this time.
    #expect(request.header("Date") == "Mon, 23 Nov 2026 10:00:00 GMT")
    #expect(agent.signatureCount == 1)
  }

  @Test("A P-384 key signs with SHA-512, because CloudAPI does not support SHA-384")
  func p384() async throws {
    let pem = try Fixture.text("triton/p384.pem")
    let (_, request) = try await sign("key_id=\(Self.p384Fingerprint) key_file=/key.pem", files: ["/key.pem": pem])
    let authorization = try #require(request.header("Authorization"))
    let match = try #require(authorization.firstMatch(of: /algorithm="ecdsa-sha512",.*signature="(.*)"/))
    let signature = try #require(Base64.decode(String(match.1)))
    let message = Array("date: \(request.header("Date") ?? "")".utf8)
    #expect(SignatureVerifier.accepts(signature, of: message, digest: .sha512, privateKeyPEM: pem))
  }

  @Test("If CloudAPI refuses the SHA-384 signature of an SSH agent, the remedy names the curve")
  func p384InAgent() throws {
    let body = #"{"code":"InvalidHeader","message":"Authorization header invalid: ecdsa-sha384 is not supported"}"#
    let example = ErrorExample(400, body, .denied, "P-384 key: set key_file=")
    try example.check(Triton.classify(example.response, signer: "account ops"))
  }

  @Test("If the key is not found, the error gives the reason for each source")
  func missingKey() async throws {
    let files = [
      "/h/.ssh/id_ed25519": try Fixture.text("triton/encrypted.pem"),
      "/h/.ssh/id_rsa": try Fixture.text("triton/ed25519.pem"),
    ]
    let pem = try Fixture.text("triton/ed25519.pem")
    let agents: [(agent: FakeSSHAgent?, reason: String)] = [
      (try FakeSSHAgent(pem), "it does not hold the key with the fingerprint key_id"),
      (try FakeSSHAgent(pem, isLocked: true), "it may be locked"), (nil, "SSH_AUTH_SOCK is not set"),
    ]
    for (agent, agentReason) in agents {
      let error = try #require(
        await #expect(throws: DiscoveryError.self) {
          try await sign("key_id=\(Self.rsaFingerprint)", files: files, agent: agent)
        })
      #expect(error.code == .noCredentials)
      for reason in [
        agentReason, "~/.ssh/id_ed25519: the private key is encrypted", "~/.ssh/id_ecdsa: it does not exist",
        "~/.ssh/id_rsa: the key has the fingerprint \(Self.ed25519Fingerprint), which differs from key_id",
      ] {
        #expect(error.message.contains(reason), "\(error)")
      }
      #expect(error.remedy.contains("ssh-add"))
    }
  }

  @Test(
    "A key file must be readable and contain the key with the fingerprint key_id",
    arguments: [("ed25519", ed25519Fingerprint), ("encrypted", "is encrypted"), ("missing", "does not exist")])
  func invalidFile(name: String, reason: String) async throws {
    let files = try ["ed25519", "encrypted"].map { ("/\($0).pem", try Fixture.text("triton/\($0).pem")) }
    let error = await #expect(throws: DiscoveryError.self) {
      try await sign(
        "key_id=\(Self.rsaFingerprint) key_file=/\(name).pem", files: Dictionary(uniqueKeysWithValues: files))
    }
    #expect(error?.code == .configuration)
    #expect(error?.message.contains(reason) == true, "\(error?.message ?? "")")
  }

  @Test(
    "A string that is neither an MD5 nor a SHA-256 fingerprint is invalid",
    arguments: [
      "", "SHA256:", "SHA256:AAAA", "MD5:aa", "aa:bb", "my-key", "SHA1:aJPPdUrpUvPi1J0ZaLqR1CioFrO5SMQn0dYQZe9q2Uc",
    ])
  func invalidFingerprints(text: String) {
    #expect(TritonKeyID(text) == nil)
  }

  @Test("An MD5 fingerprint may have the prefix MD5:, no colons, or uppercase digits")
  func fingerprints() {
    #expect(TritonKeyID(Self.rsaFingerprint) == .md5(Self.rsaFingerprint))
    #expect(TritonKeyID("MD5:\(Self.rsaFingerprint)") == .md5(Self.rsaFingerprint))
    #expect(TritonKeyID(Self.rsaFingerprint.replacing(":", with: "").uppercased()) == .md5(Self.rsaFingerprint))
  }
}

/// An SSH agent with one key. If it is locked, it refuses to list the key.
private final class FakeSSHAgent: SSHAgent {
  private let key: PrivateKey
  private let isLocked: Bool
  private let signatures = AwaitableValue(0)

  init(_ pem: String, isLocked: Bool = false) throws {
    key = try PrivateKey(pem: Secret(pem))
    self.isLocked = isLocked
  }

  var signatureCount: Int { signatures.current }

  func exchange(_ request: [UInt8]) async throws(SSHAgentError) -> [UInt8] {
    do {
      var reader = SSHReader(request)
      let type = reader.byte()
      let publicKey = try key.publicKey
      var response = SSHWriter()
      if type == MessageType.requestIdentities, !isLocked {
        response.byte(MessageType.identitiesAnswer)
        response.number(1)  // The number of keys.
        response.string(publicKey.blob)
        response.string("a comment".utf8)
      } else if type == MessageType.signRequest, reader.bytes() == publicKey.blob, let message = reader.bytes() {
        signatures.change { $0 += 1 }
        var signature = SSHWriter()
        signature.string(publicKey.format.utf8)
        signature.string(try key.signature(of: message, by: key.defaultAlgorithm))
        response.byte(MessageType.signResponse)
        response.string(signature.bytes)
      } else {
        response.byte(MessageType.failure)
      }
      return response.bytes
    } catch {
      throw SSHAgentError(code: .refused, message: error.message)
    }
  }
}
