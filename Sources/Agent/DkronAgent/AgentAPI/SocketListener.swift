internal import Glibc

/// What a connection to a Unix socket tells about the program that listens there.
enum SocketListener: Equatable {
  /// No program listens. The file of an earlier one may still exist.
  case nobody
  /// This user may not connect, so it is unknown whether a program listens.
  case denied
  /// A program listens, but has not accepted connections for so long that its queue is full.
  case busy
  /// This process listens, as this user.
  case process(pid_t, owner: uid_t)

  /// The process that listens; nil if it is unknown, or in a PID namespace that this process cannot see.
  var processID: pid_t? { if case .process(let id, _) = self, id > 0 { id } else { nil } }

  /// The user of the program that listens; nil if it is unknown.
  var owner: uid_t? { if case .process(_, let owner) = self { owner } else { nil } }

  /// False if the program is neither of this user nor of root. Any user can listen at an abstract socket.
  var isTrusted: Bool { [nil, 0, geteuid()].contains(owner) }

  /// Returns the programs that listen for the commands of a data folder. Blocks the thread.
  static func all(for folder: String) -> (file: SocketListener, abstract: SocketListener) {
    (SocketListener(at: LocalAgent.socketPath(in: folder)), SocketListener(at: AbstractSocket(folder: folder).path))
  }

  /// Connects to a socket, and never waits for its program. The path of an abstract socket begins with a NUL.
  /// Blocks the thread while it follows the path.
  init(at path: String) {
    self = .nobody
    guard path.utf8.count <= AgentSocket.pathLimit else { return }
    let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0)
    guard descriptor >= 0 else { return }
    defer { close(descriptor) }
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path.utf8) }
    // SwiftNIO binds the whole array, so the NULs after an abstract name are part of it.
    let length = socklen_t(MemoryLayout<sockaddr_un>.size)
    let error: Int32? = withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { connect(descriptor, $0, length) == 0 ? nil : errno }
    }
    if error == EACCES { self = .denied }
    if error == EAGAIN { self = .busy }
    // `struct ucred` contains the process, user and group of the program that listens.
    var credentials: [UInt32] = [0, .max, 0]
    var size = socklen_t(MemoryLayout<UInt32>.size * credentials.count)
    guard error == nil, getsockopt(descriptor, SOL_SOCKET, SO_PEERCRED, &credentials, &size) == 0 else { return }
    self = .process(pid_t(bitPattern: credentials[0]), owner: credentials[1])
  }
}
