import JoinPrimitives
import LocalSystem

/// The result of checking a cloud query against the declaration of its provider: all values, and all mistakes.
struct QueryValidation {
  private(set) var problems: [EntryError] = []

  private let validator: EntryValidator
  private let provider: (any DiscoveryProvider.Type)?
  private let pairs: [EntryPair]
  private let mask: EntryMask
  /// The query in its canonical form. Errors show it without secrets.
  private let text: String
  /// The positions in `text` where the key and the value of each pair begin.
  private let positions: [(key: Int, value: Int)]

  /// The values by canonical key, as `ProviderDeclaration.canonicalKey(for:)` returns it.
  private var values: [String: OptionValue] = [:]
  /// The canonical keys that have a value, even if it is a reference that cannot be read.
  private var givenKeys: Set<String> = []
  /// The canonical keys that the entry probably contains in a misspelled form. They are not reported as missing.
  private var misspelledKeys: Set<String> = []
  /// Whether the value of a secret option is a reference that cannot be read.
  private var hasUnreadableSecret = false

  init(of entry: JoinEntry, provider name: String, by validator: EntryValidator) {
    self.validator = validator
    provider = validator.registry.provider(named: name)
    pairs = entry.pairs
    mask = EntryMask(validator.registry, pairs: pairs)
    text = entry.revealedText
    positions = ScannedQuery(text, using: validator.registry).wordPairs.map {
      (key: $0.key.range.lowerBound, value: $0.value.range.lowerBound)
    }
    guard let declaration = provider?.declaration else {
      reportUnknownProvider(name)
      return
    }
    for (index, pair) in pairs.enumerated() where pair.key != "provider" {
      check(pair, at: index, for: declaration)
    }
    applyEnvironment(for: declaration)
    removeVariables(thatBreakRulesOf: declaration)
    checkVariables(for: declaration)
    checkRequiredOptions(of: declaration)
    checkRules(of: declaration)
  }

  /// Returns the values of a valid query, or throws its first mistake. A reference that cannot be read is only reported
  /// if there is no other mistake.
  func resolvedQuery() throws(DiscoveryError) -> ResolvedQuery {
    if let provider, problems.isEmpty {
      return ResolvedQuery(provider: provider, options: ResolvedOptions(values, declaration: provider.declaration))
    }
    let mistake = problems.first { !$0.isBrokenReference }
    // If unreadable references are the only problem, the code is `noCredentials` if any is for a secret, else
    // `unreachable`.
    let code: DiscoveryError.Code =
      if mistake != nil { .configuration } else if hasUnreadableSecret { .noCredentials } else { .unreachable }
    let reported = mistake ?? problems.first
    let otherCount = problems.count - 1
    let suffix =
      otherCount > 0 ? " (and \(otherCount) more \(otherCount == 1 ? "problem" : "problems") in this entry)" : ""
    let name = pairs.first { $0.key == "provider" }.map { mask.redacted($0).value }
    throw DiscoveryError(
      code, in: name ?? "entry", (reported?.message ?? "the entry is invalid") + suffix,
      remedy: reported?.remedy ?? "correct the entry")
  }

  // MARK: - Steps

  private mutating func check(_ pair: EntryPair, at index: Int, for declaration: ProviderDeclaration) {
    guard var option = declaration.option(for: pair.key), let key = declaration.canonicalKey(for: pair.key) else {
      reportUnknownKey(pair, at: index, for: declaration)
      return
    }
    if key == "tag_value", declaration.commonKeys.contains("tag_key"),
      pairs.contains(where: { $0.key == "tag_key" && !$0.value.isEmpty })
    {
      option = ProviderDeclaration.tagValue
      // For the rules, the two options count as `tag.NAME`.
      givenKeys.insert("tag.")
    }
    if givenKeys.contains(key) || values[key] != nil {
      let other = pairs.first { declaration.canonicalKey(for: $0.key) == key }?.key ?? key
      report(
        .malformed, "\(other) and \(pair.key) are the same option", at: positions[index].key,
        remedy: RepeatedKey.remedy(for: key, of: declaration))
      return
    }
    if pair.value.isEmpty {
      // Unless the option allows an empty value, it counts as not given: rules and environment variables apply as if
      // the key were not in the entry. The empty text is kept to detect another key for the same option, and to report
      // a required option as empty instead of missing.
      values[key] = OptionValue(text: "", origin: option.allowsEmpty ? .entry : .defaultValue)
      if option.allowsEmpty {
        givenKeys.insert(key)
      } else if option.isPrefix {
        report(
          .badValue, "\(mask.redactedKey(pair.key)) is empty", at: positions[index].value,
          remedy: "give \(option.expectation)")
      }
      return
    }
    givenKeys.insert(key)
    do {
      let reference = try ValueReference(parsing: pair.value)
      let value = try reference.resolve(
        environment: validator.environment, files: validator.files, isPassword: option.isPassword)
      values[key] = OptionValue(text: value, origin: reference.origin, keyInEntry: pair.key)
      if let mistake = mistake(in: value, of: option) {
        reportBadValue(value, of: pair, at: index, option: option, mistake: mistake)
      }
    } catch {
      if option.isSecret { hasUnreadableSecret = true }
      report(error.code, "\(pair.key): \(error.message)", at: positions[index].value, remedy: error.remedy)
    }
  }

