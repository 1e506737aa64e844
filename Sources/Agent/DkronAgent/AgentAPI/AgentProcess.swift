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

  /// All processes.
  static var all: [AgentProcess] { names(in: "/proc").compactMap { Int32($0) }.map(AgentProcess.init) }

  /// The command line, beginning with the program.
  private var arguments: [String] { strings(in: "cmdline") }

  /// Whether one of the two processes is `dkron`, and the other `dkron-sidecar`. Each counts only its own agents.
  var isOtherProgram: Bool { arguments.first.map(ProgramName.isSidecar) == !ProgramName.isSidecar }

  /// Whether the command line is that of an agent. Those of Dkron's scheduler and of `sudo` can be the same.
  private var hasAgentArguments: Bool { id != getpid() && arguments.contains("agent") && !isOtherProgram }

  var hasOtherNetwork: Bool { !isSameFile("/proc/\(id)/net/unix", "/proc/self/net/unix") }

  /// A path to the folder that the process has locked, or else to the one for which it listens. Nil if there is none,
  /// or if this user may not look into the process.
  var dataFolder: String? {
    guard hasAgentArguments, let workingFolder = Self.target(of: "/proc/\(id)/cwd") else { return nil }
    let parent = workingFolder == "/" ? "/" : "\(workingFolder)/"
    let locked: String? = lockedFolder
    let given = value(ofFlag: "data-dir") ?? variable(Settings.dataDirectory.untyped.variable)
    let path = locked ?? given ?? Settings.dataDirectory.defaultValue
    let absolute = path.hasPrefix("/") ? path : parent + path
    // The agent may have other mounts.
    let inside = "/proc/\(id)/root\(absolute)"
    var folder = access(inside, F_OK) != 0 || isSameFile(inside, absolute) ? absolute : inside
    // The agent's own path is relative, so it may be short enough for a socket where the absolute one is not.
    if LocalAgent.socketPath(in: folder).utf8.count > AgentSocket.pathLimit, absolute.hasPrefix(parent) {
      folder = "/proc/\(id)/cwd/\(absolute.dropFirst(parent.count))"
    }
    let (file, abstract) = SocketListener.all(for: folder)
    return locked != nil || file.processID == id || abstract.processID == id ? folder : nil
  }

  /// The folder whose lock file the process has open, even if that file was deleted.
  private var lockedFolder: String? {
    let suffix = "/\(DataFolderLock.fileName)"
    let files = Self.names(in: "/proc/\(id)/fd").lazy.compactMap { Self.target(of: "/proc/\(id)/fd/\($0)") }
    let lock = files.map { $0.replacing(suffix + " (deleted)", with: suffix) }.first { $0.hasSuffix(suffix) }
    return lock.map { String($0.dropLast(suffix.count)) }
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
  private func value(ofFlag name: String) -> String? {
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
  private func variable(_ name: String) -> String? {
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
    let bytes = (try? LocalFileSystem().read("/proc/\(id)/\(name)", limit: Self.fileLimit)) ?? []
    return bytes.split(separator: 0, omittingEmptySubsequences: false).dropLast()
      .map { String(decoding: $0, as: UTF8.self) }
  }

  private static func names(in folder: String) -> [String] {
    (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
  }

  private static func target(of link: String) -> String? {
    try? FileManager.default.destinationOfSymbolicLink(atPath: link)
  }
}
