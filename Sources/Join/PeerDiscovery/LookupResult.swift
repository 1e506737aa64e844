public import JoinDiscovery
public import JoinPrimitives

/// The result of looking up one entry.
public struct LookupResult: Sendable, CustomStringConvertible {
  /// The entry without secrets.
  public let entry: String
  /// The seeds that were found. After an ``error``, these are the seeds of the pages that were read before.
  public let seeds: [Seed]
  /// Why the lookup failed; nil if it succeeded, with or without seeds.
  public let error: DiscoveryError?
  /// Warnings for the operator, for example that a token was sent without encryption.
  public let warnings: [String]
  /// The result in words, for example `7 found (12 machines read; 5 not running; region eu-west-1)`.
  public let summary: String

  init(_ report: EntryReport, seeds: [Seed], entryWarnings: [EntryError] = []) {
    entry = report.entry
    self.seeds = seeds
    error = report.error
    warnings = entryWarnings.map(\.summary) + report.warnings
    summary = report.summary
  }

  /// Creates the result of an entry that cannot be parsed. Its `number` names it if no part of it can be shown.
  init(_ mistake: EntryError, number: Int) {
    let correction = mistake.corrected.map { " (corrected: \($0))" } ?? ""
    let error = DiscoveryError(.configuration, in: "entry", mistake.message, remedy: mistake.remedy + correction)
    self.init(EntryReport(entry: mistake.excerpt ?? "entry \(number)", found: 0, error: error), seeds: [])
  }

  /// The entry and its summary.
  public var description: String { "\(entry): \(summary)" }
}

/// The error thrown if no entry gave a seed.
public struct NoSeedsError: Error, CustomStringConvertible {
  /// The result of each entry. One without an ``LookupResult/error`` matched no machine.
  public let results: [LookupResult]

  /// The result of each entry, on one line and without secrets.
  public var description: String {
    if results.isEmpty { return "cannot find a seed: there are no entries; give a host or a cloud query" }
    return "cannot find a seed: \(results.map(\.description).joined(separator: " | "))"
  }
}
