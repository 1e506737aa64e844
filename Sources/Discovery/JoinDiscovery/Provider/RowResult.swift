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
  /// Moves the seeds that are ready before the others.
  package mutating func sortByReadiness() {
    seeds = seeds.movingToFront(where: \.isReady)
  }

  /// Adds the result for a row that `rowCount` already includes.
  package mutating func add(_ result: RowResult) {
    switch result {
    case .seed(let seed): seeds.append(seed)
    case .host(let host): hosts.append(host)
    case .skipped(let reason): skip(reason)
    }
  }
}

extension Array {
  /// Returns the elements that satisfy a condition, and then the others. Both keep their order.
  package func movingToFront(where isFirst: (Element) throws -> Bool) rethrows -> [Element] {
    count < 2 ? self : try filter(isFirst) + filter { try !isFirst($0) }
  }
}
