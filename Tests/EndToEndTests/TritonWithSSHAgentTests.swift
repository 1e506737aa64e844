import CloudHTTP
import FoundationEssentials
import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import ProgramTestKit

@Suite(
  "Triton lookups with keys from a real ssh-agent",
  .realTime, .needs("openssl", "ssh-agent"))
struct TritonWithSSHAgentTests {
  private func lookUp(_ url: String, key: String, _ agent: SSHAgentProcess) async throws -> EntryReport {
    let environment = Environment(["SSH_AUTH_SOCK": agent.socket])
    return try await CurlTransport.with(environment: environment) { transport in
      try await transport.lookUp(
        "provider=triton account=ops url=\(url) tag_key=role tag_value=server key_id=\"\(key)\"",
        environment: environment, log: LogCapture()
      ).report
    }
  }

  @Test("openssl accepts the request signature of every type of key")
  func keyTypes() async throws {
    let machines = #"[{"state":"running","primaryIp":"10.0.0.1","tags":{"role":"server"}}]"#
    try await withFakeHTTPServer(answering: { _ in .text(200, machines) }) { server in
      try await withSSHAgent { agent in
        for (name, options, algorithm, digest) in [
          ("rsa", ["-t", "rsa", "-b", "2048"], "rsa-sha256", ["-sha256"]),
          ("p256", ["-t", "ecdsa", "-b", "256"], "ecdsa-sha256", ["-sha256"]),
          ("p384", ["-t", "ecdsa", "-b", "384"], "ecdsa-sha384", ["-sha384"]),
          ("p521", ["-t", "ecdsa", "-b", "521"], "ecdsa-sha512", ["-sha512"]),
          ("ed25519", ["-t", "ed25519"], "ed25519-sha512", []),
        ] {
          let key = try await agent.makeKey(name, options)
          let report = try await lookUp(server.url(), key: key.fingerprint, agent)
          #expect(report.error == nil, "\(name)")
          #expect(report.found == 1)
          #expect(report.origin == "account ops, key from the SSH agent")

          let request = try #require(server.requests.last)
          // Signature keyId="…",algorithm="…",headers="…",signature="…"
          let authorization = try #require(request.header("Authorization"))
          let field = { (name: String) in
            authorization.split(separator: "\(name)=\"").last.map { String($0.prefix { $0 != "\"" }) } ?? ""
          }
          #expect(field("algorithm") == algorithm)
          #expect(field("headers") == "date")
          let (message, signature) = ("\(agent.folder)/message", "\(agent.folder)/signature")
          try Data("date: \(request.header("Date") ?? "")".utf8).write(to: URL(filePath: message))
          try #require(Data(base64Encoded: field("signature"))).write(to: URL(filePath: signature))
          // openssl fails if the signature is not correct.
          try await runTool(
            "openssl",
            digest.isEmpty
              ? [
                "pkeyutl", "-verify", "-pubin", "-inkey", key.publicKey, "-rawin", "-in", message, "-sigfile",
                signature,
              ]
              : ["dgst"] + digest + ["-verify", key.publicKey, "-signature", signature, message])
        }
      }
    }
  }

  @Test("The error for a key that the agent does not hold says so")
  func missingKey() async throws {
    try await withSSHAgent { agent in
      let report = try await lookUp(
        "http://127.0.0.1:9", key: "SHA256:ExiA/kCzfLSDlsIfB5h+g7Q3ym9F34KwQdv3jZWdxNI", agent)
      #expect(report.error?.code == .noCredentials)
      #expect(report.error?.message.contains("it does not hold the key with the fingerprint key_id") == true)
    }
  }
}

/// A real ssh-agent with its socket and key files in a temporary folder.
private struct SSHAgentProcess: Sendable {
  let folder: String
  var socket: String { "\(folder)/agent.sock" }

  /// Creates a key that only the agent holds. Returns its fingerprint and the path of the public key in PEM format.
  func makeKey(_ name: String, _ options: [String]) async throws -> (fingerprint: String, publicKey: String) {
    let file = "\(folder)/\(name)"
    try await runTool("ssh-keygen", ["-q", "-N", "", "-f", file] + options)
    try await runTool("ssh-add", ["-q", file], environment: ["SSH_AUTH_SOCK": socket])
    try FileManager.default.removeItem(atPath: file)
    let line = try await runTool("ssh-keygen", ["-l", "-f", "\(file).pub"])
    let pem =
      options.contains("ed25519")
      ? try ed25519PEM("\(file).pub") : try await runTool("ssh-keygen", ["-e", "-m", "PKCS8", "-f", "\(file).pub"])
    try Data(pem.utf8).write(to: URL(filePath: "\(file).pem"))
    return (String(line.split(separator: " ")[1]), "\(file).pem")
  }

  /// Converts an Ed25519 key to PEM, which ssh-keygen cannot do. As in RFC 8410, the 32 bytes of the key follow a fixed
  /// header. They are the last bytes of the OpenSSH format.
  private func ed25519PEM(_ path: String) throws -> String {
    let line = String(decoding: try Data(contentsOf: URL(filePath: path)), as: UTF8.self)
    let key = try #require(Data(base64Encoded: String(line.split(separator: " ")[1]))).suffix(32)
    let header: [UInt8] = [0x30, 0x2A, 0x30, 0x05, 0x06, 0x03, 0x2B, 0x65, 0x70, 0x03, 0x21, 0x00]
    return "-----BEGIN PUBLIC KEY-----\n\((Data(header) + key).base64EncodedString())\n-----END PUBLIC KEY-----\n"
  }
}

/// Runs an ssh-agent for as long as `body` runs.
private func withSSHAgent<Result: Sendable>(_ body: (SSHAgentProcess) async throws -> Result) async throws -> Result {
  try await withTemporaryFolder { folder in
    let agent = SSHAgentProcess(folder: folder)
    return try await withProcess("ssh-agent", ["-D", "-a", agent.socket]) { process in
      try await process.waitForLine(containing: "SSH_AUTH_SOCK")
      return try await body(agent)
    }
  }
}
