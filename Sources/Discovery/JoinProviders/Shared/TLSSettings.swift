import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// The TLS options of every provider that sends HTTP requests, with the environment variables of its vendor.
struct TLSSettings: Sendable {
  /// The rule of the options, for the declaration of the provider.
  static let rule: OptionRule = .together(["cert", "key"])

  var roots: ProviderOption<String> = .file(
    "cacert", "A PEM file with the certificates of trusted issuers, instead of the system's.")
  var rootsFolder: ProviderOption<String> = .file("capath", "A folder with such files.")
  var certificate: ProviderOption<String> = .file("cert", "A PEM file with a client certificate.")
  var key: ProviderOption<String> = .file("key", "A PEM file with the key of the client certificate.")
  var serverName: ProviderOption<String> = ProviderOption(
    "tls_server_name", "The name in the certificate of the service. Default: the host of its URL.", placeholder: "NAME",
    expecting: "a host name"
  ) { text in
    guard let host = try? HostPort(parsing: text), host.port == nil else { return nil }
    return "\(host)".withoutFinalDot
  }
  var insecure: ProviderOption<Bool> = ProviderOption(
    "insecure", "Whether to accept any certificate.", placeholder: "BOOL", default: "false", expecting: "true or false",
    parse: parseFlag)
  /// A variable that turns the check off only with this value, in a spelling that Go accepts.
  private var insecureVariable: (name: String, value: Bool)?
  /// The variable with a file of certificates that are trusted in addition to the system's.
  private var additionalRootsVariable: String?

  /// Creates the options. `change` adds the variables.
  init(additionalRoots variable: String? = nil, change: (inout TLSSettings) -> Void = { _ in }) {
    additionalRootsVariable = variable
    if let variable { roots.spec.summary += " \(variable) adds a PEM file of issuers to the system's." }
    change(&self)
  }

  /// Creates the options with the variables of Consul or Nomad, for example `CONSUL_CACERT` for the prefix `CONSUL`.
  static func hashiCorp(_ prefix: String, insecureIf variable: String, is value: Bool) -> TLSSettings {
    TLSSettings { tls in
      tls.roots.spec.environment = ["\(prefix)_CACERT"]
      tls.rootsFolder.spec.environment = ["\(prefix)_CAPATH"]
      tls.certificate.spec.environment = ["\(prefix)_CLIENT_CERT"]
      tls.key.spec.environment = ["\(prefix)_CLIENT_KEY"]
      tls.serverName.spec.environment = ["\(prefix)_TLS_SERVER_NAME"]
      tls.insecureVariable = (variable, value)
      tls.insecure.spec.summary += " \(variable)=\(value) has the same effect."
    }
  }

  /// The options for the declaration of the provider.
  var specs: [OptionSpec] {
    [roots.spec, rootsFolder.spec, certificate.spec, key.spec, serverName.spec, insecure.spec]
  }

  /// Returns a context whose requests use the settings, and reports warnings about them.
  ///
  /// `base` are the settings from a file of the vendor, such as a kubeconfig. The options replace them.
  func apply(
    _ options: ResolvedOptions, over base: TLSOptions = TLSOptions(), to context: DiscoveryContext,
    report: (SeedPage) async throws(DiscoveryError) -> Void
  ) async throws(DiscoveryError) -> DiscoveryContext {
    var tls: TLSOptions = base
    var warnings: [String] = []
    let skipsVerification: (value: Bool, setting: String)? = skipsVerification(options, in: context.environment)
    if let skipsVerification, skipsVerification.value {
      warnings.append("\(skipsVerification.setting): the certificate of the service is not checked; use cacert instead")
    } else if let pem = try trustedCertificates(options, in: context) {
      (tls.rootsPEM, tls.isInsecure) = (pem, false)
    } else if let variable = additionalRootsVariable, let path = context.environment[variable] {
      tls.additionalRootsPEM = try Self.text(at: path, setting: variable, options, in: context)
    }
    tls.isInsecure = skipsVerification?.value ?? tls.isInsecure
    tls.serverName = options[serverName] ?? tls.serverName
    let (certificatePEM, keyPEM) = (
      try text(of: certificate, options, in: context), try text(of: key, options, in: context)
    )
    if let certificatePEM, let keyPEM {
      (tls.certificatePEM, tls.privateKeyPEM) = (certificatePEM, keyPEM)
    } else if tls.certificatePEM == nil {
      // `rule` has removed the value of a variable that lacks its partner.
      for (given, missing) in [(certificate.spec, key.spec), (key.spec, certificate.spec)] {
        guard let variable = given.environment.first(where: { context.environment[$0] != nil }) else { continue }
        let remedy: String = "set \((missing.environment + ["\(missing.key)="]).joined(separator: " or "))"
        warnings.append("\(variable) is not used, because a client certificate and its key go together; \(remedy)")
      }
    }
    if !warnings.isEmpty { try await report(SeedPage(warnings: warnings)) }
    var context: DiscoveryContext = context
    context.tls = tls
    return context
  }

