import CloudHTTP
import FoundationEssentials
import JoinCryptography
import JoinDiscovery
import JoinPrimitives

/// Signs the requests of an account, or of one of its sub-users.
struct TritonSigner: Sendable {
  let key: TritonKey
  let account: String
  let user: String?

  /// The name of the account or user in messages.
  var name: String { user.map { "user \($0) of account \(account)" } ?? "account \(account)" }

  /// Returns the request with its date and a signature, which the service accepts for five minutes.
  func sign(_ request: CloudRequest, at date: Date) async throws(DiscoveryError) -> CloudRequest {
    let builder = HTTPSignatureBuilder(date: HTTPDate.format(date))
    do {
      let owner = user.map { "/\(account)/users/\($0)" } ?? "/\(account)"
      // In signatures, the service accepts only MD5 fingerprints.
      let keyID = "\(owner)/keys/\(try key.publicKey.md5Fingerprint)"
      let signature = try await key.signature(of: builder.message)
      guard let authorization = builder.authorization(keyID: keyID, signature) else {
        throw KeyError(
          .unsupported, "HTTP signatures do not support the key's algorithm", remedy: "use another key")
      }
      var request = request
      request.headers += [("Date", builder.date), ("Authorization", authorization)]
      request.secrets.append(Secret(Base64.encode(signature.bytes)))
      return request
    } catch let error as SSHAgentError {
      throw DiscoveryError(error)
    } catch {
      let error = error as? KeyError
      throw Triton.error(
        .noCredentials, "cannot sign the request\(error.map { ": \($0.message)" } ?? "")",
        remedy: error?.remedy ?? "use another key")
    }
  }
}

extension DiscoveryError {
  /// Creates the error for a failed request to an SSH agent. If it was cancelled, the error is the same as for a
  /// cancelled HTTP request.
  init(_ error: SSHAgentError) {
    let remedy =
      switch error.code {
      case .refused: "unlock the agent, or load the key again with ssh-add"
      case .unreachable: "check that it still runs, and does not wait for a confirmation"
      case .malformed, .cancelled: ""
      }
    self =
      error.code == .cancelled
      ? DiscoveryError(HTTPTransportError(.cancelled, error.message), in: Triton.declaration.name)
      : Triton.error(.noCredentials, error.message.escapingControls, remedy: remedy)
  }
}
