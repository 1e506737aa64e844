import JoinCryptography
package import JoinDiscovery
package import JoinPrimitives
package import LocalSystem

extension Setting where Value == Secret? {
  /// Declares a secret or a reference to one. The value is the reference itself, so that each use reads the secret
  /// again.
  static func secret(_ key: String, _ summary: String) -> Self {
    Self(key, summary, kind: .secret, default: nil) { node, context throws(ValueError) in
      guard let node, !node.isNull else { return (nil, .string(nil)) }
      let text = try node.string(strayCharacterRemedy: "remove it; if it belongs to the secret, use @file:/path")
      let isRead = try context.resolve(text, at: node.origin) != nil
      return (isRead ? Secret(text) : nil, .string(ValueReference.redacted(text)))
    }
  }

  /// Declares one or more gossip keys, or references to them. The value has the keys, with commas between them.
  static func gossipKeys(_ key: String, _ summary: String) -> Self {
    Self(key, summary, kind: .keys, default: nil) { node, context throws(ValueError) in
      guard let node, !node.isNull else { return (nil, .string(nil)) }
      let texts = try node.keyTexts()
      let shown: RedactedValue =
        texts.count == 1 ? .string(ValueReference.redacted(texts[0])) : .list(texts.map(ValueReference.redacted))
      var values: [String] = []
      for text in texts {
        let remedy = "copy the key that the other members use there, or correct the reference"
        if let value = try context.resolve(text, at: node.origin, remedyIfMissing: remedy) { values.append(value) }
      }
      if values.isEmpty { return (nil, shown) }
      do throws(Explanation) {
        let keys = try GossipKeyText.keys(in: Secret(values.joined(separator: ",")))
        return (Secret(keys.map { $0.reveal() }.joined(separator: ",")), shown)
      } catch {
        throw ValueError(error.cause, remedy: error.remedy)
      }
    }.with { $0.emptyValue = .invalid }
  }
}

extension ConfigNode {
  /// Returns the keys and references in a value or a list. There is at least one, and none is empty.
  fileprivate func keyTexts() throws(ValueError) -> [String] {
    if isEmpty {
      throw error(
        "the value is empty", remedy: "set the key of the other members, or remove the setting if they have none")
    }
    if case .sequence(let items) = content {
      return try items.map { item throws(ValueError) in try item.keyTexts() }.flatMap(\.self)
    }
    let text = try uncheckedString()
    // A path may contain a comma, so only a further reference ends a reference.
    let texts = text.dropFirst().contains("@") ? text.split(separator: /,\s*(?=@)/).map(String.init) : [text]
    if texts.contains(where: { $0.hasPrefix("@") && Secret.hasStrayGossipKey($0) }) { throw strayKeyError }
    return texts
  }
}

extension ConfigurationContext {
  /// Returns a secret, or the one that a reference names; nil if references are skipped.
  fileprivate mutating func resolve(
    _ text: String, at origin: SettingOrigin, remedyIfMissing: String? = nil
  ) throws(ValueError) -> String? {
    do throws(ReferenceError) {
      let reference = try ValueReference(parsing: text)
      if !reference.isLiteral, skipsReferences { return nil }
      if reference.isLiteral, origin.isFlag, !exposedFlags.contains("\(origin)") { exposedFlags.append("\(origin)") }
      return try reference.resolve(environment: environment, files: files)
    } catch {
      let remedy = error.isMissing ? remedyIfMissing ?? error.remedy : error.remedy
      throw ValueError(Secret.withoutGossipKeys(error.message), remedy: remedy)
    }
  }
}

extension Secret {
  /// Returns the secret, or the one that it refers to with `@file:/path` or `@env:NAME`.
  package func resolved(environment: Environment, files: any FileSystem) throws(ReferenceError) -> Secret {
    Secret(try ValueReference(parsing: reveal()).resolve(environment: environment, files: files))
  }
}
