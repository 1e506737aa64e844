internal import JoinDiscovery
package import LocalSystem

/// A file system that contains only the files of a test.
package final class InMemoryFiles: FileSystem {
  private let files: AwaitableValue<[String: Result<[UInt8], FileError>]>
  private let record = AwaitableValue<[String]>([])

  /// Creates a file system from the contents of its files by path.
  package init(_ contents: [String: String] = [:]) {
    files = AwaitableValue(contents.mapValues { .success(Array($0.utf8)) })
  }

  /// The paths of all reads so far, including those that failed.
  package var reads: [String] { record.current }

  /// Creates, replaces or (with nil) deletes a file.
  package func set(_ path: String, to content: String?) {
    files.change { $0[path] = content.map { .success(Array($0.utf8)) } }
  }

  /// Makes all reads of a path fail.
  package func fail(_ path: String, _ reason: FileError.Reason) {
    files.change { $0[path] = .failure(FileError(path: path, reason: reason)) }
  }

  package func read(_ path: String, limit: Int) throws(FileError) -> [UInt8] {
    record.change { $0.append(path) }
    guard let file = files.current[path] else { throw FileError(path: path, reason: .notFound) }
    let content = try file.get()
    guard content.count <= limit else { throw FileError(path: path, reason: .tooLarge(limit: limit)) }
    return content
  }
}
