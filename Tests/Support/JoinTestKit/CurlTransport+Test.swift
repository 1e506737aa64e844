package import CloudHTTP
internal import JoinDiscovery
package import LocalSystem

/// The files of this machine without its root certificates. They differ between machines, and reading all of them can
/// take a build with a sanitizer longer than a request may.
private struct WithoutSystemRoots: FileSystem {
  func read(_ path: String, limit: Int) throws(FileError) -> [UInt8] {
    if path.hasPrefix("/etc/ssl/") || path.hasPrefix("/etc/pki/") { throw FileError(path: path, reason: .notFound) }
    return try LocalFileSystem().read(path, limit: limit)
  }
}

extension CurlTransport {
  /// Runs `body` with a transport that uses the network and has no system roots, and then shuts the transport down.
  package static func with<Value>(
    environment: Environment, _ body: (CurlTransport) async throws -> Value
  ) async rethrows -> Value {
    let transport = CurlTransport(environment: environment, files: WithoutSystemRoots())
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
