internal import AgentConfiguration
internal import FoundationEssentials
internal import Glibc
internal import JoinPrimitives
internal import LocalSystem

/// Finds the agents on this machine. It stores nothing, and sends no request.
package enum AgentSearch {
  /// The time that a search may take. A folder on a mount that hangs would hold it up for ever.
  private static let timeLimit: Duration = .seconds(5)

  /// Returns the agents of the current folder and of the service, whoever runs them.
  ///
  /// - Parameters:
  ///   - localFolder: the relative path of the data folder in the current folder.
  ///   - configFile: the file of the command's `--config`.
  package static func expectedAgents(localFolder: String, configFile: String?) async -> [RunningAgent] {
    await BlockingExecutor.run {
      let local = agent(in: localFolder, place: .currentFolder, configFile: configFile)
      let service = agent(in: LocalAgent.serviceDirectory, place: .service, configFile: configFile)
      return [local, service].compactMap(\.self).reduce([], adding)
    }
  }

  /// Returns a list together with the other agents of this user; nil if the time is over.
  ///
  /// Agents in other network or mount namespaces count as those of another machine. Without `/proc`, none is found.
  package static func addingOwnAgents(to known: [RunningAgent], configFile: String?) async -> [RunningAgent]? {
    let result: [RunningAgent]?? = try? await withTimeLimit(timeLimit, clock: ContinuousClock()) {
      try await DetachedThread.result { () -> [RunningAgent] in
        let own = AgentProcess.all.filter(\.isOwnAgent).compactMap { agent(of: $0, configFile: configFile) }
        return own.sorted { $0.dataDirectory < $1.dataDirectory }.reduce(known, adding)
      }
    }
    return result ?? nil
  }

  /// Returns what an agent that has ended has left in a data folder.
  package static func remains(in folder: String) async -> AgentRemains {
    await BlockingExecutor.run {
      guard access(folder, F_OK) == 0, !isListening(in: folder) else { return .nothing }
      if access(LocalAgent.socketPath(in: folder), F_OK) == 0 { return .socket }
      // Each agent that can write to the folder creates its lock file, and none removes it.
      if access("\(folder)/\(DataFolderLock.fileName)", F_OK) == 0 || errno == EACCES { return .data }
      return (try? FileManager.default.contentsOfDirectory(atPath: folder))?.isEmpty == true ? .emptyFolder : .nothing
    }
  }

  /// Returns whether a program of any user listens for the commands of a data folder, even if it hangs.
  package static func hasAgent(in folder: String) async -> Bool {
    await BlockingExecutor.run { isListening(in: folder) || listeners(for: folder).first == .denied && isBound(folder) }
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
      guard AgentProcess.socketTable.contains("/\(LocalAgent.socketName)\n") else { return false }
      let processes = AgentProcess.all
      // The socket may be that of an agent of this user.
      if processes.contains(where: \.isOwnAgent) { return false }
      return processes.contains { process in
        guard let owner = process.owner, owner != geteuid(), process.isAgent else { return false }
        let isDkron = process.arguments.first?.split(separator: "/").last?.hasPrefix("dkron") == true
        // The processes of a network namespace share this file.
        return isDkron && isSameFile("/proc/\(process.id)/net/unix", "/proc/self/net/unix")
      }
    }
  }

  private static func listeners(for folder: String) -> [SocketListener] {
    [LocalAgent.socketPath(in: folder), AbstractSocket(folder: folder).path].map(SocketListener.init)
  }

  /// Returns whether it is certain that a program listens for the commands of a data folder.
  private static func isListening(in folder: String) -> Bool {
    listeners(for: folder).contains { listener in
      // Agents in different folders have the same relative path.
      listener == .denied ? folder.hasPrefix("/") && isBound(folder) : listener != .nobody
    }
  }

  /// Returns whether this network namespace has an open socket with the same path as the socket of a data folder.
  private static func isBound(_ folder: String) -> Bool {
    AgentProcess.socketTable.contains(" \(LocalAgent.socketPath(in: folder))\n")
  }

  /// Returns the agent that listens for the commands of a data folder; nil if there is none.
  private static func agent(in folder: String, place: RunningAgent.Place, configFile: String?) -> RunningAgent? {
    guard isListening(in: folder) else { return nil }
    let process = listeners(for: folder).compactMap(\.processID).first.map(AgentProcess.init)
    var fitsFile: Bool? = true
    if let configFile {
      fitsFile = process?.runs(with: configFile) ?? (place == .service ? isPackaged(configFile) : nil)
    }
    return RunningAgent(
      dataDirectory: folder, place: place, processID: process?.id, fitsFile: fitsFile, hasLostFolder: false)
  }

  /// Returns whether the service reads this file, if its unit is that of the packages.
  private static func isPackaged(_ file: String) -> Bool {
    ConfigurationLoader.defaultPaths(home: nil).contains { $0.hasPrefix("/") && isSameFile($0, file) }
  }

  /// Returns the agent of a process. Returns nil if the process has neither locked a folder nor listens for commands.
  private static func agent(of process: AgentProcess, configFile: String?) -> RunningAgent? {
    let folder = folder(of: process)
    guard let path = folder ?? process.lockedFolder(isDeleted: true) else { return nil }
    return RunningAgent(
      dataDirectory: path, place: .elsewhere, processID: process.id,
      fitsFile: configFile == nil ? true : configFile.flatMap(process.runs), hasLostFolder: folder == nil)
  }

  /// Returns the folder that a process has locked. Without a lock, returns the one for which the process listens.
  private static func folder(of process: AgentProcess) -> String? {
    guard let workingFolder = process.workingFolder else { return nil }
    let parent = workingFolder == "/" ? "/" : "\(workingFolder)/"
    let locked = process.lockedFolder()
    let given = process.value(ofFlag: "data-dir") ?? process.variable(Settings.dataDirectory.untyped.variable)
    let path = locked ?? given ?? Settings.dataDirectory.defaultValue
    var folder = path.hasPrefix("/") ? path : parent + path
    // The agent's own path is relative, so it may be short enough for a socket where the absolute one is not.
    if LocalAgent.socketPath(in: folder).utf8.count > AgentSocket.pathLimit, folder.hasPrefix(parent) {
      folder = "/proc/\(process.id)/cwd/\(folder.dropFirst(parent.count))"
    }
    return locked != nil || listeners(for: folder).contains(.process(process.id, owner: geteuid())) ? folder : nil
  }

  /// Returns the list with one more agent, unless it has that agent already.
  private static func adding(_ agents: [RunningAgent], _ agent: RunningAgent) -> [RunningAgent] {
    let isKnown = agents.contains { known in
      known.processID != nil && known.processID == agent.processID
        || !agent.hasLostFolder && !known.hasLostFolder && isSameFile(known.dataDirectory, agent.dataDirectory)
    }
    return isKnown ? agents : agents + [agent]
  }
}
