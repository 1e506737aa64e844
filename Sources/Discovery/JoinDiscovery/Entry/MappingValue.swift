import JoinPrimitives

/// A value in a mapping that describes a cloud query, for example `{provider: aws, tag_key: role}`.
///
/// Its description does not contain the value.
package enum MappingValue: Sendable {
  /// A single value.
  case text(String)
  /// The values of a list option.
  case list([String])
  /// Several keys with the same prefix: `tag: {role: server}` means `tag.role=server`.
  case mapping([(key: String, value: MappingValue)])
}

extension MappingValue: CustomStringConvertible, CustomReflectable {
  /// An ellipsis, because the value may be a secret.
  package var description: String { EntryMask.ellipsis }
  /// A mirror without children.
  package var customMirror: Mirror { Mirror(self, children: []) }
}

extension JoinEntry {
  private static let depthLimit = 8

  /// Creates a cloud query from a mapping in a configuration file.
  package init(
    mapping fields: [(key: String, value: MappingValue)], using registry: ProviderRegistry = ProviderRegistry([])
  ) throws(EntryError) {
    var declaration: ProviderDeclaration?
    if case .text(let name)? = fields.first(where: { $0.key == "provider" })?.value {
      declaration = registry.provider(named: name)?.declaration
    }
    // `EntryValidator` reports unknown keys, so they may contain lists here.
    let pairs = try Self.pairs(in: fields, prefix: "", depth: 0) { declaration?.option(for: $0)?.isList ?? true }
    for pair in pairs {
      guard let stray = pair.key.strayCharacter ?? pair.value.strayCharacter else { continue }
      let key = EntryMask(registry, pairs: pairs).redactedKey(pair.key)
      throw EntryError(
        .malformed, "\(key) begins or ends with \(stray.nameInMessages)",
        remedy: "remove it; if it belongs to the value, write the entry as text, with \" around that value")
    }
    let text = pairs.map(\.queryText).joined(separator: " ")
    self = try EntryParser(text: text, registry: registry).parseQuery()
  }

  private static func pairs(
    in fields: [(key: String, value: MappingValue)], prefix: String, depth: Int, allowsList: (String) -> Bool
  ) throws(EntryError) -> [EntryPair] {
    if depth > depthLimit {
      throw EntryError(
        .malformed, "the mapping is nested more than \(depthLimit) levels deep",
        remedy: "write each option as key: value")
    }
    var pairs: [EntryPair] = []
    for (name, value) in fields {
      let key = prefix + name
      switch value {
      case .text(let text): pairs.append(EntryPair(key: key, value: text))
      case .list(let items):
        if !allowsList(key) {
          throw EntryError(.badValue, "\(key) takes a single value, not a list", remedy: "write \(key): VALUE")
        }
        pairs.append(EntryPair(key: key, value: ListValue.join(items)))
      case .mapping(let fields):
        pairs += try Self.pairs(in: fields, prefix: "\(key).", depth: depth + 1, allowsList: allowsList)
      }
    }
    return pairs
  }
}
