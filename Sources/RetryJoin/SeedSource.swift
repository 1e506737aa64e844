package import JoinDiscovery

/// An entry that can be looked up repeatedly.
package protocol SeedSource: Sendable {
  /// The entry without secrets.
  var text: String { get }

  /// Looks up the entry, and reports each page of seeds as it comes.
  ///
  /// The function has a time limit of its own, and ends soon after its task is cancelled. The result contains the error
  /// of a failed lookup.
  func lookUp(report: @escaping @Sendable (SeedPage) async throws -> Void) async -> EntryReport
}

/// An entry of the configuration, looked up through a discovery session.
package struct EntrySource: SeedSource {
  private let entry: JoinEntry
  private let session: DiscoverySession
  /// The entry without secrets.
  package let text: String

  /// Creates a source.
  package init(_ entry: JoinEntry, session: DiscoverySession) {
    self.entry = entry
    self.session = session
    text = entry.redacted(using: session.registry)
  }

  /// Looks up the entry within the time that the entry allows.
  package func lookUp(report: @escaping @Sendable (SeedPage) async throws -> Void) async -> EntryReport {
    await session.lookUp(entry, report: report)
  }
}
