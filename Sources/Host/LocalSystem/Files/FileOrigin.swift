internal import Glibc

/// The identity of a file.
struct FileID: Equatable {
  private let device: dev_t
  private let inode: ino_t

  init(_ status: stat) {
    device = status.st_dev
    inode = status.st_ino
  }
}

/// What a path leads to, as far as that can be known without touching a mount that may hang. It changes if the file
/// is replaced, a link to it is changed, or its file system is mounted again.
struct FileOrigin: Equatable {
  /// The limit of Linux for the links in one path.
  private static let linkLimit: Int = 40
  /// The file systems that need no server.
  private static let localTypes: [Substring?] = ["tmpfs", "proc", "ext4", "xfs", "btrfs", "zfs", "overlay"]

  private var path: String = ""
  /// The numbers and devices of the mounts on the path.
  private(set) var mounts: [Substring] = []
  /// Nil unless the file is on the root file system or another local one.
  private var file: FileID?

  /// Returns nil if the mounts are unknown: `/proc` is missing, or no descriptor is free.
  init?(of start: String) {
    // The fields begin with number, parent, device, root and mount point. The type follows a dash.
    let table: [[Substring]] = ProcFile.fields(of: "/proc/self/mountinfo", count: 9)
    guard !table.isEmpty else { return nil }
    var rest: [Substring] = (start.hasPrefix("/") ? start : "/proc/self/cwd/\(start)").split(separator: "/").reversed()
    var answers: Bool = true
    var linkCount: Int = 0
    while let name = rest.popLast() {
      let parent: String = path
      if name == "." { continue }
      path = name == ".." ? String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)]) : "\(path)/\(name)"
      let point: String = path.split(separator: " ", omittingEmptySubsequences: false).joined(separator: "\\040")
      for mount in table where mount[4] == point {
        mounts += [mount[0], mount[2]]
        answers = Self.localTypes.contains(mount.drop { $0 != "-" }.dropFirst().first)
      }
      guard answers, linkCount < Self.linkLimit, let target = Self.target(ofLink: path) else { continue }
      linkCount += 1
      path = target.hasPrefix("/") ? "" : parent
      rest += target.split(separator: "/").reversed()
    }
    var status = stat()
    if answers, lstat(path, &status) == 0 { file = FileID(status) }
  }

  private static func target(ofLink path: String) -> String? {
    var bytes = [CChar](repeating: 0, count: Int(PATH_MAX))
    let count: Int = readlink(path, &bytes, bytes.count)
    return count > 0 ? String(decoding: bytes[..<count].map(UInt8.init(bitPattern:)), as: UTF8.self) : nil
  }
}
