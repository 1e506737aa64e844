/// A decoded array without the elements that could not be decoded.
///
/// Use it for the machines in a response, so that one machine with unexpected data does not hide the others.
public struct LossyArray<Element: Decodable & Sendable>: Decodable, Sendable {
  private struct Attempt: Decodable {
    let element: Element?

    init(from decoder: any Decoder) {
      element = try? Element(from: (decoder as? JSONValueDecoder)?.withRelativePath ?? decoder)
    }
  }

  /// The decoded elements.
  public private(set) var elements: [Element] = []
  /// The number of elements, including those that could not be decoded.
  public private(set) var countIncludingInvalid = 0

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

  /// Decodes an array. Throws only if the value is not an array.
  public init(from decoder: any Decoder) throws {
    var list = try decoder.unkeyedContainer()
    elements.reserveCapacity(list.count ?? 0)
    while !list.isAtEnd {
      countIncludingInvalid += 1
      if let element = try list.decode(Attempt.self).element { elements.append(element) }
    }
  }
}
