package import LocalSystem

/// Checks entries against the declarations of the providers, and resolves cloud queries. It does not use the network.
package struct EntryValidator: Sendable {
  let registry: ProviderRegistry
  let environment: Environment
  let files: any FileSystem
  package let checkTemplate: @Sendable (String) -> String?

  /// Creates a validator. `checkTemplate` returns the mistake in an address template, or nil if it is valid.
  package init(
    registry: ProviderRegistry, environment: Environment, files: any FileSystem,
    checkTemplate: @escaping @Sendable (String) -> String? = { _ in nil }
  ) {
    self.registry = registry
    self.environment = environment
    self.files = files
    self.checkTemplate = checkTemplate
  }

  /// Returns all mistakes in an entry, including `@env:` and `@file:` references that cannot be read. A host
  /// is always valid, even if its name cannot be resolved yet.
  func problems(in entry: JoinEntry) -> [EntryError] {
    problemsWithUncheckedCorrections(in: entry).map(checkingCorrection)
  }

  func problemsWithUncheckedCorrections(in entry: JoinEntry) -> [EntryError] {
    switch entry.kind {
    case .host: return []
    case .query(let name, _): return QueryValidation(of: entry, provider: name, by: self).problems
    case .template(let text):
      guard let mistake = checkTemplate(text) else { return [] }
      return [
        EntryError(
          .badTemplate, "the address template is invalid: \(mistake)", in: RedactedEntry(text, using: registry),
          remedy: "")
      ]
    }
  }

  /// Resolves a cloud query: reads its references and environment variables, and checks the values.
  ///
  /// Throws an error with the code `configuration` if the entry is invalid. If the only problem is a reference that
  /// cannot be read, the error has another code, because a later attempt may succeed.
  package func resolve(_ entry: JoinEntry) throws(DiscoveryError) -> ResolvedQuery {
    guard case .query(let name, _) = entry.kind else {
      throw DiscoveryError(
        .configuration, in: "entry", "\(entry.redacted(using: registry)) is not a cloud query",
        remedy: "give an entry with provider=NAME")
    }
    return try QueryValidation(of: entry, provider: name, by: self).resolvedQuery()
  }

  /// Returns the value that a query gives for one of the options that every provider has, such as
  /// `ProviderDeclaration.timeout`. Returns nil if the value is missing or invalid. Reads no other references.
  package func value<Value>(of option: ProviderOption<Value>, in entry: JoinEntry) -> Value? {
    guard case .query(let name, let pairs) = entry.kind, let declaration = registry.provider(named: name)?.declaration,
      declaration.commonKeys.contains(option.spec.key),
      let pair = pairs.first(where: { declaration.canonicalKey(for: $0.key) == option.spec.key }),
      let value = try? ValueReference(parsing: pair.value).resolve(environment: environment, files: files)
    else { return nil }
    return option.parse(value)
  }
}
