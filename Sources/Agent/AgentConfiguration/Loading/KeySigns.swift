import JoinCryptography
import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// Finds what shows that a gossip key was meant, in settings that have none.
///
/// An agent that ignored such a sign would let everyone join, while its operator believes that gossip is encrypted.
struct KeySigns {
  /// The configuration file that was read.
  let file: ConfigFile?
  let flags: [FlagValue]
  /// The value of `--config`.
  let configFile: String?
  /// The values of all sources by key.
  let given: [String: ConfigNode]
  let context: ConfigurationContext

  /// One problem for each sign.
  var problems: [ConfigurationProblem] {
    let fields = file.flatMap { try? FileSource.fields(of: $0) } ?? []
    let overriding = given.filter { !$0.value.origin.isFile && $0.key != "config" }.sorted { $0.key < $1.key }
      .map { ConfigField(key: $0.key, keyOrigin: $0.value.origin, value: $0.value) }
    return (fields + overriding).compactMap(sign) + inVariables + inUnreadFiles
  }

  static func sign(at origin: SettingOrigin?, _ cause: String, remedy: String) -> ConfigurationProblem {
    ConfigurationProblem(at: origin, "\(cause), so gossip might not be encrypted", remedy: remedy)
  }

  // MARK: - Settings

  /// Returns the sign in a setting, which may be unknown.
  func sign(in setting: ConfigField) -> ConfigurationProblem? {
    let key = Settings.named(setting.key)?.key ?? SchedulerSettings.named(setting.key)
    switch key {
    case Settings.encrypt.key?:
      let remedy = "set the key of the other members, or remove the line if they have none"
      return Self.sign(at: setting.value.origin, "encrypt has no value", remedy: remedy)
    case Settings.tags.key?: return sign(inTags: setting.value)
    case "keyring-file"?, Settings.sidecarKeyRingFile.key?:
      let remedy = "set encrypt to @file: with the path of that file"
      return setting.value.isEmpty
        ? nil : Self.sign(at: setting.keyOrigin, "this agent does not read \(setting.shownKey)", remedy: remedy)
    // Entries have their own checks, and these settings have secrets of their own.
    case Settings.retryJoin.key?, Settings.joinOnce.key?, Settings.serfRPCAuth.key?: return nil
    case let key? where SchedulerSettings.secrets.contains(key) && !setting.value.isMapping: return nil
    default: break
    }
    guard let field = keyField(in: setting, isKnown: key != nil) else { return nil }
    if field.keyOrigin != setting.keyOrigin {
      return Self.sign(
        at: field.keyOrigin, "'\(field.shownKey)' is inside '\(setting.shownKey)'",
        remedy: "write the key as encrypt at the top level of the file")
    }
    return Self.sign(
      at: setting.keyOrigin, "the agent does not read a key from '\(setting.shownKey)'",
      remedy: "set encrypt instead, or remove it")
  }

  private func sign(inTags node: ConfigNode) -> ConfigurationProblem? {
    let tags = (try? node.tags()) ?? [:]
    let found = tags.sorted { $0.key < $1.key }.first { name, value in
      if Settings.named(name)?.key == Settings.encrypt.key { return Self.boolean(value) == nil }
      // Other tags may have a public key or a digest as their value.
      let isSecret = Self.suggestsKey(name) || Secret.isSecretName(name) && !name.lowercased().contains("pub")
      return isSecret && holdsKey(value, named: name) || TagRules.hasStrayKey(name, value)
        || Secret.hasStrayGossipKey(value)
    }
    return found.map {
      Self.sign(
        at: TagRules.origin(of: $0.key, in: node), "a tag seems to have the gossip key",
        remedy: "set encrypt instead, or rename the tag")
    }
  }

  /// Returns the first field, at any depth, whose name or value suggests a key.
  private func keyField(in field: ConfigField, isKnown: Bool = false) -> ConfigField? {
    if !isKnown, Self.suggestsKey(field.key), (try? field.value.boolean()) != false { return field }
    switch field.value.content {
    case .null: return Secret.looksLikeGossipKey(field.key) ? field : nil
    case .scalar(let text):
      // A known setting may have a random name or token, but hardly one that ends like a key.
      let isPlausible = !isKnown || text.contains("=") || field.key.lowercased().hasSuffix("file")
      return isPlausible && holdsKey(text, named: field.key) ? field : nil
    case .mapping(let fields): return fields.compactMap { keyField(in: $0) }.first
    case .sequence(let items):
      let fields = items.map { ConfigField(key: field.key, keyOrigin: field.keyOrigin, value: $0) }
      return fields.compactMap { keyField(in: $0, isKnown: isKnown) }.first
    }
  }

  // MARK: - Variables

  private var inVariables: [ConfigurationProblem] {
    let own = Settings.encrypt.untyped.variable
    return context.environment.variables.filter(isMeantForKey).keys.sorted().map { name in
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
    // A pod may have thousands of variables, so this first test compares bytes.
    let words = name.lowercased().utf8.split(separator: UInt8(ascii: "_"))
    let isRelated = ["dk", "enc", "gossip"].contains { start in words.contains { $0.starts(with: start.utf8) } }
    guard isRelated, !ServiceLink.isServiceLink(name, value: value), Self.boolean(value) != false else { return false }
    let letters = name.lowercased().filter(\.isLetter)
    if letters.contains("dkronencrypt") { return true }
    if letters.hasPrefix("dkron") {
      let key = String(letters.dropFirst("dkron".count))
      let isKnown = Settings.named(key) != nil || SchedulerSettings.named(key) != nil
      return !isKnown && (Self.suggestsKey(key) || holdsKey(value, named: key))
    }
    // The variables of other programs may hold keys too.
    if editDistance(letters, "dkronencrypt") <= 2 { return true }
    let isAboutGossip = letters.contains("gossip") || letters.hasPrefix("serfenc")
    return holdsKey(value, named: name) && (isAboutGossip || Settings.suggestion(for: name) == Settings.encrypt.key)
  }

  // MARK: - Names and values

  /// Returns whether the name of a setting may be meant as `encrypt`.
  private static func suggestsKey(_ name: String) -> Bool {
    ["encrypt", "gossipkey", "keyring"].contains(where: Settings.canonical(name).contains)
      || Settings.suggestion(for: name) == Settings.encrypt.key
  }

  /// Returns whether a value has a word that looks like a gossip key, or refers to a file or variable with only keys.
  private func holdsKey(_ text: String, named name: String) -> Bool {
    let isPath = name.lowercased().hasSuffix("file") && !text.hasPrefix("@")
    guard let reference = try? ValueReference(parsing: isPath ? "@file:\(text)" : text), !reference.isLiteral else {
      return Secret.withoutGossipKeys(text) != text
    }
    let value = (try? reference.resolve(environment: context.environment, files: context.files)) ?? text
    return (try? GossipKeyText.keys(in: Secret(value))) != nil && Secret.withoutGossipKeys(value) != value
  }

  private static func boolean(_ text: String) -> Bool? { try? ConfigNode(.scalar(text), at: .default).boolean() }
}

extension ConfigNode {
  fileprivate var isMapping: Bool { if case .mapping = content { true } else { false } }
}