  /// Reads environment variables for the options without a value in the entry.
  private mutating func applyEnvironment(for declaration: ProviderDeclaration) {
    for option in declaration.options where !option.isPrefix && !givenKeys.contains(option.key) {
      guard let name = option.environment.first(where: { validator.environment[$0] != nil }),
        let value = validator.environment[name]
      else { continue }
      values[option.key] = OptionValue(
        text: ValueReference.trimmed(value, isPassword: option.isPassword), origin: .variable(name))
      givenKeys.insert(option.key)
    }
  }

  /// Removes the values of environment variables that break a rule, because they may belong to another program. For
  /// example, a user name from a variable is not used without a password. The last option of a rule loses its value
  /// first.
  private mutating func removeVariables(thatBreakRulesOf declaration: ProviderDeclaration) {
    var unsuitableKey: String? {
      let unneeded: [OptionSpec] = declaration.options.filter { $0.keyNeededByVariables.map(isGiven) == false }
      let broken: [OptionRule] = declaration.rules.filter { violation(of: $0, in: declaration) != nil }
      return (unneeded.map(\.key) + broken.flatMap(\.keys)).last { variable(for: $0) != nil }
    }
    while let key = unsuitableKey {
      values[key] = nil
      givenKeys.remove(key)
    }
  }

  private mutating func checkVariables(for declaration: ProviderDeclaration) {
    for option in declaration.options {
      guard let name = variable(for: option.key), let value = values[option.key]?.text,
        let mistake = value.isInTypographicQuotes ? "is in typographic quotes" : mistake(in: value, of: option)
      else { continue }
      report(
        .badValue, "\(option.key) from the variable \(name) \(mistake)",
        remedy: "correct \(name), or give \(option.key) in the entry")
    }
  }

  private mutating func checkRequiredOptions(of declaration: ProviderDeclaration) {
    for option in declaration.options where option.isRequired && !isGiven(option.key) && !isMisspelled(option.key) {
      let example = "\(option.shownKeys[0])=\(option.isSecret ? "@file:/path" : EntryMask.ellipsis)"
      let variables = option.environment.isEmpty ? "" : ", or set \(option.environment.list("or"))"
      report(
        .missingKey, "\(option.key) is \(values[option.key] == nil ? "missing" : "empty")",
        remedy: "add \(example) to the entry\(variables)")
    }
  }

  private mutating func checkRules(of declaration: ProviderDeclaration) {
    for rule in declaration.rules {
      guard let (message, remedy) = violation(of: rule, in: declaration) else { continue }
      report(.brokenRule, message, remedy: remedy)
    }
  }

  /// Returns a message and a remedy if the options break a rule. Returns nil if they only break it because a key is
  /// misspelled.
  private func violation(
    of rule: OptionRule, in declaration: ProviderDeclaration
  ) -> (message: String, remedy: String)? {
    let violationWithCorrectedKeys = rule.violation(
      given: { isGiven($0) || isMisspelled($0) },
      value: { isMisspelled($0) ? nil : value(of: $0, in: declaration) })
    guard violationWithCorrectedKeys != nil else { return nil }
    return rule.violation(given: isGiven, value: { value(of: $0, in: declaration) })
  }

  private func isGiven(_ key: String) -> Bool { givenKeys.containsKey(key) }

  private func isMisspelled(_ key: String) -> Bool { misspelledKeys.containsKey(key) }

  /// Returns the name of the environment variable that an option's value comes from; nil if it has another source.
  private func variable(for key: String) -> String? {
    if case .variable(let name)? = values[key]?.origin { name } else { nil }
  }

  /// Returns the value of an option or its default; nil if there is neither, or if its reference cannot be read.
  private func value(of key: String, in declaration: ProviderDeclaration) -> String? {
    if let value = values[key]?.text, !value.isEmpty { return value }
    return isGiven(key) ? nil : declaration.option(for: key)?.defaultValue
  }

  /// Returns the mistake in a value as the end of a sentence, for example `is not a number`, or nil if it is valid.
  private func mistake(in value: String, of option: OptionSpec) -> String? {
    if value.isEmpty { return nil }
    if !option.isSecret, !option.isPath, Secret.hasPrivateKey(value) { return "contains a private key" }
    if option.accepts(value) { return nil }
    let unusual = value.unicodeScalars.first { $0.isHidden || $0.isTypographicQuote }
    return "is not \(option.expectation)" + (unusual.map { ": it contains \($0.nameInMessages)" } ?? "")
  }

