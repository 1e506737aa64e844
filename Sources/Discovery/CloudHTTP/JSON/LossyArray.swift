public import JoinDiscovery

/// A decoded array without the elements that could not be decoded.
///
/// Use it for the machines in a response, so that one machine with unexpected data does not hide the others.
public struct LossyArray<Element: Decodable & Sendable>: Decodable, Sendable {
  private struct Attempt: Decodable {
    let result: Result<Element, any Error>

    init(from decoder: any Decoder) {
      result = Result { try Element(from: decoder) }
    }
  }

  /// The decoded elements.
  public private(set) var elements: [Element] = []
  /// The number of elements, including those that could not be decoded.
  public private(set) var countIncludingInvalid = 0
  /// Why the first invalid element could not be decoded, without its values; nil if this is unknown or all are valid.
  private(set) var firstMistake: String?

  /// Creates an array from elements that have all been decoded.
  package init(_ elements: [Element]) {
    self.elements = elements
    countIncludingInvalid = elements.count
  }

  /// Removes the decoded elements that satisfy a condition, and returns them.
  package mutating func removeElements(where condition: (Element) -> Bool) -> [Element] {
    let removed = elements.filter(condition)
    elements.removeAll(where: condition)
    countIncludingInvalid -= removed.count
    return removed
  }

  /// Decodes an array. Throws only if the value is not an array or is too long, or if the task is cancelled.
  public init(from decoder: any Decoder) throws {
    var list = try decoder.unkeyedContainer()
    try JSONLimits.check(count: list.count ?? 0)
    elements.reserveCapacity(list.count ?? 0)
    while !list.isAtEnd {
      try Task.checkCancellation()
      countIncludingInvalid += 1
      switch try list.decode(Attempt.self).result {
      case .success(let element): elements.append(element)
      case .failure(let error):
        firstMistake = firstMistake ?? CloudJSON.mistake(for: error, depth: list.codingPath.count + 1)
      }
    }
  }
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
    isPartial = invalidRows > 0
    if rows.elements.isEmpty, let mistake = rows.firstMistake {
      warnings.append("cannot decode any row of a page: \(UntrustedText.excerpt(mistake)); check the endpoint")
    }
  }
}
