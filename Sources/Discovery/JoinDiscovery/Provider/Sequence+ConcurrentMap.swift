extension Sequence where Element: Sendable {
  /// Transforms all elements, at most eight at the same time, and returns the results in the order of the elements.
  ///
  /// If the service returns an error for one element, the others are still transformed. Then `failures` contains the
  /// error, and `outputs` has no result for this element. Throws an error that would repeat for the other elements, for
  /// example if the service cannot be reached.
  package func concurrentMap<Output: Sendable>(
    _ transform: @escaping @Sendable (Element) async throws(DiscoveryError) -> Output
  ) async throws(DiscoveryError) -> (outputs: [Output], failures: [DiscoveryError]) {
    let elements = Array(self)
    let result = await withTaskGroup(of: (index: Int, result: Result<Output, DiscoveryError>).self) { group in
      var outputs = [Output?](repeating: nil, count: elements.count)
      var failures: [DiscoveryError] = []
      var remaining = elements.enumerated().makeIterator()
      func startNext() {
        guard let (index, element) = remaining.next() else { return }
        group.addTask {
          do throws(DiscoveryError) {
            return (index, .success(try await transform(element)))
          } catch {
            return (index, .failure(error))
          }
        }
      }

      for _ in 0..<8 { startNext() }
      while let (index, result) = await group.next() {
        switch result {
        case .success(let output): outputs[index] = output
        case .failure(let error) where error.allowsOtherRequests: failures.append(error)
        case .failure(let error):
          group.cancelAll()
          return Result<(outputs: [Output], failures: [DiscoveryError]), DiscoveryError>.failure(error)
        }
        startNext()
      }
      return .success((outputs.compactMap(\.self), failures))
    }
    return try result.get()
  }
}

extension DiscoveryError {
  /// Whether the service may still answer other requests.
  fileprivate var allowsOtherRequests: Bool { response != nil && !refusesCredentials && code != .throttled }
}
