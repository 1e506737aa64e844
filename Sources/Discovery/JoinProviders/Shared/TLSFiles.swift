import JoinDiscovery

/// The options `cacert`, `cert` and `key`, for services that often have their own certificate authority.
struct TLSFiles: Sendable {
  private let roots: ProviderOption<String>
  private let certificate: ProviderOption<String>
  private let key: ProviderOption<String>

  /// Creates the options. `prefix` begins the names of their environment variables: `CONSUL` for `CONSUL_CACERT`.
  init(variablePrefix prefix: String) {
    roots = .file("cacert", "A PEM file with root certificates, instead of the system's.")
      .environment("\(prefix)_CACERT")
    certificate = .file("cert", "A PEM file with a client certificate.").environment("\(prefix)_CLIENT_CERT")
    key = .file("key", "A PEM file with the key of the client certificate.").environment("\(prefix)_CLIENT_KEY")
  }

  /// The options for the declaration of the provider.
  var specs: [OptionSpec] { [roots.spec, certificate.spec, key.spec] }

  /// Reads the files.
  func read(
    _ options: ResolvedOptions, provider: String, in context: DiscoveryContext
  ) throws(DiscoveryError) -> TLSOptions {
    func pem(_ option: ProviderOption<String>) throws(DiscoveryError) -> String? {
      guard let path = options[option] else { return nil }
      return try NamedFile(path, setting: option.spec.key, provider: provider, in: context).text()
    }
    var tls = TLSOptions()
    tls.rootsPEM = try pem(roots)
    tls.certificatePEM = try pem(certificate)
    tls.privateKeyPEM = try pem(key)
    return tls
  }
}