  /// Returns whether to accept any certificate, and the setting that says so; nil if there is none.
  private func skipsVerification(
    _ options: ResolvedOptions, in environment: Environment
  ) -> (value: Bool, setting: String)? {
    let origin: ValueOrigin = options.origin(of: insecure)
    // A variable must not undo the trust that the entry itself asks for.
    let namesIssuers: Bool = [roots, rootsFolder].contains { options.origin(of: $0).isFromEntry }
    if namesIssuers, !origin.isFromEntry { return nil }
    if origin != .defaultValue, let value = options[insecure] {
      return (value, "\(origin.isFromEntry ? insecure.spec.key : "\(origin)")=true")
    }
    guard let (name, value) = insecureVariable, environment[name].flatMap(GoBool.parse) == value else { return nil }
    return (true, "\(name)=\(value)")
  }

  /// Returns the content of `cacert` and `capath`; nil if neither is given.
  private func trustedCertificates(
    _ options: ResolvedOptions, in context: DiscoveryContext
  ) throws(DiscoveryError) -> String? {
    let file: String? = try text(of: roots, options, in: context)
    // The vendors' tools ignore the variable for the folder if there is a file.
    guard let path = options[rootsFolder], file == nil || options.origin(of: rootsFolder).isFromEntry else {
      return file
    }
    let setting: String = options.setting(of: rootsFolder)
    let folder = try NamedFile(path, setting: setting, provider: options.provider, in: context)
    let pem: String = CertificateFolder(folder.path).pem(in: context.files, withSubfolders: true)
    if pem.isEmpty { throw Self.failure(of: folder, setting: setting, options, in: context) }
    return pem + (file ?? "")
  }

  /// Returns why a folder has yielded no certificates. An attempt to read it as a file gets the system's error.
  private static func failure(
    of folder: NamedFile, setting: String, _ options: ResolvedOptions, in context: DiscoveryContext
  ) -> DiscoveryError {
    let subject = "\(setting): \(FileError.shownPath(folder.path))"
    do throws(FileError) {
      _ = try context.files.read(folder.path, limit: CertificateFolder.sizeLimit)
      return options.error("\(subject) is a file, not a folder", remedy: "use cacert for a file")
    } catch {
      return switch error.reason {
      case .folder:
        options.error(
          "\(subject) has no file with PEM certificates that \(ProcessUser.name) can read",
          remedy: "put them there and let \(ProcessUser.name) read them, or correct \(setting)")
      case .notFound: options.error("\(subject) does not exist", remedy: "correct \(setting)")
      default: folder.failure(error.reason)
      }
    }
  }

  private func text(
    of option: ProviderOption<String>, _ options: ResolvedOptions, in context: DiscoveryContext
  ) throws(DiscoveryError) -> String? {
    guard let path = options[option] else { return nil }
    return try Self.text(at: path, setting: options.setting(of: option), options, in: context)
  }

  private static func text(
    at path: String, setting: String, _ options: ResolvedOptions, in context: DiscoveryContext
  ) throws(DiscoveryError) -> String {
    try NamedFile(path, setting: setting, provider: options.provider, in: context)
      .text(limit: CertificateFolder.sizeLimit)
  }

  @Sendable private static func parseFlag(_ text: String) -> Bool? {
    // Values from env files may contain quotes.
    switch text.lowercased().filter({ $0.isLetter || $0.isNumber }) {
    case "true", "t", "yes", "y", "on", "1": true
    case "false", "f", "no", "n", "off", "0": false
    default: nil
    }
  }
}
