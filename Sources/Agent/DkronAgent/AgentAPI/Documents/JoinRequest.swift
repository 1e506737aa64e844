/// The body of `POST /v1/join`, which starts a manual join.
package struct JoinRequest: Codable, Sendable {
  /// The maximum number of entries.
  static let entryLimit = 256
  /// The error for a request without entries, or with too many.
  static let countError = "invalid number of entries; send 1 to \(entryLimit)"
  /// The maximum timeout in milliseconds.
  package static let maximumMilliseconds = 600_000

  /// The entries, in the format of `--retry-join`.
  package let entries: [String]
  /// The time after which the agent responds with the results so far; nil for one minute.
  package let milliseconds: Int?
  /// Whether the join may merge two clusters that both have live servers; nil for false.
  let merge: Bool?

  private enum CodingKeys: String, CodingKey {
    case entries, merge
    case milliseconds = "timeout_ms"
  }

  /// Creates a request.
  package init(entries: [String], milliseconds: Int, merge: Bool) {
    self.entries = entries
    self.milliseconds = milliseconds
    self.merge = merge
  }
}
