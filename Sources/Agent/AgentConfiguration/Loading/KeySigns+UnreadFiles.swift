import JoinPrimitives
import LocalSystem

extension KeySigns {
  /// The path that Dkron's Helm chart passes with `--config`, although it creates no such file.
  private static let chartPath: String = "/etc/dkron/dkron.yaml"
  /// The variables with which other programs name their configuration file.
  private static let configVariables: [String] = ["DKRON_CONFIG", "DKRON_CONFIG_FILE", "DKRON_CONFIG_PATH"]

  /// The signs in files that were named or hidden, and so were not read.
  var inUnreadFiles: [ConfigurationProblem] {
    var signs = namedFiles.compactMap { path, origin in sign(forNamedFile: path, at: origin) }
    if let node = given[Settings.sidecarDkronConfig.key], let path = try? node.string(), hasKey(path) == true {
      let remedy = "set encrypt to that key, or use membership sidecar"
      signs.append(Self.sign(at: node.origin, "only a sidecar reads the key in this file", remedy: remedy))
    }
    // Whoever names a file that exists does not mean the default ones.
    if configFile != nil, file != nil { return signs }
    let paths = ConfigFile.likelyPaths(context).filter { $0 != file?.path }
    return signs
      + paths.filter { hasKey($0) ?? isBesideFile($0) }.map { path in
        Self.sign(
          at: nil, "\(path) may have a gossip key, but was not read",
          remedy: "use --config \(path.shellWord), or name the file that you mean in this way")
      }
  }

  /// The files that a flag or variable names, but that were not read.
  private var namedFiles: [(path: String, origin: SettingOrigin)] {
    var paths = flags.filter { $0.key == "config" }.flatMap(\.texts)
    if let configFile, file == nil, configFile != Self.chartPath { paths.append(configFile) }
    let variables = Self.configVariables.compactMap { name in
      context.environment[name].flatMap { $0 == file?.path ? nil : ($0, SettingOrigin.variable(name)) }
    }
    return paths.map { ($0, .flag("config")) } + variables
  }

  private func sign(forNamedFile path: String, at origin: SettingOrigin) -> ConfigurationProblem? {
    if path.isEmpty {
      return Self.sign(
        at: origin, "the path is empty, and no other setting has a key", remedy: "write it, or remove the flag")
    }
    guard let other = try? ConfigFile.open(path, files: context.files) else {
      return Self.sign(
        at: origin, "\(FileError.shownPath(path)) cannot be read, and no other setting has a key",
        remedy: origin.isFlag ? "correct the path, or remove the flag" : "use --config FILE, or remove the variable")
    }
    guard hasKey(other) else { return nil }
    return Self.sign(
      at: origin, "\(path) may have a gossip key, but was not read", remedy: "use only --config \(path.shellWord)")
  }

  /// Returns whether the file at a path has a key; nil if this user may not look.
  private func hasKey(_ path: String) -> Bool? {
    do {
      return hasKey(try ConfigFile(reading: path, files: context.files))
    } catch {
      return error.reason == .denied ? nil : false
    }
  }

  private func hasKey(_ other: ConfigFile) -> Bool {
    if file?.isSame(as: other) == true { return false }
    do {
      return try FileSource.fields(of: other, uniqueKeys: [])?.contains { field in
        Settings.named(field.key)?.key == Settings.encrypt.key || sign(in: field) != nil
      } ?? false
    } catch {
      return other.mentions(Settings.encrypt.key)
    }
  }

  /// Returns whether a path is in the folder of the file that was read. Elsewhere, a folder that this user may not
  /// enter can also be the reason why a file cannot be read.
  private func isBesideFile(_ path: String) -> Bool {
    file.map { $0.path.split(separator: "/").dropLast() == path.split(separator: "/").dropLast() } ?? false
  }
}
