extension BidirectionalCollection {
  /// Returns the collection without the matching elements at its start and end.
  @inlinable package func trimming(while matches: (Element) -> Bool) -> SubSequence {
    guard let first = firstIndex(where: { !matches($0) }), let last = lastIndex(where: { !matches($0) }) else {
      return self[endIndex...]
    }
    return self[first...last]
  }
}

extension Array {
  /// Returns the element at an index; nil if the array is too short.
  @inlinable package func element(at index: Int) -> Element? { indices.contains(index) ? self[index] : nil }
}

extension Array where Element: Equatable {
  /// Removes the first occurrence of an element, if there is one.
  package mutating func removeFirst(of element: Element) {
    if let index = firstIndex(of: element) { remove(at: index) }
  }
}
