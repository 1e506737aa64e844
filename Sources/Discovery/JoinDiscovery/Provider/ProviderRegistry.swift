import JoinPrimitives

/// The providers that a program supports.
///
/// A provider builds its declaration on first use. Creating a registry uses none, since most programs need only one.
package struct ProviderRegistry: Sendable {
  private let registered: [any DiscoveryProvider.Type]
  /// The names of the built-in providers that are missing, because the package was built without the trait `Clouds`.
  package let needingTrait: Set<String>

  /// How a developer gets those providers.
  package static let traitRemedy: String = "add \"Clouds\" to the traits of the dependency on dkron in Package.swift"

  /// Creates a registry of providers with different names.
  package init(_ providers: [any DiscoveryProvider.Type], needingTrait: Set<String> = []) {
    registered = providers
    self.needingTrait = needingTrait
  }

  /// Returns a registry in which `own` replace the providers with their names. Two of `own` with the same name are a
  /// programming error.
  package func adding(_ own: [any DiscoveryProvider.Type]) -> ProviderRegistry {
    guard !own.isEmpty else { return self }
    let names: [String] = own.map { $0.declaration.name }
    precondition(Set(names).count == names.count, "two providers have the same name: \(names)")
    return ProviderRegistry(
      own + registered.filter { !names.contains($0.declaration.name) }, needingTrait: needingTrait)
  }

  /// The providers, sorted by name.
  package var providers: [any DiscoveryProvider.Type] {
    registered.sorted { $0.declaration.name < $1.declaration.name }
  }

  /// The names of the providers, sorted.
  package var names: [String] { providers.map { $0.declaration.name } }

  /// Returns the provider with this name.
  package func provider(named name: String) -> (any DiscoveryProvider.Type)? {
    registered.first { $0.declaration.name == name }
  }

  /// Returns the name of the provider that an unknown name, such as `ec2` or `google`, most likely means: the only one
  /// whose title or summary contains it as a proper name, or else one with a similar name.
  package func nearestName(to name: String) -> String? {
    let matches = providers.map { $0.declaration }.filter { $0.properNames.contains(name.lowercased()) }
    if matches.count == 1 { return matches.first?.name }
    // The name that was meant may be that of a missing provider.
    return nearestSpelling(of: name, among: names + needingTrait.sorted()).flatMap {
      needingTrait.contains($0) ? nil : $0
    }
  }
}

extension ProviderDeclaration {
  /// Words that can describe any cloud, so that they do not identify a provider.
  private static let genericTerms = ["cloud", "compute", "engine", "services", "web"]

  /// The proper names in title and summary, in lower case: words with a capital letter, except generic ones.
  fileprivate var properNames: Set<String> {
    let words = "\(title) \(summary)".split { !$0.isLetter && !$0.isNumber }
    let capitalizedWords = words.filter { $0.contains(where: \.isUppercase) }
    return Set(capitalizedWords.map { $0.lowercased() }).subtracting(Self.genericTerms)
  }
}
