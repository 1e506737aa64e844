import JoinDiscovery
import JoinPrimitives
import LocalSystem

/// Finds the slips that have left an agent without its gossip key, or without entries.
///
/// Such an agent would look healthy, although it lets everyone join, or runs as a cluster of one.
struct LostSetting {
  /// `encrypt` or `retry-join`.
  let setting: AnySetting
  /// The configuration file that was read.
  let file: ConfigFile?
  /// The values of all sources by key.
  let given: [String: ConfigNode]
  let configuration: AgentConfiguration
  let context: ConfigurationContext

  /// One problem for each slip. There is none if a flag or variable says `[]`, which overrides all other places.
  var problems: [ConfigurationProblem] {
    if let own = given[setting.key], !own.origin.isFile, !Self.isBlank(own) { return [] }
    let inFile = file.flatMap { try? FileSource.fields(of: $0) } ?? []
    let overriding = given.filter { !$0.value.origin.isFile && $0.key != setting.key }.sorted { $0.key < $1.key }
      .map { ConfigField(key: $0.key, keyOrigin: $0.value.origin, value: $0.value) }
    let ownFlags = configuration.arguments.flags.filter { $0.key == setting.key }.flatMap(\.texts)
    let emptyFlag = ownFlags.contains(where: Self.isBlank) ? [emptiness(at: .flag(setting.flag))] : []
    return (inFile + overriding).compactMap(problem) + emptyFlag + inVariables + inUnreadFiles
  }

  var isKey: Bool { setting.kind == .keys }

  func problem(at origin: SettingOrigin?, _ cause: String, remedy: String) -> ConfigurationProblem {
    let harm = isKey ? "gossip might not be encrypted" : "this node would run alone"
    return ConfigurationProblem(at: origin, "\(cause), so \(harm)", remedy: remedy)
  }

  private func emptiness(at origin: SettingOrigin) -> ConfigurationProblem {
    let remedy =
      isKey ? "set the key of the other members, or remove it if they have none" : "give an entry, or [] for none"
    return problem(at: origin, "\(setting.key) is empty", remedy: remedy)
  }

  // MARK: - Settings

  /// Returns the slip in a setting at the top level, which may be unknown.
  func problem(in field: ConfigField) -> ConfigurationProblem? {
    let known = Settings.named(field.key)?.key ?? SchedulerSettings.named(field.key)
    switch known ?? Settings.suggestion(for: field.key) {
    case setting.key?:
      // The packages ship `retry-join:` without a value.
      return (field.value.isNull ? isKey : Self.isBlank(field.value)) ? emptiness(at: field.keyOrigin) : nil
    case Settings.tags.key?:
      let tag = (try? field.value.tags())?.first { isOwnName($0.key) && isValid($0.value) }
      return tag.map { misplacement(of: $0.key, at: TagRules.origin(of: $0.key, in: field.value), in: field) }
    case "keyring-file"?, Settings.sidecarKeyRingFile.key?:
      guard isKey, !field.value.isEmpty else { return nil }
      let remedy = "set encrypt to @file: with the path of that file"
      return problem(at: field.keyOrigin, "this agent does not read \(field.shownKey)", remedy: remedy)
    default: break
    }
    let inner = field.value.allFields
    if let lost = inner.first(where: { isOwnName($0.key) && !$0.value.isOff }), !field.isForOtherTools {
      return misplacement(of: lost.shownKey, at: lost.keyOrigin, in: field)
    }
    guard isKey, known == nil, let lost = ([field] + inner).first(where: { holdsKey($0.value) }) else { return nil }
    let remedy = "write it as encrypt at the top level of the file, or remove it"
    return problem(at: lost.keyOrigin, "the agent does not read a key from '\(lost.shownKey)'", remedy: remedy)
  }

  private func misplacement(of name: String, at origin: SettingOrigin, in block: ConfigField) -> ConfigurationProblem {
    let remedy = origin.isFile ? "move it to the top level of the file" : "set it with \(setting.variable)"
    return problem(at: origin, "'\(name)' is inside '\(block.shownKey)'", remedy: remedy)
  }

  func isOwnName(_ name: String) -> Bool { Settings.named(name)?.key == setting.key }

  /// Returns whether the setting would accept a value. References are not read.
  private func isValid(_ text: String) -> Bool {
    var context = context
    context.skipsReferences = true
    let value = try? setting.evaluate(ConfigNode(.scalar(text), at: .default), &context)
    return value != nil && context.problems.isEmpty && !Self.isBlank(text)
  }

  /// Returns whether a value is a gossip key, or refers to one. A hexadecimal ID would also be valid, but is none.
  private func holdsKey(_ node: ConfigNode) -> Bool {
    var context = context
    guard let keys = (try? setting.evaluate(node, &context))?.value as? Secret else { return false }
    return keys.reveal().split(separator: ",").allSatisfy(Secret.looksLikeGossipKey)
  }

  /// Returns whether a value is what a template leaves of a missing one. An empty list is meant that way.
  private static func isBlank(_ text: String) -> Bool {
    QuotedText.string(in: text)?.filter { !$0.isWhitespace } != "[]"
      && text.allSatisfy { $0.isWhitespace || ",\"'[]".contains($0) }
  }

  private static func isBlank(_ node: ConfigNode) -> Bool {
    if case .sequence(let items) = node.content { return !items.isEmpty && items.allSatisfy(isBlank) }
    return node.isNull || (try? node.uncheckedString()).map(isBlank) == true
  }

  // MARK: - Variables

  private var inVariables: [ConfigurationProblem] {
    let own = setting.variable
    return context.environment.variables.filter(isMeantForSetting).keys.sorted().map { name in
      let origin = SettingOrigin.variable(Secret.withoutGossipKeys(name).excerpt(limit: 60))
      if name == own { return emptiness(at: origin) }
      let remedy = isKey && name == "\(own)_FILE" ? "set \(own) to @file: with that path" : "rename it to \(own)"
      return problem(at: origin, "the agent does not read this variable", remedy: "\(remedy), or remove it")
    }
  }

  /// Returns whether a variable is the setting's own and empty, or whether its name begins with or misspells that one.
  private func isMeantForSetting(variable name: String, _ value: String) -> Bool {
    if name == setting.variable { return Self.isBlank(value) }
    // A pod may have thousands of variables.
    if ServiceLink.isServiceLink(name, value: value) { return false }
    let (letters, own) = (Settings.canonical(name), Settings.canonical(setting.variable))
    let isSimilar =
      letters.hasPrefix(own) || abs(letters.count - own.count) <= 2 && editDistance(letters, own) <= 2
      || name.hasPrefix("DKRON_") && Settings.suggestion(for: name) == setting.key
    return isSimilar && (value.isEmpty || !ConfigNode(.scalar(value), at: .default).isOff)
      && !configuration.entries.contains { $0.entry.pairs.contains { $0.value == "@env:\(name)" } }
  }
}

extension ConfigNode {
  /// The fields at any depth, except those for other tools.
  fileprivate var allFields: [ConfigField] {
    switch content {
    case .null, .scalar: []
    case .sequence(let items): items.flatMap(\.allFields)
    case .mapping(let fields): fields.filter { !$0.isForOtherTools }.flatMap { [$0] + $0.value.allFields }
    }
  }

  /// Whether the value is empty or false.
  fileprivate var isOff: Bool { isEmpty || (try? boolean()) == false }
}
