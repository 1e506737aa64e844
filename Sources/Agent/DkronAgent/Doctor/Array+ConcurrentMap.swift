internal import JoinPrimitives

extension Array where Element: Sendable {
  /// Transforms all elements at the same time, and returns the results in the order of the elements.
  package func concurrentMap<Output: Sendable>(_ transform: @escaping @Sendable (Element) async -> Output) async
    -> [Output]
  {
    var results = [Output?](repeating: nil, count: count)
    await indices.concurrently {
      await transform(self[$0])
    } receive: {
      results[$0] = $1
    }
    return results.compactMap(\.self)
  }
}
