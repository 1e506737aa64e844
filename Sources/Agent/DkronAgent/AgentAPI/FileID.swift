internal import Glibc

/// The device and the inode of a file or folder, which are the same under all its paths.
struct FileID: Equatable {
  private let device: UInt64
  private let inode: UInt64

  init(_ status: stat) {
    device = UInt64(status.st_dev)
    inode = UInt64(status.st_ino)
  }

  /// Returns nil if the path leads to nothing. Blocks the thread.
  init?(at path: String) {
    var status = stat()
    guard stat(path, &status) == 0 else { return nil }
    self.init(status)
  }
}

/// Returns whether two paths lead to the same file or folder. Blocks the thread.
func isSameFile(_ path: String, _ otherPath: String) -> Bool {
  FileID(at: path).map { $0 == FileID(at: otherPath) } ?? false
}
