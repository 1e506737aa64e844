import YAMLTree

/// Reads settings from the configuration file.
enum FileSource {
  /// Returns the values by key. Unknown keys and those of Dkron's scheduler cause one warning. Duplicate keys and
  /// misspelled ones are errors.
  static func read(_ file: ConfigFile, _ context: inout ConfigurationContext) -> [String: ConfigNode] {
    do throws(ConfigurationProblem) {
      return values(of: try fields(of: file) ?? [], in: file, &context)
    } catch {
      context.problems.append(error)
      return [:]
    }
  }

  /// Returns the keys of a file with their values; nil if it contains only comments and whitespace.
  static func fields(
    of file: ConfigFile, uniqueKeys: Set<String>? = nil
  ) throws(ConfigurationProblem) -> [ConfigField]? {
    guard let root = try file.parse(uniqueKeys: uniqueKeys), !root.isNull else { return nil }
    guard case .mapping(let fields) = root.content else {
      throw ConfigurationProblem(
        at: root.origin, "expected keys with values, found \(root.kind)", remedy: "write key: value")
    }
    return fields
  }

  private static func values(
    of fields: [ConfigField], in file: ConfigFile, _ context: inout ConfigurationContext
  ) -> [String: ConfigNode] {
    var nodes: [String: ConfigNode] = [:]
    var unused: [String] = []
    var fieldsByName: [String: ConfigField] = [:]
    let cutValue = CutValue(in: file)
    for field in fields where !field.isForOtherTools {
      guard let setting = Settings.named(field.key) else {
        if !field.value.isNull, let suggestion = Settings.suggestion(for: field.key) {
          context.problems.append(
            ConfigurationProblem(
              at: field.keyOrigin, "unknown key '\(field.shownKey)'", suggestion: suggestion, remedy: "correct the key")
          )
        } else {
          if let key = SchedulerSettings.named(field.key) { nodes[key] = field.value }
          unused.append("\(field.shownKey) (\(field.line))")
        }
        continue
      }
      if field.value.isEmpty && setting.emptyValue == .unset || field.value.isNull && setting.emptyValue == .off {
        continue
      }
      if let error = cutValue.error(in: field.value) {
        context.problems.append(ConfigurationProblem(error, at: field.keyOrigin, key: setting.key))
        continue
      }
      let name = Settings.canonical(field.key)
      let isAlias = name != Settings.canonical(setting.key)
      if let earlier = fieldsByName.updateValue(field, forKey: name) {
        context.problems.append(
          ConfigurationProblem(
            at: field.keyOrigin, "'\(field.key)' is the same key as '\(earlier.key)' on \(earlier.line)",
            remedy: "write it once, and put several values into one list"))
      } else if isAlias || nodes[setting.key] == nil {
        // As in Dkron, `tag` overrides `tags`.
        nodes[setting.key] = field.value
      }
    }
    context.warn(ignored: unused, in: file.path)
    return nodes
  }
}

extension ConfigField {
  /// Whether the key is `$schema`, which editors read, or has the prefix `x-`, and so only defines YAML anchors.
  var isForOtherTools: Bool { key == "$schema" || key.hasPrefix("x-") }

  /// The part of the key that messages may show.
  var shownKey: String { YAMLField.excerpt(of: key) }

  fileprivate var line: String { if case .file(_, let position) = keyOrigin { "line \(position.line)" } else { "" } }
}
