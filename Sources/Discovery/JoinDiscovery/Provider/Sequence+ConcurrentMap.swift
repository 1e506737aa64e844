import JoinPrimitives

extension Sequence where Element: Sendable {
  /// Transforms all elements, at most eight at the same time, and returns the results in the order of the elements.
  ///
  /// If the service returns an error for one element, the others are still transformed. Then `failures` contains the
  /// error, and `outputs` has no result for this element. Throws an error that would repeat for the other elements, for
  /// example if the service cannot be reached.
  package func concurrentMap<Output: Sendable>(
    _ transform: @escaping @Sendable (Element) async throws(DiscoveryError) -> Output
  ) async throws(DiscoveryError) -> (outputs: [Output], failures: [DiscoveryError]) {
    var outputs: [Int: Output] = [:]
    var failures: [DiscoveryError] = []
    try? await enumerated().concurrently(limit: 8) { _, element -> Result<Output, DiscoveryError> in
      do throws(DiscoveryError) { return .success(try await transform(element)) } catch { return .failure(error) }
    } receive: { input, result in
      switch result {
      case .success(let output): outputs[input.offset] = output
      case .failure(let error):
        failures.append(error)
        if !error.allowsOtherRequests { throw error }
      }
    }
    if let last = failures.last, !last.allowsOtherRequests { throw last }
    return (outputs.sorted { $0.key < $1.key }.map(\.value), failures)
  }
}

extension DiscoveryError {
  /// Whether the service may still answer other requests.
  fileprivate var allowsOtherRequests: Bool { response != nil && !refusesCredentials && code != .throttled }
}
