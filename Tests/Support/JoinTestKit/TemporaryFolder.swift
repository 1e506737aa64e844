internal import FoundationEssentials

/// Creates a folder for as long as `body` runs. Its path is short because the path of a socket has at most 107 bytes.
package func withTemporaryFolder<Result: Sendable>(_ body: (String) async throws -> Result) async throws -> Result {
  let name = "dkron-\(UUID().uuidString.prefix(8))"
  let folder = FileManager.default.temporaryDirectory.appending(path: name).path
  try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
  defer { try? FileManager.default.removeItem(atPath: folder) }
  return try await body(folder)
}
