import JoinPrimitives
import LocalSystem

/// Adapts the settings to a sidecar, which shares its machine, and perhaps a file, with another program.
struct SidecarSource {
  /// The settings that a sidecar takes from Dkron's file.
  private static let usedKeys: Set<String> = [Settings.encrypt.key, Settings.bindAddress.key]
  /// The folder and the port, which two programs cannot share.
  private static let resourceKeys: [String] = [Settings.dataDirectory.key, Settings.httpAddress.key]

  /// The file that `sidecar-dkron-config` names.
  private let dkronFile: Result<ConfigFile?, ConfigurationProblem>
  /// Whether that is the configuration file too.
  private let isFileShared: Bool
  /// The path of the configuration file.
  private let ownPath: String?

  /// Reads Dkron's file. `file` is the configuration file. Returns nil for another membership.
  init?(_ given: [String: ConfigNode], file: ConfigFile?, _ context: ConfigurationContext) {
    guard Self.value(of: Settings.membership, in: given, context) == .sidecar else { return nil }
    dkronFile = Result { () throws(ConfigurationProblem) in try Self.openDkronFile(given, context) }
    isFileShared = if let file, let other = try? dkronFile.get() { file.isSame(as: other) } else { false }
    ownPath = file?.path
  }

  /// Returns Dkron's file with the settings for which the sidecar has no value of its own; nil without such a file.
  func followedFile(_ given: [String: ConfigNode]) -> FollowedFile? {
    let named: String? = (try? dkronFile.get())?.path
    guard let path = named ?? (Self.hasSchedulerSettings(given) ? ownPath : nil) else { return nil }
    let hasOneFile = isFileShared || named == nil
    func isDkrons(_ key: String) -> Bool { given[key].map { $0.isNull || hasOneFile && $0.origin.isFile } ?? true }
    var keys: Set<String> = []
    if isDkrons(Settings.encrypt.key) { keys.insert(Settings.encrypt.key) }
    if isDkrons(Settings.bindAddress.key) {
      if hasOneFile { keys.insert(Settings.bindAddress.key) }
      if given[Settings.sidecarAddress.key]?.isNull ?? true { keys.insert(Settings.sidecarAddress.key) }
    }
    return FollowedFile(path: path, keys: keys, repetition: (try? dkronFile.get()).flatMap(Self.repetition))
  }

  /// Reads the present values of the settings that follow Dkron's file. There are none while that is empty.
  static func values(
    in followed: FollowedFile, _ context: ConfigurationContext
  ) throws(ConfigurationProblem) -> (values: [String: SettingValue], repetition: Explanation?) {
    guard let file = try ConfigFile.open(followed.path, at: .default, files: context.files) else {
      throw ConfigurationProblem(
        at: .default, "\(FileError(path: followed.path, reason: .notFound))", remedy: "restore it")
    }
    let fields = try FileSource.fields(of: file, uniqueKeys: usedKeys) ?? []
    if fields.isEmpty { return ([:], nil) }
    var nodes = Self.nodes(of: fields)
    nodes[Settings.sidecarAddress.key] = nodes[Settings.bindAddress.key]
    var context = context
    var values: [String: SettingValue] = [:]
    for setting in Settings.all where followed.keys.contains(setting.key) {
      do throws(ValueError) {
        values[setting.key] = try setting.evaluate(nodes[setting.key], &context)
      } catch {
        throw ConfigurationProblem(error, at: nodes[setting.key]?.origin, key: setting.key)
      }
    }
    return (values, repetition(in: file))
  }

  /// Adds the defaults of a sidecar to the given values.
  func complete(_ given: inout [String: ConfigNode], _ context: inout ConfigurationContext) {
    removeDkronResources(from: &given, &context)
    let dkron: [String: ConfigNode] = dkronValues(&context)
    let defaults: [String: ConfigNode?] = [
      Settings.encrypt.key: dkron[Settings.encrypt.key],
      Settings.sidecarAddress.key: given[Settings.bindAddress.key] ?? dkron[Settings.bindAddress.key],
      Settings.httpAddress.key: ConfigNode(.scalar(":\(MembershipChoice.sidecar.httpPort)"), at: .default),
    ]
    given.merge(defaults.compactMapValues(\.self)) { own, fallback in
      own.isNull && fallback.origin != .default ? fallback : own
    }
  }

  /// Returns nil for an invalid value, which the loader reports later.
  private static func value<Value>(
    of setting: Setting<Value>, in given: [String: ConfigNode], _ context: ConfigurationContext
  ) -> Value? {
    var context: ConfigurationContext = context
    return (try? setting.untyped.evaluate(given[setting.key], &context))?.value as? Value
  }

  /// Removes the folder and the port of a configuration file that is also Dkron's, or has settings of the scheduler.
  func removeDkronResources(from given: inout [String: ConfigNode], _ context: inout ConfigurationContext) {
    guard isFileShared || Self.hasSchedulerSettings(given) else { return }
    for key in Self.resourceKeys {
      guard let origin = given[key]?.origin, origin.isFile else { continue }
      given[key] = nil
      context.warn(
        "\(origin): ignored \(key), because this is Dkron's file", remedy: "give the sidecar its own --\(key)")
    }
  }

  private static func hasSchedulerSettings(_ given: [String: ConfigNode]) -> Bool {
    given.contains { SchedulerSettings.all.contains($0.key) && $0.value.origin.isFile }
  }

  private static func openDkronFile(
    _ given: [String: ConfigNode], _ context: ConfigurationContext
  ) throws(ConfigurationProblem) -> ConfigFile? {
    guard case let path?? = value(of: Settings.sidecarDkronConfig, in: given, context) else { return nil }
    let origin: SettingOrigin = given[Settings.sidecarDkronConfig.key]?.origin ?? .default
    let file: ConfigFile? = try ConfigFile.open(path, at: origin, files: context.files)
    if file != nil || context.skipsReferences { return file }
    throw ConfigurationProblem(
      at: origin, "\(FileError(path: path, reason: .notFound))", remedy: "correct \(Settings.sidecarDkronConfig.key)")
  }

  /// Returns the values of Dkron's file by key. Mistakes in other settings are Dkron's own matter.
  private func dkronValues(_ context: inout ConfigurationContext) -> [String: ConfigNode] {
    do throws(ConfigurationProblem) {
      guard let file = try dkronFile.get() else { return [:] }
      let fields: [ConfigField] = try FileSource.fields(of: file, uniqueKeys: Self.usedKeys) ?? []
      if let repetition = Self.repetition(in: file) { context.warnings.append(repetition) }
      return Self.nodes(of: fields)
    } catch {
      context.problems.append(error)
      return [:]
    }
  }

  private static func nodes(of fields: [ConfigField]) -> [String: ConfigNode] {
    Dictionary(fields.filter { !$0.value.isEmpty }.map { ($0.key.lowercased(), $0.value) }) { $1 }
  }

  /// Returns the warning if a YAML file that is otherwise valid repeats a key. Dkron then starts without the file's key
  /// and address. In JSON, it takes the last value.
  private static func repetition(in file: ConfigFile) -> Explanation? {
    do {
      if !file.isJSON { _ = try file.parse() }
      return nil
    } catch {
      let explanation = error.explanation
      return Explanation(
        explanation.cause, remedy: "\(explanation.remedy), or Dkron 3.2 and later ignore the whole file")
    }
  }
}
