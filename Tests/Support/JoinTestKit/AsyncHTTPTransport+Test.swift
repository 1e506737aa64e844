package import CloudHTTP
package import JoinDiscovery
internal import LocalSystem

extension AsyncHTTPTransport {
  /// Runs `body` with a transport that uses the network, and then shuts the transport down.
  package static func with<Value>(
    environment: Environment, _ body: (AsyncHTTPTransport) async throws -> Value
  ) async rethrows -> Value {
    let transport = AsyncHTTPTransport(environment: environment, files: DetachedFileSystem.local)
    do {
      let value = try await body(transport)
      await transport.shutdown()
      return value
    } catch {
      await transport.shutdown()
      throw error
    }
  }
}
