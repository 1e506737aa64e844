import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// A file whose path is the value of an option or environment variable.
struct NamedFile {
  /// The path, with `~` replaced by the home directory.
  let path: String
  /// The name of the option or variable.
  private let setting: String
  /// Whether errors hide a path that does not look like one, since it may be the secret that the file should contain.
  private let hidesUnusualPath: Bool
  private let provider: String
  private let files: any FileSystem

  /// Refers to the file at the path `value`. Throws if `value` is the content of a file instead of its path.
  init(_ value: String, setting: String, provider: String, in context: DiscoveryContext, hidesUnusualPath: Bool = true)
    throws(DiscoveryError)
  {
    guard !FileError.looksLikeContent(value) else {
      let isCertificate = value.contains("BEGIN CERTIFICATE") && !value.contains("PRIVATE KEY")
      throw DiscoveryError(
        .configuration, in: provider,
        "\(setting) contains the \(isCertificate ? "certificates" : "credentials") themselves, not the path of a file",
        remedy: "write them into a file, and set \(setting) to its path")
    }
    path = context.environment.expandingHome(value)
    self.setting = setting
    self.hidesUnusualPath = hidesUnusualPath
    self.provider = provider
    files = context.files
  }

  /// The path of a file that exists, for messages.
  var shownPath: String { path.escapingControls }

  /// Reads the file, which may have at most `limit` bytes, as a string.
  func text(limit: Int = 1 << 20) throws(DiscoveryError) -> String {
    String(decoding: try bytes(limit: limit), as: UTF8.self)
  }

  /// Reads the file, which may have at most `limit` bytes. A text file is returned as UTF-8 without a byte order mark.
  func bytes(limit: Int = 1 << 20) throws(DiscoveryError) -> [UInt8] {
    do {
      return try files.readUTF8(path, limit: limit)
    } catch {
      throw failure(error.reason)
    }
  }

  /// Returns the error for a file that cannot be read. It contains the path unless the path looks like a secret.
  func failure(_ reason: FileError.Reason) -> DiscoveryError {
    let error = FileError(path: hidesUnusualPath ? FileError.shownPath(path) : path, reason: reason)
    return DiscoveryError(
      .configuration, in: provider, "\(setting): \(error)",
      remedy: error.remedy(or: "correct \(setting)"))
  }
}

extension ResolvedOptions {
  /// Returns the key or the variable that sets an option.
  func setting(of option: ProviderOption<String>) -> String {
    if case .variable(let name) = origin(of: option) { name } else { option.spec.key }
  }
}
