import JoinDiscovery
import JoinPrimitives

/// Finds what shows that a gossip key was meant, in settings that have none.
///
/// An agent that ignored such a sign would let everyone join, while its operator believes that gossip is encrypted.
struct KeySigns {
  /// The path that Dkron's Helm chart passes with `--config`, although it creates no such file.
  private static let chartPath: String = "/etc/dkron/dkron.yaml"

  /// The configuration file that was read.
  let file: ConfigFile?
  let flags: [FlagValue]
  /// The value of `--config`.
  let configFile: String?
  /// The values of all sources by key.
  let given: [String: ConfigNode]
  /// The context after all settings were evaluated.
  let context: ConfigurationContext

  /// Returns whether the name of a setting may be meant as `encrypt`.
  static func suggestsKey(_ name: String) -> Bool {
    ["encrypt", "gossipkey", "keyring"].contains(where: Settings.canonical(name).contains)
      || Settings.suggestion(for: name) == Settings.encrypt.key
  }

  /// One problem for each sign.
  var problems: [ConfigurationProblem] { inSettings + inVariables + inFile + inUnreadFiles }

  private static func sign(at origin: SettingOrigin?, _ cause: String, remedy: String) -> ConfigurationProblem {
    ConfigurationProblem(at: origin, "\(cause), so gossip would not be encrypted", remedy: remedy)
  }

  // MARK: - Settings and variables

  private var inSettings: [ConfigurationProblem] {
    var signs: [ConfigurationProblem] = []
    if let node = given[Settings.encrypt.key] {
      let remedy = "set the key of the other members, or remove the line if they have none"
      signs.append(Self.sign(at: node.origin, "encrypt has no value", remedy: remedy))
    }
    if let origin = context.keyInTags {
      signs.append(Self.sign(at: origin, "the gossip key is among the tags", remedy: "move it out of the tags"))
    }
    for key in ["keyring-file", Settings.sidecarKeyRingFile.key] {
      guard let node = given[key], !node.isEmpty else { continue }
      let remedy = "set encrypt to @file: with the path of that file"
      signs.append(Self.sign(at: node.origin, "this agent does not read \(key)", remedy: remedy))
    }
    return signs
  }

  private var inVariables: [ConfigurationProblem] {
    let own = Settings.encrypt.untyped.variable
    return context.environment.variables.sorted { $0.key < $1.key }.compactMap { name, value in
      guard isMeantForKey(variable: name, value) else { return nil }
      let origin = SettingOrigin.variable(UntrustedText.excerpt(Secret.withoutGossipKeys(name), limit: 60))
      if name == own {
        let remedy = "set the key of the other members, or remove the variable if they have none"
        return Self.sign(at: origin, "the variable is empty", remedy: remedy)
      }
      let remedy = name.hasSuffix("_FILE") ? "set \(own) to @file: with that path" : "rename it to \(own), or remove it"
      return Self.sign(at: origin, "the agent does not read this variable", remedy: remedy)
    }
  }

  private func isMeantForKey(variable name: String, _ value: String) -> Bool {
    let letters = name.lowercased().filter(\.isLetter)
    guard letters.hasPrefix("dkron") else {
      // The variables of other programs may hold keys too.
      guard letters.contains("key") || letters.contains("enc") else { return false }
      return editDistance(letters, "dkronencrypt") <= 2
        || holdsKey(value) && Settings.suggestion(for: name) == Settings.encrypt.key
    }
    let key = String(name.drop { !$0.isLetter }.dropFirst("dkron".count))
    if Settings.named(key)?.key == Settings.encrypt.key { return true }
    if Self.isKnown(key) || ServiceLink.isServiceLink(name, value: value) { return false }
    return Self.suggestsKey(key) || holdsKey(value)
  }

  private static func isKnown(_ name: String) -> Bool {
    Settings.named(name) != nil || SchedulerSettings.named(name) != nil
  }

  /// Returns whether a value, or what it refers to, has a word that looks like a gossip key.
  private func holdsKey(_ text: String) -> Bool {
    let value = try? ValueReference(parsing: text).resolve(environment: context.environment, files: context.files)
    let words = (value ?? text).split { $0.isWhitespace || ",\"'".contains($0) }
    return words.contains(where: Secret.looksLikeGossipKey)
  }

  // MARK: - Files

  private var inFile: [ConfigurationProblem] {
    let fields = file.flatMap { try? FileSource.fields(of: $0) } ?? []
    return fields.filter { !Self.isKnown($0.key) }.compactMap { block in
      guard let field = keyField(in: block) else { return nil }
      if field.keyOrigin == block.keyOrigin {
        return Self.sign(
          at: block.keyOrigin, "the agent does not read '\(block.shownKey)'",
          remedy: "rename it to encrypt, or remove it")
      }
      return Self.sign(
        at: field.keyOrigin, "'\(field.shownKey)' is inside '\(block.shownKey)'",
        remedy: "write the key as encrypt at the top level of the file")
    }
  }

  /// Returns the first field, at any depth, whose name or value suggests a key.
  private func keyField(in field: ConfigField) -> ConfigField? {
    if Self.suggestsKey(field.key), (try? field.value.boolean()) != false { return field }
    switch field.value.content {
    case .null: return Secret.looksLikeGossipKey(field.key) ? field : nil
    case .scalar(let text): return holdsKey(text) ? field : nil
    case .mapping(let fields): return fields.compactMap(keyField).first
    case .sequence(let items):
      return items.compactMap { keyField(in: ConfigField(key: field.key, keyOrigin: field.keyOrigin, value: $0)) }.first
    }
  }

  private var inUnreadFiles: [ConfigurationProblem] {
    var signs = namedFiles.compactMap { path, origin in sign(forNamedFile: path, at: origin) }
    if let node = given[Settings.sidecarDkronConfig.key], let path = try? node.string(), hasKey(path) == true {
      let remedy = "set encrypt to that key, or use membership sidecar"
      signs.append(Self.sign(at: node.origin, "only a sidecar reads the key in this file", remedy: remedy))
    }
    // Whoever names a file that exists does not mean the default ones.
    if configFile != nil, file != nil { return signs }
    let paths = ConfigFile.likelyPaths(home: context.environment["HOME"]).filter { $0 != file?.path }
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
    let variables = context.environment.variables.filter { name, value in
      name.hasPrefix("DKRON_CONFIG") && !value.isEmpty && value != file?.path
        && !ServiceLink.isServiceLink(name, value: value)
    }
    return paths.map { ($0, .flag("config")) }
      + variables.sorted { $0.key < $1.key }.map { ($0.value, .variable($0.key.escapingControls)) }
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
        Settings.named(field.key)?.key == Settings.encrypt.key || !Self.isKnown(field.key) && keyField(in: field) != nil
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
