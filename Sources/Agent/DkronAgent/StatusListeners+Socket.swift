internal import AgentConfiguration
internal import JoinDrivers
internal import JoinPrimitives
internal import LocalSystem
internal import Logging
internal import ServiceLifecycle
internal import Synchronization

extension StatusListeners {
  /// The time between two checks of the socket file. Each wakes several threads of an idle agent.
  private static let socketCheckInterval: Duration = .seconds(10)
  /// The time between two attempts to create the socket.
  private static let socketRetryInterval: Duration = .seconds(2)

  private var folder: String { configuration[Settings.dataDirectory] }

  /// Serves commands at the socket in the data folder, and creates that again if it is removed.
  ///
  /// If the socket cannot be created, this logs a warning, also uses an abstract socket, and keeps trying.
  func serveSocket(holding lock: DataFolderLock?) async {
    defer { recordStart(.commandSocket) }
    let problem = "cannot create \(LocalAgent.socketName) in data-dir '\(folder.escapingControls)'"
    if await LocalAgent(dataDirectory: folder).isRunning() {
      logger.warning("\(problem): another agent uses it; give each agent its own data-dir")
      return
    }
    await withDiscardingTaskGroup { group in
      let claim = FolderClaim(folder, lock: lock)
      var hasFailed: Bool = false
      repeat {
        do {
          try await serveSocketFile(claim)
        } catch  where !hasFailed {
          hasFailed = true
          let remedy = "without it, only the commands health, members and join-status work"
          logger.warning("running without the socket", Explanation("\(problem): \(error)", remedy: remedy))
          group.addTask { await serveAbstractSocket() }
        } catch {
          logger.debug("\(problem): \(error)")
        }
      } while await waitForFolder(claim)
    }
  }

  /// Serves until the agent stops, the socket is removed, or another agent has the folder. Throws if it cannot listen.
  private func serveSocketFile(_ claim: FolderClaim) async throws {
    let socket = try await BlockingExecutor.run { try AgentSocket(folder: folder) }
    defer { socket.remove() }
    let start = AsyncStream.makeStream(of: Never.self)
    try await withThrowingTaskGroup(of: Void.self) { group in
      group.addTask {
        let error = await serve(at: .socket(path: socket.path)) { _ in
          socket.restrictAccess()
          recordStart(.commandSocket)
          start.continuation.finish()
        }
        if let error { throw error }
      }
      group.addTask {
        for await _ in start.stream {}
        repeat {
          guard await pause(for: Self.socketCheckInterval) else { return }
        } while await BlockingExecutor.run({ socket.exists && claim.renew() })
        logger.warning("socket removed, creating it again")
      }
      try await group.next()
      group.cancelAll()
    }
  }

  /// Pauses at least once, and then until no other agent uses the data folder. Returns false if the agent stops.
  private func waitForFolder(_ claim: FolderClaim) async -> Bool {
    while !Task.isShuttingDownGracefully,
      await cancelWhenGracefulShutdown({ await pause(for: Self.socketRetryInterval) })
    {
      if await BlockingExecutor.run(claim.renew), await !LocalAgent(dataDirectory: folder).isRunning() { return true }
    }
    return false
  }

  private func serveAbstractSocket() async {
    defer { recordStart(.commandSocket) }
    // Every user of this machine can open an abstract socket. It shows the members only if these users can also read
    // them over HTTP.
    let name = await BlockingExecutor.run { AbstractSocket(folder: folder).name }
    let showsMembers = configuration[Settings.httpAddress] != nil
    let address = StatusServer.Address.abstractSocket(name: name, showsMembers: showsMembers)
    if let error = await serve(at: address, onListening: { _ in recordStart(.commandSocket) }) {
      let failure = error as? SocketFailure
      let remedy = failure?.isAddressInUse == true ? "give each agent its own data-dir" : ""
      logger.warning("cannot create a socket for commands", Explanation(failure?.cause ?? "\(error)", remedy: remedy))
    }
  }
}

/// Keeps a data folder locked, even if its lock file is removed.
private final class FolderClaim: Sendable {
  private let folder: String
  private let lock: Mutex<DataFolderLock?>
  /// The start has already logged why the folder cannot be locked.
  private let quiet: Logger = .init(label: "lock") { _ in SwiftLogNoOpLogHandler() }

  init(_ folder: String, lock: DataFolderLock?) {
    self.folder = folder
    self.lock = Mutex(lock)
  }

  /// Returns false if another agent has locked the folder. Blocks the thread.
  func renew() -> Bool {
    lock.withLock { lock in
      do {
        if lock?.protects(folder) != true { lock = try DataFolderLock.acquire(in: folder, logger: quiet) }
        return true
      } catch {
        return false
      }
    }
  }
}
