internal import AgentConfiguration
internal import FoundationEssentials
internal import Glibc
internal import JoinPrimitives
internal import LocalSystem

/// What `/proc` tells about a process that may be an agent. All members block the thread.
///
/// A process can end at any moment, so errors are ignored.
struct AgentProcess {
  private static let fileLimit: Int = 16 << 20

  let id: Int32

  /// All processes; none without `/proc`.
  static var all: [AgentProcess] { names(in: "/proc").compactMap { Int32($0) }.map(AgentProcess.init) }

  /// The table of the Unix sockets in this network namespace. Every user can read it.
  static var socketTable: String { text(of: "/proc/net/unix") }

  var owner: uid_t? {
    var status = stat()
    return stat("/proc/\(id)", &status) == 0 ? status.st_uid : nil
  }

  /// The command line, beginning with the program.
  var arguments: [String] { strings(in: "cmdline") }

  /// Whether the command line is that of an agent. `dkron` and `dkron-sidecar` each count only their own.
  var isAgent: Bool {
    let arguments = arguments
    return arguments.contains("agent") && ProgramName.isSidecar(path: arguments[0]) == ProgramName.isSidecar
  }

  /// Whether it is an agent with the user and the namespaces of this process.
  var isOwnAgent: Bool {
    owner == geteuid()
      && ["net", "mnt"].allSatisfy { Self.target(of: "/proc/\(id)/ns/\($0)") == Self.target(of: "/proc/self/ns/\($0)") }
      && isAgent
  }

  var workingFolder: String? { Self.target(of: "/proc/\(id)/cwd") }

  /// Returns the folder whose lock file the process has open. `isDeleted` says whether that file has been removed.
  func lockedFolder(isDeleted: Bool = false) -> String? {
    let suffix = "/\(DataFolderLock.fileName)\(isDeleted ? " (deleted)" : "")"
    let files = Self.names(in: "/proc/\(id)/fd").lazy.compactMap { Self.target(of: "/proc/\(id)/fd/\($0)") }
    return files.first { $0.hasSuffix(suffix) }.map { String($0.dropLast(suffix.count)) }
  }

  /// Returns whether the agent runs with a configuration file; nil if this user cannot tell.
  func runs(with file: String) -> Bool? {
    guard !arguments.isEmpty else { return nil }
    for path in configPaths {
      if access(path, F_OK) == 0 { return isSameFile(path, file) }
      if errno == EACCES { return nil }
    }
    return false
  }

  /// Returns the last value of a flag; nil if it is missing or empty.
  func value(ofFlag name: String) -> String? {
    // The agent also accepts one dash, and a value or further flags in the same argument.
    let words = arguments.flatMap { argument -> [String] in
      guard argument.hasPrefix("-") else { return [argument] }
      return argument.splitOutsideQuotes(where: \.isWhitespace).filter { !$0.isEmpty }
        .flatMap { $0.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false) }.map(String.init)
    }
    let flag = words.lastIndex { $0 == "--\(name)" || $0 == "-\(name)" }
    return QuotedText.string(in: flag.flatMap { words.dropFirst($0 + 1).first })
  }

  /// Returns the value of an environment variable; nil if it is missing or empty.
  func variable(_ name: String) -> String? {
    let pair = strings(in: "environ").first { $0.hasPrefix("\(name)=") }
    return QuotedText.string(in: pair.map { String($0.dropFirst(name.count + 1)) })
  }

  /// The paths at which the agent looks for its file: that of its `--config`, or else the default ones.
  private var configPaths: [String] {
    let paths = value(ofFlag: "config").map { [$0] } ?? ConfigurationLoader.defaultPaths(home: variable("HOME"))
    // The agent may have other mounts. If this user may not see them, they are taken to be those of this process.
    let root = access("/proc/\(id)/root/", F_OK) == 0 ? "/proc/\(id)/root" : ""
    return paths.map { $0.hasPrefix("/") ? root + $0 : "/proc/\(id)/cwd/\($0)" }
  }

  /// Returns the strings in one of the process's files. Each ends with a NUL.
  private func strings(in name: String) -> [String] {
    Self.text(of: "/proc/\(id)/\(name)").split(separator: "\0", omittingEmptySubsequences: false).dropLast()
      .map(String.init)
  }

  private static func names(in folder: String) -> [String] {
    (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
  }

  private static func target(of link: String) -> String? {
    try? FileManager.default.destinationOfSymbolicLink(atPath: link)
  }

  private static func text(of path: String) -> String {
    String(decoding: (try? LocalFileSystem().read(path, limit: fileLimit)) ?? [], as: UTF8.self)
  }
}

/// Returns whether two paths lead to the same file or folder. Blocks the thread.
func isSameFile(_ path: String, _ otherPath: String) -> Bool {
  var one = stat()
  var other = stat()
  guard stat(path, &one) == 0, stat(otherPath, &other) == 0 else { return false }
  return one.st_dev == other.st_dev && one.st_ino == other.st_ino
}
