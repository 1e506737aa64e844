package import JoinPrimitives

/// The result of looking up one entry. If the lookup failed, `found` still counts the seeds of earlier pages.
package struct EntryReport: Sendable, Equatable {
  /// How much of a list of running machines, tasks or pods a lookup has found.
  package enum Coverage: Sendable {
    /// A machine that matches the entry, and was not found, has stopped.
    case complete
    case partial
  }

  /// The number of rows that were skipped for one reason.
  package struct SkippedRows: Sendable, Equatable {
    package let reason: String
    package let count: Int
  }

  /// The entry without secrets.
  package let entry: String
  /// The number of seeds that were found, without duplicates.
  package let found: Int
  /// The number of rows, for example machines or pods, in the responses; nil if the entry is a host or a template.
  let rowCount: Int?
  /// What one row contains, in the singular, for example `machine`.
  let rowNoun: String
  /// The reasons why rows were skipped, each with the number of rows, the most frequent first.
  package let skipped: [SkippedRows]
  /// The source of the results, for example `region eu-west-1, credentials from the environment`.
  package let origin: String?
  /// Warnings for the operator.
  package let warnings: [String]
  /// Why the lookup failed; nil if it succeeded.
  package let error: DiscoveryError?
  /// How long the lookup took.
  package let elapsed: Duration
  /// Whether a list was not read to its end, because this node has joined.
  package let hasSkippedPages: Bool
  /// Why the result may be empty, and what to check; nil if something was found, or the lookup failed.
  package let explanation: String?
  /// Whether the entry is a query for a cloud's machines. Such a source lists a machine whether or not a node runs or
  /// is ready on it, so an empty result is a mistake.
  package let listsMachines: Bool
  /// Nil if the entry is no list of running machines, or has failed before that was known.
  package var coverage: Coverage?
  /// Whether the lookup has seen that a part of the list is missing. It is false if `max=` is reached.
  package var isIncomplete: Bool = false
  /// What other options would have found. `error` and `emptiness` already name those that concern them.
  package var alternatives: [Alternative] = []
  /// The environment variables that have limited where the lookup searched.
  var narrowingVariables: [String] = []

  /// Creates a report. Only an empty result uses `explanation`, which replaces a warning with the same text.
  package init(
    entry: String, found: Int, rowCount: Int? = nil, rowNoun: String = "machine", skipped: [String: Int] = [:],
    origin: String? = nil, warnings: [String] = [], error: DiscoveryError? = nil, elapsed: Duration = .zero,
    hasSkippedPages: Bool = false, explanation: String? = nil, listsMachines: Bool = false
  ) {
    self.entry = entry
    self.found = found
    self.rowCount = rowCount
    self.rowNoun = rowNoun
    self.skipped = skipped.map { SkippedRows(reason: $0.key, count: $0.value) }
      .sorted { ($1.count, $0.reason) < ($0.count, $1.reason) }
    self.origin = origin
    let explanation: String? = found == 0 && error == nil ? explanation : nil
    self.explanation = explanation
    self.warnings = warnings.filter { $0 != explanation }
    self.error = error
    self.elapsed = elapsed
    self.hasSkippedPages = hasSkippedPages
    self.listsMachines = listsMachines
  }

  /// The result for a log line, for example `7 found (12 machines read; 5 not running; region eu-west-1)`.
  package var summary: String {
    guard let error else { return emptiness?.description ?? foundSummary }
    let failure = "failed: \(error.summary)"
    return found == 0 ? failure : "\(found) found, then \(failure)"
  }

  private var foundSummary: String {
    let rest: String? = hasSkippedPages ? "list not read to its end, since this node has joined" : nil
    let details = [rowSummary, skippedSummary, rest, origin, narrowing].compactMap(\.self)
    return details.isEmpty ? "\(found) found" : "\(found) found (\(details.joined(separator: "; ")))"
  }

  /// What an empty result has read, and what to check; nil if something was found, or the lookup failed.
  package var whyEmpty: Explanation? {
    guard found == 0, error == nil else { return nil }
    let counts = [rowSummary, skippedSummary].compactMap(\.self).joined(separator: ", ")
    let rows = rowCount == 0 ? "no \(rowNoun) matched" : counts.isEmpty ? "no address" : counts
    let cause = [rows, origin, narrowing].compactMap(\.self).joined(separator: "; ")
    return Explanation(cause, remedy: alternatives.advice(for: .noOtherNode, after: explanation ?? ""))
  }

  /// The same as a whole sentence.
  package var emptiness: Explanation? { whyEmpty.map { Explanation("nothing found: \($0.cause)", remedy: $0.remedy) } }

  private var narrowing: String? {
    narrowingVariables.isEmpty ? nil : "narrowed by \(narrowingVariables.joined(separator: " and "))"
  }

  private var rowSummary: String? { rowCount.map { "\($0) \(rowNoun)\($0 == 1 ? "" : "s") read" } }

  private var skippedSummary: String? {
    skipped.isEmpty ? nil : skipped.map { "\($0.count) \($0.reason)" }.joined(separator: ", ")
  }
}

extension EntryReport: CustomStringConvertible {
  /// The entry and its result.
  package var description: String { "\(entry): \(summary)" }
}
