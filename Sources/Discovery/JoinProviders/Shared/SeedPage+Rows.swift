public import CloudHTTP
public import JoinDiscovery
public import JoinPrimitives

/// The result for one row of a response, for example for one machine.
///
/// The cases are final: no release adds one, so a `switch` needs no `default`.
public enum RowResult: Sendable, Equatable {
  /// The row matches.
  case seed(Seed)
  /// The row matches. The lookup resolves this host name.
  case host(HostPort)
  /// The row does not match, for a reason such as `not running`. The report of the lookup counts rows by reason.
  case skipped(String)
}

extension SeedPage {
  /// Creates a page from the rows of a response.
  ///
  /// - Parameters:
  ///   - rows: The rows. Those that could not be decoded count as skipped.
  ///   - origin: The source of the results for the log, for example `region eu-west-1`.
  ///   - result: Returns the seed of a row, or the reason why the row is skipped.
  public init<Row>(_ rows: LossyArray<Row>, origin: String? = nil, result: (Row) -> RowResult) {
    self.init(rowCount: rows.countIncludingInvalid, origin: origin)
    for row in rows.elements { add(result(row)) }
    let invalidRows = rows.countIncludingInvalid - rows.elements.count
    if invalidRows > 0 { skip("with invalid data", count: invalidRows) }
    if rows.elements.isEmpty, let mistake = rows.firstMistake {
      warnings.append("cannot decode any row of a page: \(UntrustedText.excerpt(mistake)); check the endpoint")
    }
  }

  /// Moves the seeds that are ready before the others.
  mutating func sortByReadiness() {
    seeds = seeds.filter(\.isReady) + seeds.filter { !$0.isReady }
  }

  /// Adds the result for a row that `rowCount` already includes.
  mutating func add(_ result: RowResult) {
    switch result {
    case .seed(let seed): seeds.append(seed)
    case .host(let host): hosts.append(host)
    case .skipped(let reason): skip(reason)
    }
  }
}
