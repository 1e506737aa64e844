internal import Glibc
internal import JoinCryptography

/// The socket of an agent that cannot create a socket file, for example because its data folder is read-only.
///
/// It is in Linux's abstract namespace: it has a name but no file, and every user of the machine can connect.
struct AbstractSocket {
  /// The name without the leading NUL. It is a hash of the folder's inode and not of its path, because containers with
  /// the same network share all names but may have different folders at the same path.
  let name: String

  /// Creates the name for a data folder. If the folder is missing, the name depends on the inode of its nearest
  /// existing parent and on the rest of the path. Blocks the thread while it reads the inode.
  init(folder: String) {
    let parts = folder.split(separator: "/")
    var existingCount = parts.count
    var status = stat()
    func path() -> String { (folder.hasPrefix("/") ? "/" : "./") + parts.prefix(existingCount).joined(separator: "/") }
    while stat(path(), &status) != 0, existingCount > 0 { existingCount -= 1 }
    let missing = parts.dropFirst(existingCount).joined(separator: "/")
    name = "dkron-" + Hex.encode(Digest.sha256(Array("\(status.st_dev) \(status.st_ino) \(missing)".utf8)).prefix(16))
  }

  /// The name with its leading NUL, as `connect` takes it.
  var path: String { "\0\(name)" }
}