  // MARK: - Errors

  private mutating func reportUnknownProvider(_ name: String) {
    let registry = validator.registry
    let index = pairs.firstIndex { $0.key == "provider" } ?? 0
    if registry.needingTrait.contains(name) {
      return report(
        .unknownProvider, "the provider '\(name)' needs the trait Clouds, without which this program was built",
        at: positions[index].value, remedy: ProviderRegistry.traitRemedy)
    }
    let nearest = registry.nearestName(to: name)
    let alternatives =
      (registry.names.isEmpty
        ? "this program has no providers" : "use one of \(registry.names.joined(separator: ", "))")
      + (registry.needingTrait.isEmpty ? "" : "; for the other providers, \(ProviderRegistry.traitRemedy)")
    report(
      .unknownProvider, "there is no provider '\(mask.redacted(pairs[index]).value)'", at: positions[index].value,
      corrected: nearest.map { corrected(at: index, value: $0) },
      remedy: nearest.map { "did you mean \($0)?" } ?? alternatives)
  }

  private mutating func reportUnknownKey(_ pair: EntryPair, at index: Int, for declaration: ProviderDeclaration) {
    let position = positions[index].key
    // The AWS CLI writes `tag:NAME`.
    let word = String(pair.key.prefix { $0 != ":" })
    let prefix = word.hasSuffix(".") ? word : word + "."
    if let option = declaration.options.first(where: { $0.isPrefix && $0.keys.contains(prefix) }) {
      misspelledKeys.insert(option.key)
      report(
        .unknownKey, word == pair.key ? "\(prefix) needs a name" : "\(word) needs '.', not ':', before the name",
        at: position,
        remedy: "write \(prefix)NAME=\(EntryMask.ellipsis)")
      return
    }
    if pair.key.hasPrefix("--") {
      report(
        .unknownKey, "the entry contains a flag", at: position,
        remedy: "close the quotes of the entry before the next flag")
      return
    }
    let usedKeys = pairs.compactMap { declaration.canonicalKey(for: $0.key) }
    // A key that the entry already has would be given twice.
    let nearest = declaration.nearestKey(to: pair.key).flatMap { key in
      usedKeys.contains { $0 == declaration.canonicalKey(for: key) } ? nil : key
    }
    if let key = nearest.flatMap(declaration.canonicalKey) { misspelledKeys.insert(key) }
    let redacted = mask.redacted(pair)
    report(
      .unknownKey, "\(declaration.name) has no key '\(redacted.key)'", at: position,
      corrected: nearest.map { corrected(at: index, key: $0) },
      remedy: nearest.map { "did you mean \($0)?" }
        ?? "use one of \(declaration.options.map(\.key.shownKey).joined(separator: ", "))")
  }

  private mutating func reportBadValue(
    _ value: String, of pair: EntryPair, at index: Int, option: OptionSpec, mistake: String
  ) {
    let nearest = nearestSpelling(of: value, among: option.choices)
    // The value of a reference is not shown, because it may be a secret.
    let isShown = !option.isSecret && value == pair.value
    let subject = UntrustedText.excerpt(isShown ? mask.redacted(pair).queryText : pair.key)
    let plural = value.contains(",") ? mask.declaration?.pluralKey(of: pair.key) : nil
    let remedy = plural.map { "for several values, use \($0)=" } ?? "correct the value of \(pair.key)"
    report(
      .badValue, "\(subject) \(mistake)", at: positions[index].value,
      corrected: nearest.map { corrected(at: index, value: $0) },
      remedy: nearest.map { "did you mean \($0)?" } ?? remedy)
  }

  /// Returns the query with another key or value in the pair at `index`.
  private func corrected(at index: Int, key: String? = nil, value: String? = nil) -> Correction {
    func corrected(_ pairs: [EntryPair]) -> [EntryPair] {
      var pairs = pairs
      pairs[index] = EntryPair(key: key ?? pairs[index].key, value: value ?? pairs[index].value)
      return pairs
    }
    return Correction(corrected(pairs), redacted: corrected(pairs.map(mask.redacted)))
  }

  private mutating func report(
    _ code: EntryError.Code, _ message: String, at position: Int? = nil, corrected: Correction? = nil, remedy: String
  ) {
    let entry = RedactedEntry(text, caret: position, using: validator.registry)
    problems.append(EntryError(code, message, in: entry, corrected: corrected, remedy: remedy))
  }
}

extension Set<String> {
  /// Returns whether the set contains a key, or any key that begins with a prefix such as `tag.`.
  fileprivate func containsKey(_ key: String) -> Bool {
    key.hasSuffix(".") ? contains { $0.hasPrefix(key) } : contains(key)
  }
}
