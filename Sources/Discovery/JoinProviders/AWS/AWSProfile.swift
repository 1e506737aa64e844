import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// A profile in the files `~/.aws/credentials` and `~/.aws/config`, which all AWS tools share.
struct AWSProfile: Sendable, CustomStringConvertible {
  private(set) var name: String
  /// Whether the entry names the profile. If so, its credentials take precedence over those in the environment.
  let isFromEntry: Bool
  /// The credentials file and the config file. Settings in the credentials file take precedence.
  private let files: [AWSSharedFile]

  /// For example `profile ops`. After `--`, this is also the flag in a suggested command.
  var description: String { "profile \(UntrustedText.excerpt(name, limit: 60).shellWord)" }

  /// Reads the profile that the option or the environment names, or else the profile `default`, which need not exist.
  init(option: String?, in context: DiscoveryContext) throws(DiscoveryError) {
    let variable = ["AWS_PROFILE", "AWS_DEFAULT_PROFILE"].first { context.environment[$0] != nil }
    let name = option ?? variable.flatMap { context.environment[$0] }
    let isRequired = name != nil
    self.name = name ?? "default"
    isFromEntry = option != nil
    files = [
      try AWSSharedFile(
        "~/.aws/credentials", variable: "AWS_SHARED_CREDENTIALS_FILE", isProfileRequired: isRequired, in: context),
      try AWSSharedFile("~/.aws/config", variable: "AWS_CONFIG_FILE", isProfileRequired: isRequired, in: context),
    ]
    if isRequired, let reason = absenceReason {
      let setting = option == nil ? variable : nil
      throw AWS.error(
        .configuration, "\(self) does not exist: \(reason)",
        remedy: "correct \(setting ?? "profile="), or the paths in AWS_CONFIG_FILE and AWS_SHARED_CREDENTIALS_FILE")
    }
  }

  private var sections: [[String: Secret]] { files.compactMap { $0.sections["profile \(name)"] } }

  /// Why the profile does not exist; nil if it does.
  var absenceReason: String? {
    guard sections.isEmpty else { return nil }
    return files.map { $0.readError ?? "\($0.path.escapingControls) does not contain \(self)" }.joined(separator: ", ")
  }

  /// The value of a setting; nil if it is missing or empty.
  subscript(key: String) -> String? { sections.lazy.compactMap { $0[key]?.reveal() }.first }

  /// The access key. Its ID, its secret and its session token are always from the same file.
  var accessKey: AccessKey? {
    get throws(DiscoveryError) {
      for section in sections {
        let key = try AWSCredentialSources.accessKey(
          id: section["aws_access_key_id"]?.reveal(), secret: section["aws_secret_access_key"],
          token: section["aws_session_token"] ?? section["aws_security_token"],
          names: ("aws_access_key_id in \(self)", "aws_secret_access_key in \(self)", "aws_session_token in \(self)"))
        if let key { return key }
      }
      return nil
    }
  }

  /// Whether the credentials file has an access key. Only such a key takes precedence over `credential_process`.
  var hasKeyInCredentialsFile: Bool { files[0].sections["profile \(name)"]?["aws_access_key_id"] != nil }

  /// The settings of the section that `sso_session` names; empty if the profile names none.
  var ssoSession: [String: Secret] {
    get throws(DiscoveryError) {
      guard let name = self["sso_session"] else { return [:] }
      if let settings = files[1].sections["sso-session \(name)"] { return settings }
      throw AWS.error(
        .configuration,
        "the sso_session of \(self) does not exist: \(files[1].path.escapingControls) does not contain "
          + "[sso-session \(UntrustedText.excerpt(name, limit: 60))]",
        remedy: "correct sso_session in \(self), or run 'aws configure sso'")
    }
  }

  /// The profile that `source_profile` names.
  var source: AWSProfile? {
    get throws(DiscoveryError) {
      guard let name = self["source_profile"] else { return nil }
      var source = self
      source.name = name
      if let reason = source.absenceReason {
        throw AWS.error(
          .configuration, "\(source), the source_profile of \(self), does not exist: \(reason)",
          remedy: "correct source_profile in \(self)")
      }
      return source
    }
  }

  /// Returns the URL that the profile sets for a service, for example `ec2`, or else for all services.
  func endpointURL(of service: String) -> String? {
    if let name = self["services"] {
      let sections = files.compactMap { $0.sections["services \(name)"] }
      if let url = sections.lazy.compactMap({ $0["\(service).endpoint_url"] }).first { return url.reveal() }
    }
    return self["endpoint_url"]
  }
}

/// A config or credentials file.
///
/// Format: https://docs.aws.amazon.com/sdkref/latest/guide/file-format.html
private struct AWSSharedFile: Sendable {
  let path: String
  /// Why the file could not be read; nil if it was.
  private(set) var readError: String?
  /// The settings that are not empty, by section and key, for example `profile ops` and `region`.
  private(set) var sections: [String: [String: Secret]] = [:]

  /// Reads the file that `variable` names, or else the default file. Either may be missing, as for botocore. If this
  /// user may not read the default file, that is an error only if `isProfileRequired`.
  init(
    _ defaultPath: String, variable: String, isProfileRequired: Bool, in context: DiscoveryContext
  ) throws(DiscoveryError) {
    let configuredPath = context.environment[variable]
    let file = try NamedFile(
      configuredPath ?? defaultPath, setting: variable, provider: AWS.declaration.name, in: context)
    path = file.path
    let bytes: [UInt8]
    do {
      bytes = try context.files.readUTF8(path, limit: 1 << 20)
    } catch {
      let isOptional: Bool = error.reason == .denied && configuredPath == nil && !isProfileRequired
      guard error.reason == .notFound || isOptional else { throw file.failure(error.reason) }
      readError = "\(FileError(path: FileError.shownPath(path), reason: error.reason))"
      return
    }
    let content = try INIFile(String(decoding: bytes, as: UTF8.self), path: path, provider: AWS.declaration.name)
    for section in content.sections {
      let name = Self.sectionName(section.name, isConfig: variable == "AWS_CONFIG_FILE")
      sections[name, default: [:]].merge(section.settings) { $1 }
    }
  }

  /// Returns `profile ops` for `[ops]` in the credentials file and for `[profile ops]` in the config file.
  private static func sectionName(_ header: String, isConfig: Bool) -> String {
    if !isConfig || header == "default" { return "profile \(header)" }
    let type = header.prefix { !$0.isWhitespace }
    let name = header.dropFirst(type.count).trimming { $0.isWhitespace || $0 == "\"" || $0 == "'" }
    return "\(type) \(name)"
  }
}
