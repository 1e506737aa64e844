import JoinPrimitives
import LocalSystem

/// Decides which keys and values of a cloud query may be shown. Hides secrets, and the values of unknown options.
struct EntryMask {
  /// The replacement for a value that may be a secret.
  static let ellipsis = "…"

  /// The provider's declaration; nil if the provider is unknown or given twice.
  let declaration: ProviderDeclaration?
  /// The key `provider`, or the key that is most likely a misspelling of it.
  let likelyProviderKey: String
  private let registry: ProviderRegistry

  init(_ registry: ProviderRegistry, pairs: [EntryPair]) {
    self.registry = registry
    let providers = pairs.filter { $0.key == "provider" }
    let pair = providers.first ?? pairs.first { nearestSpelling(of: $0.key, among: ["provider"]) != nil }
    likelyProviderKey = pair?.key ?? "provider"
    declaration = providers.count > 1 ? nil : pair.flatMap { registry.provider(named: $0.value)?.declaration }
  }

  func redacted(_ pair: EntryPair) -> EntryPair {
    EntryPair(key: redactedKey(pair.key), value: redactedValue(pair.value, of: pair.key))
  }

  /// Returns the key, or an ellipsis if it may be a part of an unquoted secret, such as `X7Kq` in `password=ab X7Kq=`.
  func redactedKey(_ key: String) -> String {
    if key == likelyProviderKey || declaration?.option(for: key) != nil { return key }
    let looksLikeKey = key.wholeMatch(of: /[a-z][a-z0-9_.-]{0,39}/) != nil
    return looksLikeKey || declaration?.nearestKey(to: key) != nil ? key : Self.ellipsis
  }

  /// Returns the value of a key with everything that may be a secret replaced.
  func redactedValue(_ value: String, of key: String) -> String {
    if value.isEmpty { return value }
    if key == likelyProviderKey { return looksLikeProviderName(value) ? value : Self.ellipsis }
    guard let option = likelyOption(for: key) else { return placeholder(for: key) }
    let isReference = (try? ValueReference(parsing: value))?.isLiteral == false
    if option.isSecret || isReference { return ValueReference.redacted(value) }
    if option.isCommand { return Self.program(of: value) }
    if Secret.hasPrivateKey(value) || Secret.hasStrayGossipKey(value) { return Self.ellipsis }
    if option.isPath, !FileError.looksLikePath(value) { return Self.ellipsis }
    if option.isCredentialID, !option.accepts(value) { return Self.ellipsis }
    let shown = option.isURL || Self.mayBeURL(value) ? Secret.shownURL(value) : value
    // If a quote is missing, the value contains the next pairs of the entry.
    return Self.containsSecretKey(shown) ? Self.ellipsis : shown
  }

  /// Returns whether the value of another option is a URL, perhaps without its scheme. `me@example.com` may be a tag,
  /// and `web-?` a pattern.
  private static func mayBeURL(_ value: String) -> Bool {
    let afterColon = value.drop { $0 != ":" }
    return afterColon.hasPrefix("://") || afterColon.contains("@") || value.drop { $0 != "?" }.contains("=")
  }

  /// Returns the program of a command line, with an ellipsis for all that follows. That includes the value of a
  /// variable before the program.
  static func program(of command: String) -> String {
    let text = command.drop { $0.isWhitespace || $0 == "\"" || $0 == "'" }
    let program = Command.shownProgram(text)
    return program.endIndex == text.endIndex ? String(program) : "\(program) \(ellipsis)"
  }

  /// Returns whether a value contains a pair whose key suggests a secret.
  static func containsSecretKey(_ value: String) -> Bool {
    value.split(separator: "=", omittingEmptySubsequences: false).dropLast().contains { textBeforeEquals in
      let reversedKey = textBeforeEquals.reversed().prefix { $0.isLetter || $0.isNumber || $0 == "_" || $0 == "-" }
      return Secret.isSecretName(String(reversedKey.reversed()))
    }
  }

  /// Returns the replacement for a value that must be hidden completely.
  func placeholder(for key: String) -> String {
    let option =
      declaration?.option(for: key) ?? declaration?.nearestKey(to: key).flatMap { declaration?.option(for: $0) }
    return option?.isSecret == true ? Secret.placeholder : Self.ellipsis
  }

  /// Returns the option for a key. A misspelled key must be so similar that it can hardly mean another option.
  private func likelyOption(for key: String) -> OptionSpec? {
    if let option = declaration?.option(for: key) { return option }
    guard let nearest = declaration?.nearestKey(to: key) else { return nil }
    let (misspelled, correct) = (key.lowercased(), nearest.lowercased())
    let hasExtraSecretWord = Secret.typicalWords.contains { misspelled.contains($0) && !correct.contains($0) }
    return hasExtraSecretWord || editDistance(misspelled, correct) > 2
      ? nil : declaration?.option(for: nearest)
  }

  /// Returns whether a value may be shown as the name of a provider, even if no such provider exists.
  private func looksLikeProviderName(_ value: String) -> Bool {
    if registry.provider(named: value) != nil { return true }
    return likelyProviderKey == "provider" && value.wholeMatch(of: /[A-Za-z0-9_-]{1,32}/) != nil
  }
}
