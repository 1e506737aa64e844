internal import AgentConfiguration
internal import FoundationEssentials
internal import Glibc
internal import JoinPrimitives
internal import LocalSystem

/// Finds the agents on this machine. It stores nothing, and sends no request.
struct AgentSearch: Sendable {
  /// The time that a search may take. A folder on a mount that hangs would hold it up for ever.
  private static let timeLimit: Duration = .seconds(5)
  private static let localFolder: String = Settings.dataDirectory.defaultValue

  /// The file of the command's `--config`.
  private let configFile: String?
  /// The `data-dir` of the command's flags, variables or file.
  private let givenFolder: String?

  init(configFile: String?, givenFolder: String?) {
    self.configFile = configFile
    self.givenFolder = givenFolder
  }

  /// Returns the agents, and the folder in which an agent would be if there is none.
  ///
  /// - Parameter isFolderNamed: looks only in the given folder.
  func run(isFolderNamed: Bool) async throws(CommandFailure) -> (agents: [FoundAgent], expectedFolder: String) {
    let result: ([FoundAgent], String)?? = try? await withTimeLimit(Self.timeLimit, clock: ContinuousClock()) {
      try await DetachedThread.result {
        (isFolderNamed ? [agent(in: expectedFolder)].compactMap(\.self) : allAgents, expectedFolder)
      }
    }
    guard let result = result ?? nil else {
      throw CommandFailure(
        .unavailable, "cannot look for the agent: a folder did not answer within \(GoDuration.format(Self.timeLimit))",
        remedy: isFolderNamed ? "check the mount of data-dir" : "name the agent with --data-dir")
    }
    return result
  }

  private var expectedFolder: String {
    let isService = access(LocalAgent.serviceDirectory, F_OK) == 0 && configFile.map(Self.isPackaged) != false
    return givenFolder ?? (isService ? LocalAgent.serviceDirectory : Self.localFolder)
  }

  private var localAgents: [FoundAgent] { agents(in: [Self.localFolder, "."], place: .currentFolder) }

  private var allAgents: [FoundAgent] {
    let local: [FoundAgent] = localAgents
    if configFile == nil, local.map(\.state) == [.running], !local[0].isForeign { return local }
    let ofProcesses = AgentProcess.all.compactMap(agent).sorted { $0.folder < $1.folder }
    // The folders come last, so that an agent which has just started there does not count as one from elsewhere.
    let others: [String] = [givenFolder].compactMap(\.self)
    let inFolders = localAgents + agents(in: [LocalAgent.serviceDirectory], place: .service) + agents(in: others)
    return (inFolders + ofProcesses).reduce([], Self.adding)
  }

  private func agents(in folders: [String], place: FoundAgent.Place = .elsewhere) -> [FoundAgent] {
    folders.compactMap { agent(in: $0, place: place) }.filter { agent in
      // Nothing suggests an agent in a current folder that this user may not enter.
      let isOnlyClosed = agent.folder == "." && access(".", X_OK) != 0
      return !isOnlyClosed && agent.processID.map(AgentProcess.init)?.isOtherProgram != true
    }
  }

  /// Returns the agent that uses a data folder, or has used it; nil if there is none.
  private func agent(in folder: String, place: FoundAgent.Place = .elsewhere) -> FoundAgent? {
    let (file, abstract) = SocketListener.all(for: folder)
    var agent = FoundAgent(folder: folder, place: place, processID: file.processID ?? abstract.processID)
    agent.isForeign = isForeign(folder, user: file.owner ?? abstract.owner ?? Self.owner(of: folder) ?? geteuid())
    if file == .denied || file == .nobody && !abstract.isTrusted {
      agent.state = .denied
    } else if file == .nobody, abstract == .nobody, !DataFolderLock.isHeld(in: folder) {
      guard let remains = Self.remains(in: folder) else { return nil }
      agent.state = .ended(remains: remains)
    }
    guard let configFile else { return agent }
    // If its process cannot be seen, only its folder shows which file an agent has.
    agent.runsWithFile =
      agent.processID.flatMap { AgentProcess(id: $0).runs(with: configFile) }
      ?? (isGiven(folder) || place == .service && Self.isPackaged(configFile))
    return agent
  }

  /// Returns the agent of a process; nil if the process is none, or if this user may not look into it.
  private func agent(of process: AgentProcess) -> FoundAgent? {
    guard let folder = process.dataFolder else { return nil }
    return FoundAgent(
      folder: folder, processID: process.id, isForeign: isForeign(folder, user: Self.owner(of: "/proc/\(process.id)")),
      runsWithFile: configFile.flatMap(process.runs) == true, hasOtherNetwork: process.hasOtherNetwork)
  }

  private func isForeign(_ folder: String, user: uid_t?) -> Bool {
    user != geteuid() && !isGiven(folder) && !isSameFile(folder, LocalAgent.serviceDirectory)
  }

  /// Returns whether the settings lead to this folder, wherever the command runs.
  private func isGiven(_ folder: String) -> Bool {
    givenFolder.map { $0.hasPrefix("/") && isSameFile($0, folder) } == true
  }

  private static func owner(of path: String) -> uid_t? {
    var status = stat()
    return stat(path, &status) == 0 ? status.st_uid : nil
  }

  /// Returns the path of what an agent has left in a folder; nil if there is nothing, or only the scheduler's data.
  private static func remains(in folder: String) -> String? {
    let names: [String]? = try? FileManager.default.contentsOfDirectory(atPath: folder)
    // Each agent creates its lock file, unless it cannot write to the folder. None removes it.
    let lock: String = DataFolderLock.path(in: folder)
    guard access(lock, F_OK) == 0 || folder == localFolder && names == [] else { return nil }
    let own: [String] = [DataFolderLock.fileName, LocalAgent.socketName, "join"]
    let hasOnlyOwnFiles: Bool = names?.allSatisfy { own.contains($0) || $0.hasPrefix("keyring.json") } == true
    return hasOnlyOwnFiles && folder != "." ? folder : lock
  }

  /// Returns whether the service reads this file, if its unit is that of the packages.
  private static func isPackaged(_ file: String) -> Bool {
    ConfigurationLoader.defaultPaths(home: nil).contains { $0.hasPrefix("/") && isSameFile($0, file) }
  }

  /// Returns the list with one more agent, unless it has that agent already.
  private static func adding(_ agents: [FoundAgent], _ agent: FoundAgent) -> [FoundAgent] {
    let isKnown = agents.contains { known in
      known.processID != nil && known.processID == agent.processID || isSameFile(known.folder, agent.folder)
    }
    return isKnown ? agents : agents + [agent]
  }
}
