import CloudHTTP
import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// The fingerprint of an SSH key.
enum TritonKeyID: Sendable, Equatable {
  /// An MD5 fingerprint: pairs of hexadecimal digits, separated by colons.
  case md5(String)
  /// A SHA-256 fingerprint: `SHA256:` and the hash in base64 without padding.
  case sha256(String)

  /// Parses `SHA256:…`, `MD5:aa:bb:…`, `aa:bb:…` or 32 hexadecimal digits; nil for any other string.
  init?(_ text: String) {
    if text.hasPrefix("SHA256:") {
      let hash = text.trimmingPrefix("SHA256:").prefix { $0 != "=" }
      // 32 bytes are 43 characters of base64, and one for padding.
      guard hash.utf8.count == 43, Base64.decode("\(hash)=")?.count == 32 else { return nil }
      self = .sha256("SHA256:\(hash)")
    } else {
      let digits = text.trimmingPrefix("MD5:").lowercased().filter { $0 != ":" }
      guard digits.wholeMatch(of: /[0-9a-f]{32}/) != nil else { return nil }
      let pairs = stride(from: 0, to: 32, by: 2).map { digits.dropFirst($0).prefix(2) }
      self = .md5(pairs.joined(separator: ":"))
    }
  }

  /// Returns whether a key has this fingerprint.
  func matches(_ key: SSHPublicKey) throws(KeyError) -> Bool {
    switch self {
    case .md5(let fingerprint): try key.md5Fingerprint == fingerprint
    case .sha256(let fingerprint): key.sha256Fingerprint == fingerprint
    }
  }
}

/// An SSH key that signs requests.
enum TritonKey: Sendable {
  /// A private key from an option or a file.
  case privateKey(PrivateKey)
  /// A key in an SSH agent.
  case agent(any SSHAgent, SSHPublicKey)

  var publicKey: SSHPublicKey {
    get throws(KeyError) {
      switch self {
      case .privateKey(let key): try key.publicKey
      case .agent(_, let key): key
      }
    }
  }

  /// Signs a message. Throws `KeyError` or `SSHAgentError`.
  func signature(of message: [UInt8]) async throws -> KeySignature {
    switch self {
    case .privateKey(let key):
      // CloudAPI does not support SHA-384, but accepts SHA-512 with the same curve.
      let algorithm: SignatureAlgorithm = key.kind == .ecdsa(.p384) ? .ecdsa(.sha512) : key.defaultAlgorithm
      return KeySignature(algorithm: algorithm, bytes: try key.signature(of: message, by: algorithm))
    case .agent(let agent, let key): return try await agent.signature(of: message, by: key)
    }
  }
}

// MARK: - Sources

extension TritonKey {
  private typealias Source = CredentialChain<TritonKey>.Source

  /// The maximum size of a key file in bytes.
  private static let fileLimit = 64 << 10

  /// Returns the sources of the key with the fingerprint `key_id`: the options, the SSH agent and the default files.
  static func chain(
    _ options: ResolvedOptions, agent: (any SSHAgent)?
  ) throws(DiscoveryError) -> CredentialChain<TritonKey> {
    let id = try options.require(Triton.keyID)
    var sources = [keyMaterialSource(options, id), keyFileSource(options, id)]
    // If the entry contains key_file, it has priority over key_material, which may come from an environment variable.
    if options.origin(of: Triton.keyFile).isFromEntry { sources.reverse() }
    sources.append(agentSource(agent, id))
    sources += ["id_ed25519", "id_ecdsa", "id_rsa"].map { defaultFileSource($0, id) }
    return CredentialChain(
      provider: Triton.declaration.name, sources: sources,
      remedy: "load the key into an SSH agent with ssh-add and set SSH_AUTH_SOCK, or add key_file=… to the entry")
  }

  private static func keyMaterialSource(_ options: ResolvedOptions, _ id: TritonKeyID) -> Source {
    Source(name: "key_material") { (_) throws(DiscoveryError) in
      guard let pem = options[Triton.keyMaterial] else { return .absent(reason: "it is not given") }
      return .found(try configuredKey(pem, id), origin: "\(options.origin(of: Triton.keyMaterial))")
    }
  }

  private static func keyFileSource(_ options: ResolvedOptions, _ id: TritonKeyID) -> Source {
    Source(name: "key_file") { (context) throws(DiscoveryError) in
      guard let path = options[Triton.keyFile] else { return .absent(reason: "it is not given") }
      let setting = options.setting(of: Triton.keyFile)
      let file = try NamedFile(path, setting: setting, provider: Triton.declaration.name, in: context)
      let pem = Secret(try file.text(limit: fileLimit))
      return .found(try configuredKey(pem, id, path: file.shownPath), origin: file.shownPath)
    }
  }

  private static func agentSource(_ agent: (any SSHAgent)?, _ id: TritonKeyID) -> Source {
    Source(name: "the SSH agent") { (_) throws(DiscoveryError) in
      guard let agent else { return .absent(reason: "SSH_AUTH_SOCK is not set") }
      do throws(SSHAgentError) {
        let keys = try await agent.keys()
        guard let key = keys.first(where: { (try? id.matches($0)) == true }) else {
          return .absent(reason: "it does not hold the key with the fingerprint key_id")
        }
        return .found(.agent(agent, key), origin: "the SSH agent")
      } catch {
        if error.code == .cancelled { throw DiscoveryError(error) }
        return .absent(reason: error.message.escapingControls)
      }
    }
  }

  /// Returns the source for a file in `~/.ssh`. An unsuitable file is skipped, because the entry does not name it.
  private static func defaultFileSource(_ name: String, _ id: TritonKeyID) -> Source {
    Source(name: "~/.ssh/\(name)") { (context) throws(DiscoveryError) in
      let path = context.environment.expandingHome("~/.ssh/\(name)")
      do {
        let pem = try context.files.readUTF8(path, limit: fileLimit)
        return .found(try privateKey(Secret(String(decoding: pem, as: UTF8.self)), id), origin: path.escapingControls)
      } catch let error as FileError {
        return .absent(reason: error.reason == .notFound ? "it does not exist" : "\(error)")
      } catch {
        return .absent(reason: (error as? KeyError)?.message ?? "it cannot be read")
      }
    }
  }

  /// Reads the private key that an option contains or names. `path` is its file, for errors.
  private static func configuredKey(
    _ pem: Secret, _ id: TritonKeyID, path: String? = nil
  ) throws(DiscoveryError) -> TritonKey {
    do {
      return try privateKey(pem, id)
    } catch {
      let place = path.map { "\($0): " } ?? ""
      // No option takes a passphrase, and a key in the settings has priority over the SSH agent.
      let remedy =
        error.code == .encrypted
        ? "use a key without a passphrase, or remove it from the settings and load it into an SSH agent with ssh-add"
        : error.remedy
      throw Triton.error(.configuration, "\(place)\(error.message)", remedy: remedy)
    }
  }

  /// Reads a private key. Throws if it does not have the fingerprint `id`.
  private static func privateKey(_ pem: Secret, _ id: TritonKeyID) throws(KeyError) -> TritonKey {
    let key = try PrivateKey(pem: pem)
    let publicKey = try key.publicKey
    guard try id.matches(publicKey) else {
      throw KeyError(
        .missing, "the key has the fingerprint \(publicKey.sha256Fingerprint), which differs from key_id",
        remedy: "correct key_id, or use the key that it identifies")
    }
    return .privateKey(key)
  }
}
