internal import AgentConfiguration
internal import FoundationEssentials
internal import Glibc
internal import JoinPrimitives
internal import LocalSystem

/// Finds the agents of this user among the processes in `/proc`. It stores nothing, and sends no request.
///
/// Agents in other network or mount namespaces count as those of another machine. `dkron` and `dkron-sidecar` each find
/// only their own.
package enum AgentSearch {
  /// An agent that listens for commands.
  package struct Match: Sendable {
    package let processID: Int32
    /// The absolute path of its data folder.
    package let dataDirectory: String
    /// Whether that folder was removed, and the socket with it.
    package var hasLostFolder: Bool = false
    /// Whether it fits the working folder and the configuration file of the command.
    package var isCandidate: Bool = false
  }

  /// The time that a search may take. A folder on a mount that hangs would hold it up for ever.
  private static let timeLimit: Duration = .seconds(5)
  private static let fileLimit: Int = 16 << 20

  /// Returns the agents in the order of their folders; none without `/proc`, or if the time is over.
  ///
  /// - Parameters:
  ///   - defaultFolder: the relative path at which an agent is expected if it could not lock its folder. If this
  ///     process has such a folder, only an agent in it is a candidate.
  ///   - configFile: if given, only an agent that runs with this file is a candidate.
  package static func run(defaultFolder: String, configFile: String?) async -> [Match] {
    let matches: [Match]? = try? await withTimeLimit(timeLimit, clock: ContinuousClock()) {
      try await DetachedThread.result { () -> [Match] in
        names(in: "/proc").compactMap { Int32($0) }.filter(isOwnAgent).compactMap { id in
          guard var found = match(id, defaultFolder) else { return nil }
          found.isCandidate = isCandidate(found, defaultFolder: defaultFolder, configFile: configFile)
          return found
        }
      } ?? []
    }
    return (matches ?? []).sorted { $0.dataDirectory < $1.dataDirectory }
  }

  /// Returns whether a program of any user listens for the commands of a data folder, even if it hangs.
  package static func hasAgent(in folder: String) async -> Bool {
    await BlockingExecutor.run {
      listeners(for: folder).contains { listener in
        listener == .denied ? isBound(LocalAgent.socketPath(in: folder)) : listener != .nobody
      }
    }
  }

  /// Returns whether the agent of a data folder belongs to another user, so that this one may not ask it.
  package static func isDenied(in folder: String) async -> Bool {
    await BlockingExecutor.run {
      listeners(for: folder).enumerated().contains { index, listener in
        // Any user can listen at the abstract socket, so only this one and root are trusted there.
        if case .process(_, let owner) = listener { return index > 0 && owner != 0 && owner != geteuid() }
        return listener == .denied
      }
    }
  }

  /// Returns whether another user runs an agent on this machine, which this user may not ask.
  package static func hasAgentOfOtherUser() async -> Bool { geteuid() == 0 ? false : await onlyOtherUsersRunAgents() }

  /// Returns whether agents run on this machine, but none as this user.
  ///
  /// Every user can read the command lines of all processes, and the paths of all sockets. Dkron itself is started with
  /// the same words, but has no such socket.
  static func onlyOtherUsersRunAgents() async -> Bool {
    await BlockingExecutor.run {
      guard text(of: "/proc/net/unix").contains("/\(LocalAgent.socketName)\n") else { return false }
      let processes = names(in: "/proc").compactMap { Int32($0) }
      // The socket may be that of an agent of this user.
      if processes.contains(where: isOwnAgent) { return false }
      return processes.contains { id in
        guard let owner = owner(of: id), owner != geteuid(), isAgent(id) else { return false }
        let isDkron = strings(in: "/proc/\(id)/cmdline").first?.split(separator: "/").last?.hasPrefix("dkron") == true
        // The processes of a network namespace share this file.
        return isDkron && isSameFile("/proc/\(id)/net/unix", "/proc/self/net/unix")
      }
    }
  }

  private static func listeners(for folder: String) -> [SocketListener] {
    [LocalAgent.socketPath(in: folder), AbstractSocket(folder: folder).path].map(SocketListener.init)
  }

  /// Returns whether a socket of this network namespace has this path. Every user can read that.
  private static func isBound(_ path: String) -> Bool { text(of: "/proc/net/unix").contains(" \(path)\n") }

  /// Returns whether a process is this program as an agent, with the user and the namespaces of this process.
  private static func isOwnAgent(_ id: Int32) -> Bool {
    guard owner(of: id) == geteuid() else { return false }
    guard ["net", "mnt"].allSatisfy({ target(of: "/proc/\(id)/ns/\($0)") == target(of: "/proc/self/ns/\($0)") }) else {
      return false
    }
    return isAgent(id)
  }

  private static func owner(of id: Int32) -> uid_t? {
    var status = stat()
    return stat("/proc/\(id)", &status) == 0 ? status.st_uid : nil
  }

  private static func isAgent(_ id: Int32) -> Bool {
    let arguments = strings(in: "/proc/\(id)/cmdline")
    return arguments.contains("agent") && ProgramName.isSidecar(path: arguments[0]) == ProgramName.isSidecar
  }

  /// Returns the folder of an agent if that very process listens there, as this user.
  private static func match(_ id: Int32, _ defaultFolder: String) -> Match? {
    let link: String = "/proc/\(id)/cwd"
    guard let workingFolder = target(of: link) else { return nil }
    let parent: String = workingFolder == "/" ? "/" : "\(workingFolder)/"
    let locked: String? = lockedFolder(of: id)
    var folder: String = locked ?? parent + defaultFolder
    // The agent's own path is relative, so it may be short enough for a socket where the absolute one is not.
    if LocalAgent.socketPath(in: folder).utf8.count > AgentSocket.pathLimit, folder.hasPrefix(parent) {
      folder = "\(link)/\(folder.dropFirst(parent.count))"
    }
    let listeners: [SocketListener] = listeners(for: folder)
    // A socket with a full queue names no process. Its agent must count, or another one would seem to be the only one.
    let isHanging: Bool = locked != nil && listeners.first == .busy
    guard isHanging || listeners.contains(.process(id, owner: geteuid())) else {
      return lockedFolder(of: id, mark: " (deleted)").map {
        Match(processID: id, dataDirectory: $0, hasLostFolder: true)
      }
    }
    return Match(processID: id, dataDirectory: folder)
  }

  private static func isCandidate(_ agent: Match, defaultFolder: String, configFile: String?) -> Bool {
    if access(defaultFolder, F_OK) == 0, !isSameFile(defaultFolder, agent.dataDirectory) { return false }
    guard let configFile else { return true }
    return Self.configFile(of: agent.processID).map { isSameFile($0, configFile) } ?? false
  }

  /// Returns a path to the configuration file of an agent: that of its `--config`, or else the first default one.
  private static func configFile(of id: Int32) -> String? {
    // The agent also accepts one dash, and a value or further flags in the same argument.
    let words = strings(in: "/proc/\(id)/cmdline").flatMap { argument -> [String] in
      guard argument.hasPrefix("-") else { return [argument] }
      return argument.splitOutsideQuotes(where: \.isWhitespace).flatMap { $0.split(separator: "=", maxSplits: 1) }
        .map(String.init)
    }
    let flag = words.lastIndex { $0 == "--config" || $0 == "-config" }
    let given = QuotedText.string(in: flag.flatMap { words.dropFirst($0 + 1).first })
    let home = strings(in: "/proc/\(id)/environ").first { $0.hasPrefix("HOME=") }?.trimmingPrefix("HOME=")
    let paths = given.map { [$0] } ?? ConfigurationLoader.defaultPaths(home: home.map(String.init))
    return paths.map { $0.hasPrefix("/") ? $0 : "/proc/\(id)/cwd/\($0)" }.first { access($0, F_OK) == 0 }
  }

  private static func isSameFile(_ path: String, _ otherPath: String) -> Bool {
    var one = stat()
    var other = stat()
    guard stat(path, &one) == 0, stat(otherPath, &other) == 0 else { return false }
    return one.st_dev == other.st_dev && one.st_ino == other.st_ino
  }

  /// Returns the folder whose lock file a process has open. `mark` is what the kernel adds to the path of the file.
  private static func lockedFolder(of id: Int32, mark: String = "") -> String? {
    let suffix: String = "/\(DataFolderLock.fileName)\(mark)"
    let files = names(in: "/proc/\(id)/fd").lazy.compactMap { target(of: "/proc/\(id)/fd/\($0)") }
    return files.first { $0.hasSuffix(suffix) }.map { String($0.dropLast(suffix.count)) }
  }

  // A process can end at any moment, so these functions ignore errors.

  private static func names(in folder: String) -> [String] {
    (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
  }

  private static func target(of link: String) -> String? {
    try? FileManager.default.destinationOfSymbolicLink(atPath: link)
  }

  private static func strings(in path: String) -> [String] { text(of: path).split(separator: "\0").map(String.init) }

  private static func text(of path: String) -> String {
    String(decoding: (try? LocalFileSystem().read(path, limit: fileLimit)) ?? [], as: UTF8.self)
  }
}
