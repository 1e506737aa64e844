/// A file system for checks that must not read any file.
package struct NoFiles: FileSystem {
  package init() {}

  package func read(_ path: String, limit: Int) throws(FileError) -> [UInt8] {
    throw FileError(path: path, reason: .notFound)
  }
}
