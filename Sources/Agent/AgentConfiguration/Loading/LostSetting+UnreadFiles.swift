import JoinPrimitives
import LocalSystem

extension LostSetting {
  /// The path that Dkron's Helm chart passes with `--config`, although it creates no such file.
  private static let chartPath: String = "/etc/dkron/dkron.yaml"
  /// The variables with which users try to name the configuration file.
  private static let configVariables: [String] = ["DKRON_CONFIG", "DKRON_CONFIG_FILE", "DKRON_CONFIG_PATH"]

  /// The slips in files that were named or hidden, and so were not read.
  var inUnreadFiles: [ConfigurationProblem] {
    var problems = namedFiles.compactMap { path, origin in problem(forNamedFile: path, at: origin) }
    if isKey, let path = configuration[Settings.sidecarDkronConfig], hasSetting(path) {
      let origin = configuration.origin(of: Settings.sidecarDkronConfig.key)
      let remedy = "set encrypt to that key, or use membership sidecar"
      problems.append(problem(at: origin, "only a sidecar reads the key in this file", remedy: remedy))
    }
    // Whoever names a file that exists does not mean the default ones.
    if configuration.arguments.configFile != nil, file != nil { return problems }
    let paths = ConfigFile.likelyPaths(context).filter { $0 != file?.path && hasSetting($0) }
    return problems + paths.map { problem(at: nil, unread($0), remedy: "use --config \($0.shellWord), or move it") }
  }

  private func unread(_ path: String) -> String { "\(path) may have \(setting.key), but was not read" }

  /// The files that a flag or variable names, but that were not read.
  private var namedFiles: [(path: String, origin: SettingOrigin)] {
    let (flags, configFile) = configuration.arguments
    var paths = flags.filter { $0.key == "config" }.flatMap(\.texts)
    if let configFile, file == nil, configFile != Self.chartPath { paths.append(configFile) }
    let variables = Self.configVariables.compactMap { name in
      context.environment[name].flatMap { $0 == file?.path ? nil : ($0, SettingOrigin.variable(name)) }
    }
    return paths.map { ($0, .flag("config")) } + variables
  }

  private func problem(forNamedFile path: String, at origin: SettingOrigin) -> ConfigurationProblem? {
    if path.isEmpty { return problem(at: origin, "the path is empty", remedy: "write it, or remove the flag") }
    guard let other = try? ConfigFile.open(path, files: context.files), !other.isEmpty else {
      return problem(
        at: origin, "\(FileError.shownPath(path)) is empty or cannot be read",
        remedy: origin.isFlag ? "correct the path, or remove the flag" : "use --config FILE, or remove the variable")
    }
    return hasSetting(other) ? problem(at: origin, unread(path), remedy: "use only --config \(path.shellWord)") : nil
  }

  private func hasSetting(_ path: String) -> Bool {
    do {
      return hasSetting(try ConfigFile(reading: path, files: context.files))
    } catch {
      // Outside the folder of the file that was read, access is denied even to files that do not exist.
      return error.reason == .denied
        && file?.path.split(separator: "/").dropLast() == path.split(separator: "/").dropLast()
    }
  }

  private func hasSetting(_ other: ConfigFile) -> Bool {
    // The entries in the file of a sidecar's Dkron are for Dkron's built-in join.
    let dkronFile = configuration.dkronFile.flatMap { try? ConfigFile(reading: $0.path, files: context.files) }
    if [file, dkronFile].contains(where: { $0?.isSame(as: other) == true }) { return false }
    do {
      let fields = try FileSource.fields(of: other, uniqueKeys: []) ?? []
      return fields.contains { isOwnName($0.key) && !$0.value.isEmpty || problem(in: $0) != nil }
    } catch {
      return other.mentions(setting.key)
    }
  }
}
