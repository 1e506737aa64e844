import JoinDiscovery
import JoinPrimitives
import LocalSystem
import YAMLTree

/// The content of a configuration file.
struct ConfigFile {
  /// The path of the file, which may be relative to the working directory.
  let path: String
  private let bytes: [UInt8]

  /// The maximum size of a file, in bytes.
  private static let sizeLimit = 1 << 20

  /// The supported formats, in the order in which Dkron searches for them.
  fileprivate static let extensions = ["json", "yaml", "yml"]

  /// The folder below the working directory that is searched last.
  private static let localFolder: String = "config"

  /// Formats that only Dkron supports.
  private static let unsupportedExtensions = ["toml", "hcl", "properties", "ini"]

  /// Reads a file. If this user may not, it reads the copy that `dkron-sidecar-copy@.service` keeps of it.
  init(reading path: String, files: any FileSystem) throws(FileError) {
    self.path = path
    do {
      bytes = try files.read(path, limit: Self.sizeLimit)
    } catch {
      let copyPath = "/run/dkron-sidecar\(path)/copy"
      guard error.reason == .denied, let copy = try? files.read(copyPath, limit: Self.sizeLimit) else { throw error }
      bytes = copy
    }
  }

  /// Reads the file that a setting at `origin` names. Returns nil if it does not exist.
  static func open(
    _ path: String, at origin: SettingOrigin = .flag("config"), files: any FileSystem
  ) throws(ConfigurationProblem) -> ConfigFile? {
    if unsupportedExtensions.contains(where: { path.lowercased().hasSuffix(".\($0)") }) {
      throw unsupported(path, at: origin)
    }
    do {
      return try ConfigFile(reading: path, files: files)
    } catch {
      if error.reason == .notFound { return nil }
      throw unreadable(error, at: origin)
    }
  }

  fileprivate static func defaultFolders(home: String?) -> [String] {
    let name: String = ProgramName.current
    return ["/etc/\(name)"] + (home.map { ["\($0)/.\(name)"] } ?? []) + [localFolder]
  }

  /// Returns the paths at which a user may expect the agent to find a file, even if `search` does not read them.
  static func likelyPaths(_ context: ConfigurationContext) -> [String] {
    let name = ProgramName.current
    let folders = defaultFolders(home: context.environment["HOME"]).filter(context.files.mayExist)
    let inFolders = folders.flatMap { folder in
      // Below the working directory, a file such as config.yml belongs to another program.
      let stems = folder == localFolder ? [name] : [name, "config"]
      return stems.flatMap { stem in (extensions + ["toml", "hcl", "conf"]).map { "\(folder)/\(stem).\($0)" } }
    }
    return inFolders + extensions.map { "./\(name).\($0)" }
  }

  /// Reads the first file that exists in `/etc/dkron`, `$HOME/.dkron` and `./config`. Returns nil if there is none.
  /// Throws an error if that file cannot be read, because its settings would be missing. The folders and the file have
  /// the name of the program.
  static func search(_ context: inout ConfigurationContext) throws(ConfigurationProblem) -> ConfigFile? {
    let name: String = ProgramName.current
    for directory in defaultFolders(home: context.environment["HOME"]) {
      // The working directory may be shared, and a file can run commands.
      let files = directory == localFolder ? context.ownFiles : context.files
      var found: ConfigFile?
      var denied: [FileError] = []
      for path in extensions.map({ "\(directory)/\(name).\($0)" }) {
        do {
          let file = try ConfigFile(reading: path, files: files)
          if file.isEmpty {
            context.warn("\(path) contains no settings")
          } else if let found {
            context.warn(
              "ignored \(path), because \(found.path) was found first", remedy: "remove one of the two")
          } else {
            found = file
          }
        } catch {
          guard found == nil, error.reason != .notFound else { continue }
          guard error.reason == .denied else { throw unreadable(error, at: nil) }
          denied.append(error)
        }
      }
      // Without access to the folder, the system denies access even to files that do not exist.
      if denied.count == extensions.count { throw inaccessible(directory) }
      if let denied = denied.first { throw unreadable(denied, at: nil) }
      if let found { return found }
      for path in unsupportedExtensions.map({ "\(directory)/\(name).\($0)" })
      where (try? context.files.read(path, limit: Self.sizeLimit)) != nil { throw unsupported(path, at: nil) }
    }
    return nil
  }

