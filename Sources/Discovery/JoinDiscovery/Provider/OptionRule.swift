/// A rule that several options of a provider must follow together.
///
/// An option counts as given if the entry has a value for it, or if one of its environment variables is set. A prefix
/// such as `tag.` counts as given if any of its keys is.
///
/// Only the entry itself can break a rule. A variable that would break one is not used, because it may belong to
/// another program.
///
/// The cases are final: no release adds one, so a `switch` needs no `default`.
public enum OptionRule: Sendable, Equatable {
  /// All of the options must be given, or none.
  case together([String])
  /// The option cannot be used together with any of the others.
  case incompatible(String, with: [String])
  /// The option must be given unless one of the others is.
  case requiredUnless(String, anyOf: [String])
  /// The first option needs the second one.
  case option(String, needs: String)
  /// The first option can only be used if the second one has this value, which may be its default.
  case onlyWith(String, String, value: String)
  /// The key is not allowed, although the provider accepts other keys with the same prefix. `because` is the reason in
  /// messages.
  case refused(String, because: String)
  /// The option and a key with the prefix must not name the same thing: `tag_key=role` cannot be used with `tag.role`.
  case distinct(valueOf: String, fromKeysWithPrefix: String)

  /// The keys in the rule.
  var keys: [String] {
    switch self {
    case .together(let keys): keys
    case .incompatible(let key, let others), .requiredUnless(let key, let others): [key] + others
    case .option(let key, let other), .onlyWith(let key, let other, _), .distinct(let key, let other): [key, other]
    case .refused(let key, _): [key]
    }
  }

  /// The rule as a sentence for help and docs.
  package var sentence: String {
    switch self {
    case .together(let keys): "\(keys.list("and")) go together: give all of them or none."
    case .incompatible(let key, let others): "\(key.shownKey) cannot be used with \(others.list("or"))."
    case .requiredUnless(let key, let others): "\(key.shownKey) is required unless \(others.list("or")) is given."
    case .option(let key, let other): "\(key.shownKey) needs \(other.shownKey)."
    case .onlyWith(let key, let other, let value): "\(key.shownKey) needs \(other)=\(value)."
    case .refused(let key, let reason): "\(key) cannot be used: \(reason)."
    case .distinct(let key, let prefix): "The value of \(key) must differ from the NAME in \(prefix)NAME."
    }
  }

  /// Returns a message and a remedy if the options break the rule, and otherwise nil. No remedy drops an option that
  /// could narrow the search, since the entry would then find the machines of other clusters.
  ///
  /// - Parameters:
  ///   - isGiven: Returns whether an option is given.
  ///   - value: Returns the value of an option, or its default; nil if it cannot be read.
  func violation(given isGiven: (String) -> Bool, value: (String) -> String?) -> (message: String, remedy: String)? {
    switch self {
    case .together(let keys):
      let given = keys.filter(isGiven)
      let missing = keys.filter { !isGiven($0) }
      if given.isEmpty || missing.isEmpty { return nil }
      return (
        "\(given.list("and")) \(given.count == 1 ? "is" : "are") given without \(missing.list("and"))",
        "give \(missing.list("and")) as well"
      )
    case .incompatible(let key, let others):
      let given = others.filter(isGiven)
      if !isGiven(key) || given.isEmpty { return nil }
      return (
        "\(key.shownKey) cannot be used with \(given.list("and"))",
        "use either \(key.shownKey) or \(given.list("and")), whichever finds only this cluster"
      )
    case .requiredUnless(let key, let others):
      if isGiven(key) || others.contains(where: isGiven) { return nil }
      return ("\(key.shownKey) is missing", "give \(([key] + others).list("or"))")
    case .option(let key, let other):
      if !isGiven(key) || isGiven(other) { return nil }
      return ("\(key.shownKey) is given without \(other.shownKey)", "give \(other.shownKey) as well")
    case .onlyWith(let key, let other, let required):
      guard isGiven(key), let value = value(other), value != required else { return nil }
      return (
        "\(key.shownKey) cannot be used with \(other)=\(UntrustedText.excerpt(value, limit: 40))",
        "write \(other)=\(required)"
      )
    case .refused(let key, let reason):
      return isGiven(key) ? ("\(key) cannot be used: \(reason)", "leave it out") : nil
    case .distinct(let key, let prefix):
      guard let name = value(key), !name.isEmpty, isGiven(prefix + name) else { return nil }
      let shownName = UntrustedText.excerpt(name, limit: 80)
      return (
        "'\(shownName)' is given twice, by \(key) and by \(prefix)\(shownName)",
        "write it once, as \(prefix)\(shownName)=VALUE"
      )
    }
  }
}

extension String {
  /// The key of an option for help, docs and messages: `tag.NAME` for the prefix `tag.`, any other key unchanged.
  var shownKey: String { hasSuffix(".") ? "\(self)NAME" : self }
}

extension [String] {
  /// Returns the strings as a part of a sentence, with each prefix as its `shownKey`: `a, b and tag.NAME`.
  func list(_ conjunction: String) -> String {
    guard count > 1, let last else { return first?.shownKey ?? "" }
    return "\(dropLast().map(\.shownKey).joined(separator: ", ")) \(conjunction) \(last.shownKey)"
  }
}
