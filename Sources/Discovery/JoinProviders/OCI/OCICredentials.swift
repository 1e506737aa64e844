import CloudHTTP
import FoundationEssentials
import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// A key that signs requests to Oracle Cloud, with defaults for the lookup.
struct OCICredentials: Sendable {
  /// The ID of the key: `TENANCY/USER/FINGERPRINT` for an API key.
  let keyID: String
  let key: PrivateKey
  var region: String?
  /// The OCID of the compartment.
  var compartment: String?
  /// The domain of the realm; nil if it follows from the region.
  var domain: String?
  /// The secret in `keyID`; nil for an API key.
  var token: Secret?

  /// Returns the request with its date and a signature, which the service accepts for five minutes.
  ///
  /// API: https://docs.oracle.com/en-us/iaas/Content/API/Concepts/signingrequests.htm
  func sign(_ request: CloudRequest, at date: Date) throws(DiscoveryError) -> CloudRequest {
    guard let url = URLParts(request.url) else {
      throw OCI.error(.configuration, "the URL of the service is invalid", remedy: "correct region= or endpoint=")
    }
    var request = request
    var signedHeaders = [(name: "(request-target)", value: "\(request.method.lowercased()) \(url.target)")]
    if request.body.isEmpty {
      signedHeaders.append(("host", url.authority))
    } else {
      let bodyHeaders = [
        (name: "content-type", value: "application/json"),
        (name: "x-content-sha256", value: Base64.encode(Digest.sha256(request.body))),
      ]
      request.headers += bodyHeaders
      signedHeaders += [("content-length", "\(request.body.count)")] + bodyHeaders
    }
    let builder = HTTPSignatureBuilder(date: HTTPDate.format(date), otherHeaders: signedHeaders)
    do throws(KeyError) {
      let algorithm = SignatureAlgorithm.rsaPKCS1(.sha256)
      let signature = KeySignature(
        algorithm: algorithm, bytes: try key.signature(of: builder.message, by: algorithm))
      let authorization = builder.authorization(keyID: keyID, signature) ?? ""
      request.headers += [("Date", builder.date), ("Authorization", "\(authorization),version=\"1\"")]
      request.secrets += [Secret(Base64.encode(signature.bytes)), token].compactMap(\.self)
      return request
    } catch {
      throw OCI.error(.noCredentials, "cannot sign the request: \(error.message)", remedy: error.remedy)
    }
  }
}

// MARK: - Sources

extension OCICredentials {
  private typealias Source = CredentialChain<OCICredentials>.Source

  /// Returns the sources of credentials: the entry, the configuration file, and the identity of this instance.
  static func chain(_ options: ResolvedOptions) -> CredentialChain<OCICredentials> {
    CredentialChain(
      provider: OCI.declaration.name, sources: [entry(options), configFile(options), instance],
      remedy: "create ~/.oci/config with 'oci setup config', or run on an instance of a dynamic group")
  }

  /// Reads the API key of a user from a PEM file.
  private init(
    tenancy: String, user: String, fingerprint: String, keyFile: String, passphrase: Secret? = nil,
    in context: DiscoveryContext
  ) throws(DiscoveryError) {
    let file = try NamedFile(keyFile, setting: "key_file", provider: OCI.declaration.name, in: context)
    let pem = Secret(try file.text())
    do {
      key = try PrivateKey(pem: pem, passphrase: passphrase)
    } catch {
      // Only a profile can have a passphrase, and only for a key in the format PEM.
      let remedy =
        error.code == .encrypted
        ? "use a profile with pass_phrase and a key in the format PEM, or a key without a passphrase" : error.remedy
      throw OCI.error(.configuration, "\(file.shownPath): \(error.message)", remedy: remedy)
    }
    keyID = "\(tenancy)/\(user)/\(fingerprint)"
  }

  private static func entry(_ options: ResolvedOptions) -> Source {
    Source(name: "the entry") { context throws(DiscoveryError) in
      guard let tenancy = options[OCI.tenancy], let user = options[OCI.user],
        let fingerprint = options[OCI.fingerprint], let keyFile = options[OCI.keyFile]
      else { return .absent(reason: "it has no tenancy, user, fingerprint and key_file") }
      let credentials = try OCICredentials(
        tenancy: tenancy, user: user, fingerprint: fingerprint, keyFile: keyFile, in: context)
      return .found(credentials, origin: "the entry")
    }
  }

  /// Format: https://docs.oracle.com/en-us/iaas/Content/API/Concepts/sdkconfig.htm
  private static func configFile(_ options: ResolvedOptions) -> Source {
    Source(name: "the configuration file") { context throws(DiscoveryError) in
      let (path, name) = (options[OCI.configFile], options[OCI.profile])
      let file = try NamedFile(
        path ?? "~/.oci/config", setting: options.setting(of: OCI.configFile), provider: OCI.declaration.name,
        in: context)
      let text: String
      do throws(FileError) {
        text = String(decoding: try context.files.readUTF8(file.path, limit: 1 << 20), as: UTF8.self)
      } catch {
        // The default file need not exist.
        guard path == nil, name == nil, error.reason == .notFound || error.reason == .denied else {
          throw file.failure(error.reason)
        }
        return .absent(reason: "\(error)")
      }
      let profile = try OCIProfile(name, in: text, path: file.shownPath)
      if profile.settings["security_token_file"] != nil, profile.settings["user"] == nil {
        throw OCI.error(
          .configuration, "\(profile) has a session token, which is not supported",
          remedy: "create a profile with an API key: oci setup config")
      }
      for key in ["tenancy", "user", "fingerprint"] {
        try OCI.checkHeaderValue(profile.settings[key], from: "\(key) in \(profile)")
      }
      var credentials = try OCICredentials(
        tenancy: try profile.require("tenancy"), user: try profile.require("user"),
        fingerprint: try profile.require("fingerprint"), keyFile: try profile.require("key_file"),
        passphrase: profile.settings["pass_phrase"], in: context)
      credentials.region = profile.settings["region"]?.reveal()
      return .found(credentials, origin: "\(profile)")
    }
  }

  private static let instance = Source(name: "the identity of this instance") { context throws(DiscoveryError) in
    do throws(DiscoveryError) {
      return .found(try await OCIInstancePrincipal(in: context).credentials(), origin: "the identity of this instance")
    } catch {
      if error.isOutsideCloud { return .absent(reason: error.message) }
      throw error
    }
  }
}

/// A profile in the configuration file of the OCI tools.
private struct OCIProfile: CustomStringConvertible {
  let settings: [String: Secret]
  let description: String

  /// Reads a profile, which inherits the settings of the profile `DEFAULT`. Without a name, reads that one.
  init(_ givenName: String?, in text: String, path: String) throws(DiscoveryError) {
    let name = givenName ?? "DEFAULT"
    description = "profile \(UntrustedText.excerpt(name, limit: 60))"
    let sections = try INIFile(text, path: path, provider: OCI.declaration.name).sections
    guard sections.contains(where: { $0.name == name }) else {
      throw OCI.error(
        .configuration, "\(path) does not contain \(description)",
        remedy: givenName == nil ? "choose one of its profiles with profile=" : "correct profile= or OCI_CLI_PROFILE")
    }
    settings = (sections.filter { $0.name == "DEFAULT" } + sections.filter { $0.name == name })
      .reduce(into: [:]) { $0.merge($1.settings) { $1 } }
  }

  func require(_ key: String) throws(DiscoveryError) -> String {
    if let value = settings[key]?.reveal() { return value }
    throw OCI.error(.configuration, "\(key) is missing in \(description)", remedy: "add \(key)=… to the profile")
  }
}
