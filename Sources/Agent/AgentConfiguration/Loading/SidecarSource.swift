import JoinDiscovery

/// Adapts the settings to a sidecar, which shares its machine, and perhaps a file, with another program.
enum SidecarSource {
  /// Adds the defaults of a sidecar to the given values. Does nothing for another membership.
  static func complete(_ given: inout [String: ConfigNode], _ context: inout ConfigurationContext) {
    guard isSidecar(given, context) else { return }
    removeDkronResources(from: &given, &context)
    let dkron: [String: ConfigNode] =
      value(of: Settings.sidecarDkronConfig, in: given, context).flatMap { $0 }.map { read($0, given, &context) } ?? [:]
    let defaults: [String: ConfigNode?] = [
      Settings.encrypt.key: dkron[Settings.encrypt.key],
      Settings.sidecarAddress.key: given[Settings.bindAddress.key] ?? dkron[Settings.bindAddress.key],
      Settings.httpAddress.key: ConfigNode(.scalar(":\(MembershipChoice.sidecar.httpPort)"), at: .default),
    ]
    given.merge(defaults.compactMapValues(\.self)) { own, fallback in
      own.isNull && fallback.origin != .default ? fallback : own
    }
  }

  private static func isSidecar(_ given: [String: ConfigNode], _ context: ConfigurationContext) -> Bool {
    value(of: Settings.membership, in: given, context) == .sidecar
  }

  /// Returns nil for an invalid value, which the loader reports later.
  private static func value<Value>(
    of setting: Setting<Value>, in given: [String: ConfigNode], _ context: ConfigurationContext
  ) -> Value? {
    var context: ConfigurationContext = context
    return (try? setting.untyped.evaluate(given[setting.key], &context))?.value as? Value
  }

  /// Removes the folder and the port that a file with settings of the scheduler names. Dkron needs them itself.
  /// Does nothing for another membership.
  static func removeDkronResources(
    from given: inout [String: ConfigNode], _ context: inout ConfigurationContext
  ) {
    guard isSidecar(given, context),
      given.contains(where: { SchedulerSettings.all.contains($0.key) && $0.value.origin.isFile })
    else { return }
    for key in [Settings.dataDirectory.key, Settings.httpAddress.key] {
      guard let origin = given[key]?.origin, origin.isFile else { continue }
      given[key] = nil
      context.warnings.append(
        "\(origin): ignored \(key), because this is Dkron's file; give the sidecar its own --\(key)")
    }
  }

  /// Returns the values of Dkron's file by key. Mistakes in other settings are Dkron's own matter.
  private static func read(
    _ path: String, _ given: [String: ConfigNode], _ context: inout ConfigurationContext
  ) -> [String: ConfigNode] {
    let origin: SettingOrigin = given[Settings.sidecarDkronConfig.key]?.origin ?? .default
    do throws(ConfigurationProblem) {
      guard let file = try ConfigFile.open(path, at: origin, files: context.files) else {
        if context.skipsReferences { return [:] }
        throw ConfigurationProblem(
          at: origin, "\(FileError(path: path, reason: .notFound))",
          remedy: "correct \(Settings.sidecarDkronConfig.key)")
      }
      let usedKeys: Set<String> = [Settings.encrypt.key, Settings.bindAddress.key]
      let fields: [ConfigField] = try FileSource.fields(of: file, uniqueKeys: usedKeys) ?? []
      warnOfRepeatedKey(in: file, &context)
      return Dictionary(fields.filter { !$0.value.isEmpty }.map { ($0.key.lowercased(), $0.value) }) { $1 }
    } catch {
      context.problems.append(error)
      return [:]
    }
  }

  /// Warns if a YAML file that is otherwise valid repeats a key. Dkron then starts without the file's key and address.
  /// In JSON, it takes the last value.
  private static func warnOfRepeatedKey(in file: ConfigFile, _ context: inout ConfigurationContext) {
    do {
      if !file.isJSON { _ = try file.parse() }
    } catch {
      context.warnings.append("\(error), or Dkron 3.2 and later ignore the whole file")
    }
  }
}
