import JoinPrimitives
import YAMLTree

/// Reads settings from the configuration file.
enum FileSource {
  /// Returns the values by key; nil if the file contains no settings. Unknown keys and those of Dkron's scheduler cause
  /// one warning. Duplicate keys and misspelled ones are errors.
  static func read(_ file: ConfigFile, _ context: inout ConfigurationContext) -> [String: ConfigNode]? {
    do throws(ConfigurationProblem) {
      guard let fields = try fields(of: file) else {
        context.warn("\(file.path) contains no settings")
        return nil
      }
      return fields.isEmpty ? nil : values(of: fields, in: file, &context)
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
            remedy: "keep one of the two"))
      } else if isAlias || nodes[setting.key] == nil {
        // As in Dkron, `tag` overrides `tags`.
        nodes[setting.key] = field.value
      }
    }
    context.warn(ignored: unused, in: file.path)
    return nodes
  }
}

extension FileSource {
  /// Returns a warning if the file has `retry-join` below the tags or inside a block that is ignored.
  static func warningAboutMisplacedEntries(in file: ConfigFile) -> Explanation? {
    for block in (try? fields(of: file)) ?? [] where !block.isForOtherTools {
      guard [nil, Settings.tags.key].contains(Settings.named(block.key)?.key), let field = retryJoin(in: block.value)
      else { continue }
      return Explanation(
        "\(field.keyOrigin): \(field.shownKey) is inside '\(block.shownKey)', so it gives no entries",
        remedy: "move it to the top level of the file")
    }
    return nil
  }

  /// Returns the first `retry-join` with a value, at any depth.
  private static func retryJoin(in node: ConfigNode) -> ConfigField? {
    switch node.content {
    case .null, .scalar: break
    case .sequence(let items):
      for item in items {
        if let found = retryJoin(in: item) { return found }
      }
    case .mapping(let fields):
      for field in fields where !field.isForOtherTools && !field.value.isEmpty {
        if Settings.named(field.key)?.key == Settings.retryJoin.key { return field }
        if let found = retryJoin(in: field.value) { return found }
      }
    }
    return nil
  }
}

extension ConfigField {
  /// Whether the key is `$schema`, which editors read, or has the prefix `x-`, and so only defines YAML anchors.
  fileprivate var isForOtherTools: Bool { key == "$schema" || key.hasPrefix("x-") }

  /// The part of the key that messages may show.
  var shownKey: String { YAMLField.excerpt(of: key) }

  fileprivate var line: String { if case .file(_, let position) = keyOrigin { "line \(position.line)" } else { "" } }
}
