internal import Glibc
internal import JoinPrimitives
internal import LocalSystem

/// The agent's socket in its data folder, through which commands reach the agent.
struct AgentSocket: Sendable {
  /// The maximum length of the path in bytes. Linux allows 108, with a final NUL.
  static let pathLimit = 107

  let path: String

  /// Creates the folder if necessary, and removes the socket of an earlier agent.
  init(folder: String) throws(AgentSocketError) {
    path = LocalAgent.socketPath(in: folder)
    guard path.utf8.count <= Self.pathLimit else { throw .tooLong(bytes: path.utf8.count) }
    try Self.createFolder(folder)
    unlink(path)
  }

  /// Creates a folder that only its owner can open, unless it exists. Throws if this user cannot write to it.
  static func createFolder(_ folder: String) throws(AgentSocketError) {
    var path = folder.hasPrefix("/") ? "" : "."
    var status = stat()
    for name in folder.split(separator: "/") {
      let parent = path.isEmpty ? "/" : path
      path += "/\(name)"
      if stat(path, &status) == 0 {
        if status.st_mode & S_IFMT != S_IFDIR { throw .notAFolder(path) }
        if access(path, X_OK) != 0 { throw .permissionDenied(path) }
      } else if mkdir(path, 0o700) == 0 {
        // The umask may have removed some of the owner's permissions.
        chmod(path, 0o700)
      } else if case let code = errno, stat(path, &status) != 0 {
        // The second `stat` succeeds if another agent has just created the folder.
        throw findWriteError(for: parent) ?? .notCreated(path, code: code)
      }
    }
    if let error = findWriteError(for: folder) { throw error }
  }

  /// Whether the file exists. Blocks the thread.
  var exists: Bool { access(path, F_OK) == 0 }

  /// Allows only the owner to connect.
  func restrictAccess() {
    chmod(path, 0o600)
  }

  func remove() {
    unlink(path)
  }

  /// Returns the reason why this user cannot write to an existing folder, or nil if that is possible.
  private static func findWriteError(for folder: String) -> AgentSocketError? {
    if access(folder, W_OK) == 0 { return nil }
    return errno == EROFS ? .readOnly(folder) : .permissionDenied(folder)
  }
}

/// The reason why the data folder cannot contain the agent's socket.
enum AgentSocketError: Error, Equatable, CustomStringConvertible {
  case tooLong(bytes: Int)
  case notAFolder(String)
  case readOnly(String)
  case permissionDenied(String)
  case notCreated(String, code: Int32)

  /// The reason and the remedy.
  var description: String {
    switch self {
    case .tooLong(let bytes):
      "the path of the socket has \(bytes) bytes, but the limit is \(AgentSocket.pathLimit); use a shorter path"
    case .notAFolder(let path): "'\(path.escapingControls)' is not a folder; use another path"
    case .readOnly(let path):
      "'\(path.escapingControls)' is on a read-only file system; mount a writable volume, or use another folder"
    case .permissionDenied(let path):
      "permission denied for '\(path.escapingControls)'; let the user \(geteuid()) write to it, or use another folder"
    case .notCreated(let path, let code):
      "cannot create the folder '\(path.escapingControls)': \(String(cString: strerror(code)))"
        .withRemedy(PrivateFile.Failure(call: "mkdir", code: code).remedy)
    }
  }
}
