extension BidirectionalCollection {
  /// Returns the collection without the matching elements at its start and end.
  @inlinable package func trimming(while matches: (Element) -> Bool) -> SubSequence {
    guard let first = firstIndex(where: { !matches($0) }), let last = lastIndex(where: { !matches($0) }) else {
      return self[endIndex...]
    }
    return self[first...last]
  }
}
