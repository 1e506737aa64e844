package import JoinDiscovery
import JoinPrimitives
package import LocalSystem

/// Loads the settings from flags, environment variables and the configuration file.
///
/// Flags override variables, and variables override the file. Lists and mappings are replaced as a whole, not merged.
package struct ConfigurationLoader: Sendable {
  /// What the flags, the variables and the file say about `data-dir`.
  package struct DataDirectory: Sendable {
    /// Nil if it is not set, or hidden.
    package var path: String?
    /// Whether a flag or variable gives the path.
    package var isNamed: Bool = false
    /// The file, if a mistake in it may hide the setting.
    package var brokenFile: String?
  }

  private let context: ConfigurationContext

  /// Creates a loader.
  ///
  /// - Parameters:
  ///   - ownFiles: Reads a configuration file that is only found below the working directory, if not `files`.
  ///   - skipsReferences: Whether to accept `@file:` and `@env:` references without reading them.
  ///   - checkTemplate: Returns the mistake in an address template, or nil if it is valid.
  package init(
    environment: Environment, files: any FileSystem, ownFiles: (any FileSystem)? = nil, registry: ProviderRegistry,
    skipsReferences: Bool = false, checkTemplate: @escaping @Sendable (String) -> String? = { _ in nil }
  ) {
    context = ConfigurationContext(
      environment: environment, files: files, ownFiles: ownFiles ?? files, registry: registry,
      skipsReferences: skipsReferences,
      validator: EntryValidator(
        registry: registry, environment: environment, files: files, checkTemplate: checkTemplate))
  }

  /// Loads the configuration, or throws an error with all problems. If `configFile` is nil, searches the default
  /// folders for a file.
  package func load(
    flags: [FlagValue] = [], configFile: String? = nil
  ) throws(ConfigurationError) -> AgentConfiguration {
    var context = context
    let (file, fromFile, overriding) = Self.read(flags, configFile, &context)
    var given = fromFile.merging(overriding) { $1 }
    let sidecar = SidecarSource(given, file: file, context)
    let dkronFile = sidecar?.followedFile(given)
    sidecar?.complete(&given, &context)

    var values: [String: SettingValue] = [:]
    for setting in Settings.all {
      do throws(ValueError) {
        values[setting.key] = try setting.evaluate(given[setting.key], &context)
      } catch {
        context.problems.append(ConfigurationProblem(error, at: given[setting.key]?.origin, key: setting.key))
      }
    }
    var configuration = AgentConfiguration(
      file: file?.path,
      overriddenKeys: Settings.all.map(\.key).filter { fromFile[$0] != nil && overriding[$0] != nil }, values: values)
    if !context.problems.isEmpty {
      throw ConfigurationError(context.problems, logFormat: configuration[Settings.logFormat])
    }
    configuration.arguments = (flags, configFile)
    configuration.dkronFile = dkronFile
    func slips(in setting: AnySetting) -> [ConfigurationProblem] {
      LostSetting(setting: setting, file: file, given: given, configuration: configuration, context: context).problems
    }
    if configuration[Settings.membership] == .gossip, given[Settings.encrypt.key]?.isNull ?? true {
      configuration.signsOfKey = slips(in: Settings.encrypt.untyped)
    }
    if configuration.entries.isEmpty { configuration.signsOfEntries = slips(in: Settings.retryJoin.untyped) }
    configuration.isForDkronServer =
      !configuration.isSidecar && (try? given[SchedulerSettings.server]?.boolean()) ?? false
    let exposed = context.exposedFlags + context.exposedOptions
    let exposure = exposed.isEmpty ? [] : [AgentConfiguration.warning(aboutExposedSecrets: exposed)]
    configuration.explainedWarnings = context.warnings + warnings(about: configuration, given: given) + exposure
    return configuration
  }

  /// Returns a sidecar's configuration with the values that Dkron's file has now. It reads no other settings, and an
  /// empty file changes nothing.
  package func readDkronFile(of configuration: AgentConfiguration) throws(ConfigurationProblem) -> AgentConfiguration {
    guard let file = configuration.dkronFile else { return configuration }
    let (values, repetition) = try SidecarSource.values(in: file, context)
    var result: AgentConfiguration = configuration.replacing(values)
    result.dkronFile?.repetition = repetition
    return result
  }

  /// Loads only `data-dir`. Commands must reach an agent that still runs with an older configuration, so this throws
  /// only for an invalid flag or variable.
  package func loadDataDirectory(
    flags: [FlagValue] = [], configFile: String? = nil
  ) throws(ConfigurationError) -> DataDirectory {
    var context = context
    let (file, fromFile, overriding) = Self.read(flags, configFile, &context)
    let setting = Settings.dataDirectory.untyped
    var given: [String: ConfigNode] = fromFile.merging(overriding) { $1 }
    SidecarSource(given, file: file, context)?.removeDkronResources(from: &given, &context)
    // Without a node, the default would be the directory of the systemd service that runs this command.
    guard let node = given[setting.key] else {
      guard let file, context.problems.contains(where: { $0.origin?.isFile == true }) else { return DataDirectory() }
      return DataDirectory(brokenFile: Self.mayHideDataDirectory(file) ? file.path : nil)
    }
    do throws(ValueError) {
      let path: String? = try setting.evaluate(node, &context).value as? String
      return DataDirectory(path: path, isNamed: !node.origin.isFile)
    } catch {
      if node.origin.isFile { return DataDirectory(brokenFile: file?.path) }
      throw ConfigurationError([ConfigurationProblem(error, at: node.origin, key: setting.key)], logFormat: .text)
    }
  }

  /// Returns whether a file cannot be parsed, or `data-dir` is misspelled or misplaced in it.
  private static func mayHideDataDirectory(_ file: ConfigFile) -> Bool {
    // A key that is merely repeated hides no other one.
    guard let fields = try? FileSource.fields(of: file, uniqueKeys: []) else { return true }
    let keys = fields.map { Settings.named($0.key)?.key ?? Settings.suggestion(for: $0.key) }
    return keys.contains(Settings.dataDirectory.key) || file.mentions(Settings.dataDirectory.key)
  }

  /// Reads all sources.
  private static func read(
    _ flags: [FlagValue], _ configFile: String?, _ context: inout ConfigurationContext
  ) -> (file: ConfigFile?, fromFile: [String: ConfigNode], overriding: [String: ConfigNode]) {
    let overriding = VariableSource.read(&context).merging(FlagSource.read(flags, &context)) { $1 }
    let hasEntries = overriding[Settings.retryJoin.key] != nil || overriding[Settings.joinOnce.key] != nil
    let file = open(configFile, isOptional: hasEntries, &context)
    return (file, file.map { FileSource.read($0, &context) } ?? [:], overriding)
  }

  /// Opens the configuration file. If `isOptional` is true, a missing or empty file causes only a warning: Dkron's Helm
  /// chart passes the entries as flags, and the path of a file that does not exist. `LostSetting` objects to others.
  private static func open(_ path: String?, isOptional: Bool, _ context: inout ConfigurationContext) -> ConfigFile? {
    do throws(ConfigurationProblem) {
      guard let path else { return try ConfigFile.search(&context) }
      let file = try ConfigFile.open(path, files: context.files)
      if let file, !file.isEmpty { return file }
      let cause = file == nil ? "\(FileError(path: path, reason: .notFound))" : "\(path) contains no settings"
      guard isOptional else {
        let remedy = file == nil ? "correct the path" : "write them, or {} for none"
        throw ConfigurationProblem(at: .flag("config"), cause, remedy: remedy)
      }
      context.warn("--config: \(cause); using only flags and variables")
    } catch {
      context.problems.append(error)
    }
    return nil
  }

  /// Returns warnings about settings that have no effect in this program, or because of other settings.
  private func warnings(about configuration: AgentConfiguration, given: [String: ConfigNode]) -> [Explanation] {
    var warnings: [Explanation] = []
    if !configuration.isSidecar, given.keys.contains(where: SchedulerSettings.all.contains) {
      warnings.append(
        Explanation(
          "this program runs no jobs, but the configuration has settings of Dkron's scheduler",
          remedy: "do not replace a Dkron node with it"))
    }
    if !configuration[Settings.retryJoin].isEmpty, let join = given[Settings.joinOnce.key] {
      warnings.append(Explanation("\(join.origin): join has no effect, because retry-join is set"))
    }
    let membership = configuration[Settings.membership]
    // These are not errors, because nodes with different memberships may share a file.
    let unused = Settings.all.filter { !$0.memberships.contains(membership) }.compactMap { setting in
      given[setting.key].flatMap { $0.isNull ? nil : "\(setting.key) (\($0.origin))" }
    }
    if !unused.isEmpty {
      let remedy: String =
        switch membership {
        case .serf: "configure the Serf agent instead"
        case .sidecar: "configure the program instead"
        case .gossip, .stub: ""
        }
      warnings.append(
        Explanation("ignored with membership \(membership.rawValue): \(unused.joined(separator: ", "))", remedy: remedy)
      )
    }
    return warnings
  }
}

/// The inputs for reading the settings, and the problems found so far.
struct ConfigurationContext: Sendable {
  let environment: Environment
  let files: any FileSystem
  /// Reads only the files of this user and of root.
  let ownFiles: any FileSystem
  let registry: ProviderRegistry
  /// Whether to accept `@file:` and `@env:` references without reading them.
  var skipsReferences: Bool
  let validator: EntryValidator

  var problems: [ConfigurationProblem] = []
  var warnings: [Explanation] = []
  /// Flags that contain a secret. Every user of the machine can read them.
  var exposedFlags: [String] = []
  /// Options with a secret in the cloud queries of flags, for example `--retry-join (secret_access_key)`.
  var exposedOptions: [String] = []

  mutating func warn(_ cause: String, remedy: String = "") { warnings.append(Explanation(cause, remedy: remedy)) }

  /// Adds one warning about unknown settings and those of Dkron's scheduler, if there are any.
  mutating func warn(ignored names: [String], in path: String? = nil) {
    if names.isEmpty { return }
    warn("\(path.map { "\($0): " } ?? "")ignored settings: \(names.joined(separator: ", "))")
  }
}
