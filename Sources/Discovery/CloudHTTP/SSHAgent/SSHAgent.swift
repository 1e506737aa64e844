package import JoinCryptography

/// The message numbers of the SSH agent protocol (RFC 9987).
enum MessageType {
  static let failure: UInt8 = 5
  static let requestIdentities: UInt8 = 11
  static let identitiesAnswer: UInt8 = 12
  static let signRequest: UInt8 = 13
  static let signResponse: UInt8 = 14
}

/// The flag of a signature request that selects SHA-256 for RSA keys, `SSH_AGENT_RSA_SHA2_256`.
private let rsaSHA256Flag: UInt32 = 2

/// A program that holds private keys and signs with them, such as `ssh-agent`.
package protocol SSHAgent: Sendable {
  /// Sends a request and returns the response. Neither includes the length field that precedes a message.
  func exchange(_ request: [UInt8]) async throws(SSHAgentError) -> [UInt8]
}

extension SSHAgent {
  /// Returns the public keys of the agent, except for certificates.
  package func keys() async throws(SSHAgentError) -> [SSHPublicKey] {
    var reader = try await send(
      [MessageType.requestIdentities], expecting: MessageType.identitiesAnswer,
      refusal: "refuses to list its keys: it may be locked")
    guard let count = reader.number() else { throw .malformed }
    var keys: [SSHPublicKey] = []
    for _ in 0..<count {
      // A comment follows each key.
      guard let blob = reader.bytes(), reader.bytes() != nil else { throw .malformed }
      if let key = SSHPublicKey(blob: blob), !key.format.contains("-cert-v01@") { keys.append(key) }
    }
    return keys
  }

  /// Returns the signature of a message by a key of the agent. RSA keys use SHA-256.
  package func signature(
    of message: [UInt8], by key: SSHPublicKey
  ) async throws(SSHAgentError) -> KeySignature {
    var request = SSHWriter()
    request.byte(MessageType.signRequest)
    request.string(key.blob)
    request.string(message)
    request.number(rsaSHA256Flag)
    var reader = try await send(
      request.bytes, expecting: MessageType.signResponse,
      refusal: "refuses to sign: it is locked, the user did not confirm the request, or the key was removed")
    guard let signature = reader.bytes() else { throw .malformed }
    do {
      return try KeySignature(wire: signature)
    } catch {
      throw SSHAgentError(code: .malformed, message: error.message)
    }
  }

  /// Sends a request and returns a reader for the response, positioned after the message number. If the agent refuses
  /// the request, the error message is "the SSH agent", followed by `refusal`.
  private func send(
    _ request: [UInt8], expecting type: UInt8, refusal: String
  ) async throws(SSHAgentError) -> SSHReader {
    var reader = SSHReader(try await exchange(request))
    switch reader.byte() {
    case type: return reader
    case MessageType.failure: throw SSHAgentError(code: .refused, message: "the SSH agent \(refusal)")
    default: throw .malformed
    }
  }
}

/// An error of an SSH agent, or of the connection to it.
package struct SSHAgentError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The kind of error.
  package enum Code: Sendable, Hashable {
    /// The agent does not answer.
    case unreachable
    /// The agent is locked, the user did not confirm the request, or the key was removed.
    case refused
    /// The response is invalid.
    case malformed
    /// The task was cancelled.
    case cancelled
  }

  static let malformed = SSHAgentError(code: .malformed, message: "the SSH agent sent an invalid response")

  /// The kind of error.
  package let code: Code
  /// The failure and its cause.
  package let message: String

  /// The message.
  package var description: String { message }
}
