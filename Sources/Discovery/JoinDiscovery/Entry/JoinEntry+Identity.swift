package import LocalSystem

extension JoinEntry {
  /// Returns a text that is the same for entries that ask for the same machines. **It may contain secrets**, such as a
  /// token in a URL, so keep only its digest.
  ///
  /// A query has its options sorted and under their main keys, and none that is declared secret, because new
  /// credentials lead to the same cluster. A reference to a variable is replaced by its value. No file is read.
  package func identifyingText(using registry: ProviderRegistry, environment: Environment) -> String {
    guard case .query(let name, let pairs) = kind else { return revealedText }
    let declaration = registry.provider(named: name)?.declaration
    let options = pairs.compactMap { pair -> String? in
      let option = declaration?.option(for: pair.key)
      if option?.isSecret == true { return nil }
      var value = pair.value
      if option?.isCredentialID != true, case .environment(let variable)? = try? ValueReference(parsing: value) {
        value = environment[variable] ?? value
      }
      return EntryPair(key: declaration?.canonicalKey(for: pair.key) ?? pair.key, value: value).digestText
    }
    return options.sorted().joined(separator: " ")
  }
}
