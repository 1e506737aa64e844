package import JoinPrimitives

/// An entry of `retry-join`: a host, a cloud query or an address template.
///
/// The grammar is the same in flags, environment variables and files. A query consists of `key=value` pairs, separated
/// by white space. Keys and values may be in double quotes, with the escapes of a Go string literal, or in single
/// quotes, without escapes.
package struct JoinEntry: Sendable, Hashable {
  /// The kind of an entry.
  package enum Kind: Sendable, Hashable {
    /// An address or a host name.
    case host(HostPort)
    /// A cloud query: the provider's name, and all pairs in order, including `provider=NAME`.
    case query(provider: String, pairs: [EntryPair])
    /// An address template with `{{ … }}`, which is evaluated again at each lookup.
    case template(String)
  }

  /// The maximum size of an entry, in bytes.
  static let sizeLimit = 16384

  /// The kind of the entry.
  package let kind: Kind
  /// The position of the entry in its list, counted from 1, if another one there looks the same without its secrets.
  fileprivate var number: Int?

  init(_ kind: Kind) {
    self.kind = kind
  }

  /// Creates an entry for a host.
  package init(_ host: HostPort) {
    kind = .host(host)
  }

  /// The pairs of a query in order; empty for other entries.
  package var pairs: [EntryPair] {
    if case .query(_, let pairs) = kind { pairs } else { [] }
  }

  /// The value of a key; nil if the entry does not contain the key. A reference such as `@env:NAME` is not resolved.
  package subscript(key: String) -> String? {
    pairs.first { $0.key == key }?.value
  }

  /// The entry in its canonical form, **including its secrets**. Parsing it returns the same entry. Never print it:
  /// print `redacted(using:)` instead.
  var revealedText: String {
    switch kind {
    case .host(let host): host.description
    case .query(_, let pairs): pairs.map(\.queryText).joined(separator: " ")
    case .template(let text): text
    }
  }

  /// Returns the entry in its canonical form, with an ellipsis or placeholder instead of each value that may be a
  /// secret. Its number follows if it has one.
  package func redacted(using registry: ProviderRegistry) -> String {
    redactedText(using: registry) + (number.map { " (entry \($0))" } ?? "")
  }

  /// Returns the redacted entry without its number.
  package func redactedText(using registry: ProviderRegistry) -> String {
    switch kind {
    case .host(let host): host.description
    case .query(_, let pairs):
      pairs.map(EntryMask(registry, pairs: pairs).redacted).map(\.queryText).joined(separator: " ")
    case .template(let text): RedactedEntry(text, using: registry).text
    }
  }
}

extension [JoinEntry] {
  /// Returns the entries, with a number for those that differ only in parts that are not shown.
  package func numberingLookalikes(using registry: ProviderRegistry) -> [JoinEntry] {
    let texts = map { $0.pairs.isEmpty ? nil : $0.redactedText(using: registry) }
    let kinds = Dictionary(zip(texts, map { Set([$0.kind]) })) { $0.union($1) }
    return indices.map { index in
      var entry = self[index]
      if let text = texts[index], kinds[text, default: []].count > 1 { entry.number = index + 1 }
      return entry
    }
  }
}

extension JoinEntry: CustomStringConvertible, CustomReflectable {
  /// The entry. For a query, it contains the keys and the provider's name, but no other value.
  package var description: String { redacted(using: ProviderRegistry([])) }
  /// A mirror without the values.
  package var customMirror: Mirror { Mirror(self, children: ["entry": description]) }
}

extension JoinEntry.Kind: CustomStringConvertible, CustomReflectable {
  /// The description of the entry.
  package var description: String { JoinEntry(self).description }
  /// A mirror without the values.
  package var customMirror: Mirror { Mirror(self, children: ["entry": description]) }
}

/// A `key=value` pair of a cloud query. Its description does not contain the value, which may be a secret.
package struct EntryPair: Sendable, Hashable {
  /// The key as the entry spells it, which may be an alias.
  package let key: String
  /// The value, which may be empty or a reference such as `@env:NAME`.
  package let value: String

  /// Creates a pair.
  package init(key: String, value: String) {
    self.key = key
    self.value = value
  }

  /// The pair as it is written in a query, including a secret value.
  var queryText: String {
    // Without quotes, a final comma looks like one between options.
    value.hasSuffix(",") ? "\(EntrySyntax.quotedIfNeeded(key))=\(EntrySyntax.quoted(value))" : digestText
  }

  /// The pair in the digests that a peers file stores, including a secret value. This text must never change.
  var digestText: String { "\(EntrySyntax.quotedIfNeeded(key))=\(EntrySyntax.quotedIfNeeded(value))" }
}

extension EntryPair: CustomStringConvertible, CustomReflectable {
  /// The key, with an ellipsis instead of the value. A key that is long or has unusual characters is hidden, too: it
  /// may be the rest of an unquoted secret.
  package var description: String {
    "\(EntryMask(ProviderRegistry([]), pairs: []).redactedKey(key))=\(EntryMask.ellipsis)"
  }
  /// A mirror without children.
  package var customMirror: Mirror { Mirror(self, children: []) }
}