  private static func unsupported(_ path: String, at origin: SettingOrigin?) -> ConfigurationProblem {
    ConfigurationProblem(
      at: origin, "cannot read \(UntrustedText.excerpt(path)): only JSON and YAML are supported",
      remedy: "convert the file to YAML, with the extension .yml")
  }

  private static func inaccessible(_ directory: String) -> ConfigurationProblem {
    let isHome = directory.hasSuffix("/.\(ProgramName.current)")
    return ConfigurationProblem(
      at: nil, "cannot search for a configuration file in \(directory): permission denied",
      remedy: ProcessUser.remedy(granting: "give \(ProcessUser.name) access to the folder") + ", "
        + (isHome ? "use --config FILE, or set HOME to the home folder of \(ProcessUser.name)" : "or use --config FILE")
    )
  }

  private static func unreadable(_ error: FileError, at origin: SettingOrigin?) -> ConfigurationProblem {
    if error.reason == .foreignOwner {
      return ConfigurationProblem(
        at: origin, "\(error)", remedy: "if you trust it, name it with --config \(error.path.shellWord)")
    }
    let isOwnFile: Bool = origin == nil || origin == .flag("config")
    let alternative: String = isOwnFile ? "name another file with --config" : "set encrypt and sidecar-addr instead"
    return ConfigurationProblem(at: origin, "\(error)", remedy: error.remedy(or: alternative))
  }

  /// Returns whether both are one file, or copies. The content also shows this across links and separate mounts.
  func isSame(as other: ConfigFile) -> Bool { path == other.path || bytes == other.bytes }

  /// Returns whether the name of a setting, in any spelling, stands in a line that is no comment.
  func mentions(_ key: String) -> Bool {
    // In UTF-16 without a byte order mark, which is refused, zeros are between the letters of a name.
    let text = String(decoding: SavedText.utf8(bytes).filter { $0 != 0 }, as: UTF8.self)
    let lines = text.split(whereSeparator: \.isNewline)
    let name = Settings.canonical(key)
    return lines.lazy.map { Settings.canonical(String($0)) }.contains { !$0.hasPrefix("#") && $0.contains(name) }
  }

  /// The lines as the reader of YAML counts them.
  var lines: [Substring] {
    String(decoding: SavedText.utf8(bytes), as: UTF8.self)
      .split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
  }

  /// Whether the file has nothing but comments and whitespace. As a configuration file, it then counts as missing.
  var isEmpty: Bool {
    do {
      return try YAMLReader.read(bytes).map { ConfigNode($0) { _ in .default }.isNull } ?? true
    } catch {
      return false
    }
  }

  var isJSON: Bool { path.lowercased().hasSuffix(".json") }

  /// Returns the root of the file; nil if the file contains only comments and whitespace. With `uniqueKeys`, all other
  /// keys may be repeated.
  func parse(uniqueKeys: Set<String>? = nil) throws(ConfigurationProblem) -> ConfigNode? {
    do {
      let root =
        try isJSON ? JSONReader.read(bytes, uniqueKeys: uniqueKeys) : YAMLReader.read(bytes, uniqueKeys: uniqueKeys)
      return root.map { ConfigNode($0) { .file(path, $0) } }
    } catch {
      throw ConfigurationProblem(at: .file(path, error.position), error.message, remedy: error.remedy)
    }
  }
}

extension ConfigurationLoader {
  /// Returns the paths that an agent without `--config` tries, in their order. Some are relative.
  package static func defaultPaths(home: String?) -> [String] {
    ConfigFile.defaultFolders(home: home).flatMap { folder in
      ConfigFile.extensions.map { "\(folder)/\(ProgramName.current).\($0)" }
    }
  }
}
