internal import Glibc
internal import JoinCryptography

/// The socket of an agent that cannot create a socket file, for example because its data folder is read-only.
///
/// It is in Linux's abstract namespace: it has a name but no file, and every user of the machine can connect.
package struct AbstractSocket {
  /// The name without the leading NUL. It is a hash of the folder's inode and not of its path, because containers with
  /// the same network share all names but may have different folders at the same path.
  package let name: String

  /// Creates the name for a data folder. If the folder is missing, the name depends on the inode of its nearest
  /// existing parent and on the rest of the path. Blocks the thread while it reads the inode.
  package init(folder: String) {
    let parts = folder.split(separator: "/")
    var existingCount = parts.count
    var status = stat()
    func path() -> String { (folder.hasPrefix("/") ? "/" : "./") + parts.prefix(existingCount).joined(separator: "/") }
    while stat(path(), &status) != 0, existingCount > 0 { existingCount -= 1 }
    let missing = parts.dropFirst(existingCount).joined(separator: "/")
    name = "dkron-" + Hex.encode(Digest.sha256(Array("\(status.st_dev) \(status.st_ino) \(missing)".utf8)).prefix(16))
  }

  /// The user whose program listens at the socket; nil if no program does.
  var owner: uid_t? {
    let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &address.sun_path) { $0.dropFirst().copyBytes(from: name.utf8) }
    // SwiftNIO binds the whole array, so the NULs after the name are part of it.
    let length = socklen_t(MemoryLayout<sockaddr_un>.size)
    let isConnected = withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { connect(descriptor, $0, length) == 0 }
    }
    // `struct ucred` contains the process, user and group of the program that listens.
    var credentials: [UInt32] = [0, .max, 0]
    var size = socklen_t(MemoryLayout<UInt32>.size * credentials.count)
    guard isConnected, getsockopt(descriptor, SOL_SOCKET, SO_PEERCRED, &credentials, &size) == 0 else { return nil }
    return credentials[1]
  }
}
