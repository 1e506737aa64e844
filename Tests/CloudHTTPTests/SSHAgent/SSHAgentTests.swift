import CloudHTTP
import JoinCryptography
import JoinTestKit
import Testing

// The first byte of a message is its number in RFC 9987:
// 5 failure, 11 request for the keys, 12 list of keys, 13 request for a signature, 14 signature.
@Suite struct SSHAgentTests {
  /// An agent that always returns the same response, and records requests.
  private struct ScriptedAgent: SSHAgent {
    let response: [UInt8]
    let requests = AwaitableValue<[[UInt8]]>([])

    func exchange(_ request: [UInt8]) async throws(SSHAgentError) -> [UInt8] {
      requests.change { $0.append(request) }
      return response
    }
  }

  /// Returns a public key of a format such as `ssh-rsa`.
  private static func key(_ format: String) throws -> SSHPublicKey {
    var writer = SSHWriter()
    writer.string(format.utf8)
    writer.string([1, 2, 3])
    return try #require(SSHPublicKey(blob: writer.bytes))
  }

  @Test("The list of keys contains no certificates", arguments: [0, 3])
  func keys(count: Int) async throws {
    let formats = ["ssh-rsa", "ssh-rsa-cert-v01@openssh.com", "ssh-ed25519"].prefix(count)
    var response = SSHWriter()
    response.byte(12)
    response.number(UInt32(count))
    for format in formats {
      response.string(try Self.key(format).blob)
      response.string("a comment".utf8)
    }
    let agent = ScriptedAgent(response: response.bytes)
    #expect(try await agent.keys().map(\.format) == formats.filter { !$0.contains("cert") })
    #expect(agent.requests.current == [[11]])
  }

  @Test("A signature request selects SHA-256 for RSA keys")
  func signature() async throws {
    var signature = SSHWriter()
    signature.string("rsa-sha2-256".utf8)
    signature.string([7, 7])
    var response = SSHWriter()
    response.byte(14)
    response.string(signature.bytes)
    let agent = ScriptedAgent(response: response.bytes)
    let key = try Self.key("ssh-rsa")
    #expect(
      try await agent.signature(of: [9, 8], by: key) == KeySignature(algorithm: .rsaPKCS1(.sha256), bytes: [7, 7]))

    var request = SSHReader(try #require(agent.requests.current.first))
    #expect(request.byte() == 13)
    #expect(request.bytes() == key.blob)
    #expect(request.bytes() == [9, 8])
    let rsaSHA256Flag: UInt32 = 2
    #expect(request.number() == rsaSHA256Flag)
    #expect(request.isAtEnd)
  }

  @Test(
    "Refusals and invalid responses are errors",
    arguments: [
      ([5], SSHAgentError.Code.refused),
      // These responses are incomplete or have an unexpected message number.
      ([], .malformed), ([12], .malformed), ([12, 0, 0, 0, 1], .malformed),
      ([12, 0xFF, 0xFF, 0xFF, 0xFF], .malformed), ([12, 0, 0, 0, 1, 0, 0, 0, 9, 1], .malformed), ([14], .malformed),
      ([14, 0, 0, 0, 1, 1], .malformed), ([99], .malformed),
    ] as [([UInt8], SSHAgentError.Code)])
  func errors(response: [UInt8], code: SSHAgentError.Code) async throws {
    let agent = ScriptedAgent(response: response)
    let key = try Self.key("ssh-rsa")
    let keysError = await #expect(throws: SSHAgentError.self) { try await agent.keys() }
    let signatureError = await #expect(throws: SSHAgentError.self) { try await agent.signature(of: [], by: key) }
    #expect(keysError?.code == code)
    #expect(signatureError?.code == code)
  }
}
