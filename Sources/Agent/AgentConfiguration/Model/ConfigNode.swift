import YAMLTree

/// A value from the configuration file, a variable or a flag, with its origin.
///
/// It may contain secrets, so it prints only its kind.
struct ConfigNode: Sendable {
  enum Content: Sendable {
    /// `null`, or nothing after the key.
    case null
    /// A string, or a number or Boolean as it is written.
    case scalar(String)
    case sequence([ConfigNode])
    case mapping([ConfigField])
  }

  let content: Content
  let origin: SettingOrigin

  init(_ content: Content, at origin: SettingOrigin) {
    self.content = content
    self.origin = origin
  }

  var isNull: Bool { if case .null = content { true } else { false } }

  /// Whether the value is null, whitespace, an empty list or an empty mapping.
  var isEmpty: Bool {
    switch content {
    case .null: true
    case .scalar(let text): text.trimmed.isEmpty
    case .sequence(let items): items.isEmpty
    case .mapping(let fields): fields.isEmpty
    }
  }

  /// The kind of value as error messages name it, for example `a list`.
  var kind: String {
    switch content {
    case .null: "nothing"
    case .scalar: "a single value"
    case .sequence: "a list"
    // The word may be a password, so it is not shown.
    case .mapping: hasYAMLTag ? "an unquoted word that begins with '!'" : "a mapping"
    }
  }

  /// Whether the value is an unquoted word that begins with '!'. YAML reads it as the type of a value, and `YAMLReader`
  /// returns it as a key.
  var hasYAMLTag: Bool {
    if case .mapping(let fields) = content { fields.contains { $0.key.hasPrefix("!") } } else { false }
  }

  /// Returns an error at the origin of this value.
  func error(_ message: String, suggestion: String? = nil, remedy: String) -> ValueError {
    ValueError(message, suggestion: suggestion, remedy: remedy, at: origin)
  }
}

extension ConfigNode {
  /// Converts a value of a file. `origin` returns the origin for a position in that file.
  init(_ node: YAMLNode, origin: (FilePosition) -> SettingOrigin) {
    let content: Content =
      switch node.content {
      case .null: .null
      case .scalar(let text): .scalar(text)
      case .sequence(let items): .sequence(items.map { ConfigNode($0, origin: origin) })
      case .mapping(let fields):
        .mapping(
          fields.map {
            ConfigField(key: $0.key, keyOrigin: origin($0.position), value: ConfigNode($0.value, origin: origin))
          })
      }
    self.init(content, at: origin(node.position))
  }
}

/// A key with its value.
struct ConfigField: Sendable {
  let key: String
  let keyOrigin: SettingOrigin
  let value: ConfigNode
}

extension ConfigNode: CustomStringConvertible, CustomReflectable {
  var description: String { kind }
  var customMirror: Mirror { Mirror(self, children: ["kind": kind]) }
}

extension ConfigField: CustomStringConvertible, CustomReflectable {
  /// The kind of the value. The key is not shown, because in an invalid file it may contain a secret.
  var description: String { "a key with \(value)" }
  var customMirror: Mirror { Mirror(self, children: ["value": value]) }
}
