extension Sequence where Element: Sendable {
  /// Runs an operation for each element, at most `limit` at the same time, and passes on each result as it comes.
  ///
  /// An element is taken from the sequence only when its turn has come. If a function throws, the rest is cancelled.
  package func concurrently<Output: Sendable>(
    limit: Int = .max, isolation: isolated (any Actor)? = #isolation,
    _ operation: @escaping @Sendable (Element) async throws -> Output, receive: (Element, Output) throws -> Void
  ) async rethrows {
    try await withThrowingTaskGroup(of: (Element, Output).self) { group in
      for (index, element) in enumerated() {
        group.addTask { (element, try await operation(element)) }
        if index + 1 >= limit, let (element, output) = try await group.next() { try receive(element, output) }
      }
      while let (element, output) = try await group.next() { try receive(element, output) }
    }
  }
}
