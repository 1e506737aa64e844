package import JoinMembership

extension JoinTerms {
  /// Creates the terms of a node that remembers only names, as from the peers file of an earlier release.
  package init(source: Source = .entry, savedNames: Set<String>) {
    self.init(source: source)
    memory.names.add(savedNames.map { ($0, 0) })
  }
}
