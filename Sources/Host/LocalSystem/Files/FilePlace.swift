internal import Glibc

/// A group of files that are likely to hang together. It is found without touching a mount that may hang.
enum FilePlace: Equatable {
  /// The files on a mount that may need a server, by the numbers of all mounts on the path. A new mount is a new place.
  case mount([Substring])
  /// All pipes, which hang while no program writes to them.
  case pipes
  /// A single file on the root file system or another local one.
  case localFile(String)

  /// The limit of Linux for the links in one path.
  private static let linkLimit: Int = 40
  /// The file systems that need no server.
  private static let localTypes: [Substring?] = ["tmpfs", "proc", "ext4", "xfs", "btrfs", "zfs", "overlay"]

  init(of start: String) {
    // The fields begin with number, parent, device, root and mount point. The type follows a dash.
    let table: [[Substring]] = ProcFile.fields(of: "/proc/self/mountinfo", count: 9)
    var rest: [Substring] = (start.hasPrefix("/") ? start : "/proc/self/cwd/\(start)").split(separator: "/").reversed()
    var path: String = ""
    var mounts: [Substring] = []
    var isLocal: Bool = true
    var linkCount: Int = 0
    while let name = rest.popLast() {
      let parent: String = path
      if name == "." { continue }
      path = name == ".." ? String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)]) : "\(path)/\(name)"
      let point: String = path.split(separator: " ", omittingEmptySubsequences: false).joined(separator: "\\040")
      for mount in table where mount[4] == point {
        mounts.append(mount[0])
        isLocal = Self.localTypes.contains(mount.drop { $0 != "-" }.dropFirst().first)
      }
      guard isLocal, linkCount < Self.linkLimit, let target = Self.target(ofLink: path) else { continue }
      linkCount += 1
      path = target.hasPrefix("/") ? "" : parent
      rest += target.split(separator: "/").reversed()
    }
    self = !isLocal ? .mount(mounts) : LocalFileSystem.isPipe(start) ? .pipes : .localFile(path)
  }

  private static func target(ofLink path: String) -> String? {
    var bytes = [CChar](repeating: 0, count: Int(PATH_MAX))
    let count: Int = readlink(path, &bytes, bytes.count)
    return count > 0 ? String(decoding: bytes[..<count].map(UInt8.init(bitPattern:)), as: UTF8.self) : nil
  }
}
