internal import CGlibc
internal import Glibc
internal import SystemPackage

/// A process in a group of its own, with pipes for its standard output and standard error. Its methods block.
struct SpawnedProcess: ~Copyable {
  /// The time between two checks whether the process has ended, in milliseconds. Its children can keep the pipes open.
  private static let checkInterval: Int32 = 100
  /// The number of reads that empty a pipe of the largest size, 1 MiB.
  private static let finalReadLimit: Int = 64
  /// The maximum number of processes to inspect when checking whether a program or one of its descendants is stopped.
  private static let familyLimit: Int = 64

  let id: pid_t
  /// The file that runs.
  let path: String
  /// The ends of both pipes that this process reads.
  private let pipes: [Int32]

  /// Starts a program. It gets an empty standard input, no other descriptors, and the default action for each signal.
  init(_ command: Command) throws(CommandRun.Failure) {
    var ends: (read: [Int32], write: [Int32]) = ([], [])
    defer { for descriptor in ends.read + ends.write { close(descriptor) } }
    for _ in 1...2 {
      var pipe: [Int32] = [-1, -1]
      guard pipe2(&pipe, O_CLOEXEC) == 0 else { throw Self.failure(errno) }
      ends = (ends.read + [pipe[0]], ends.write + [pipe[1]])
    }
    let started = try Self.spawn(command, output: ends.write[0], errors: ends.write[1])
    id = started.id
    path = started.path
    pipes = ends.read
    ends.read = []
  }

  deinit {
    for descriptor in pipes { close(descriptor) }
  }

  /// Kills a process that is not reaped yet, and its group, which it may have left.
  static func kill(_ id: pid_t) {
    for target in [-id, id] { Glibc.kill(target, SIGKILL) }
  }

  /// Kills the process that a thread is starting. `posix_spawn` returns its number only once the program is loaded.
  static func killStart(on thread: pid_t) {
    for field in ProcFile.fields(of: "/proc/self/task/\(thread)/children", count: 1).joined() {
      var status = siginfo_t()
      // The /proc of another namespace has other numbers.
      guard let id = pid_t(field), waitid(P_PID, id_t(id), &status, WEXITED | WNOHANG | WNOWAIT) == 0 else { continue }
      kill(id)
    }
  }

  /// Passes on what the process writes until it ends. Then kills what is left of its group. Returns false if it
  /// was killed because it waits for the terminal.
  func readUntilExit(output: (ArraySlice<UInt8>) -> Void, errors: (ArraySlice<UInt8>) -> Void) -> Bool {
    var requests: [pollfd] = pipes.map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
    var chunk = [UInt8](repeating: 0, count: 16384)
    /// Returns false if nothing has happened within the timeout.
    func read(timeout: Int32) -> Bool {
      guard poll(&requests, nfds_t(requests.count), timeout) >= 0 else { return true }
      for index in requests.indices where requests[index].revents != 0 {
        let count: Int = Glibc.read(requests[index].fd, &chunk, chunk.count)
        if count > 0 {
          if index == 0 { output(chunk[..<count]) } else { errors(chunk[..<count]) }
        } else if count == 0 || errno != EINTR {
          requests[index].fd = -1
        }
      }
      return requests.contains { $0.revents != 0 }
    }
    var (isStopped, pause): (Bool, Int32) = (false, 0)
    while !hasExited {
      // Closed pipes usually mean that the process is about to end.
      pause = requests.allSatisfy { $0.fd < 0 } ? min(pause * 2 + 1, Self.checkInterval) : 0
      if read(timeout: pause > 0 ? pause : Self.checkInterval) || !waitsForTerminal { continue }
      isStopped = true
      Self.kill(id)
    }
    Glibc.kill(-id, SIGKILL)
    for _ in 0..<Self.finalReadLimit { if !read(timeout: 0) { break } }
    return !isStopped
  }

  /// Removes the ended process from the system. Returns nil if it has exited with code 0.
  func reap() -> CommandError.Reason? {
    var status: Int32 = 0
    while waitpid(id, &status, 0) < 0 {
      // A program that ignores SIGCHLD gets no exit codes.
      guard errno == EINTR else { return .notStarted("\(Errno(rawValue: errno))") }
    }
    // The first process of a container inherits the rest of the group, which stays as zombies until it waits for them.
    while waitpid(-id, nil, 0) > 0 || errno == EINTR {}
    let (signal, code) = (status & 0x7F, (status >> 8) & 0xFF)
    return signal != 0 ? .killed(signal: signal) : code != 0 ? .exited(code: code) : nil
  }

  private var hasExited: Bool {
    var status = siginfo_t()
    guard waitid(P_PID, id_t(id), &status, WEXITED | WNOWAIT | WNOHANG) == 0 else {
      return errno != EINTR
    }
    return status.si_signo != 0
  }

  /// Whether the kernel has stopped the program, because it has used the terminal from the background.
  private var waitsForTerminal: Bool {
    var status = siginfo_t()
    if waitid(P_PID, id_t(id), &status, WSTOPPED | WNOWAIT | WNOHANG) == 0, status.si_signo != 0 {
      return [SIGTTIN, SIGTTOU].contains(status._sifields._sigchld.si_status)
    }
    // A wrapper such as `timeout` ignores these signals, so only its child stops.
    var family: [Substring] = ["\(id)"]
    for index in 0..<Self.familyLimit where index < family.count {
      let folder: String = "/proc/\(family[index])/task/\(family[index])"
      let line: [Substring] = ProcFile.fields(of: "\(folder)/stat", count: 7).first ?? []
      // After the name in parentheses come the state, the parent, the group, the session and the terminal.
      guard let name = line.lastIndex(where: { $0.hasSuffix(")") }), name + 5 < line.count, line[name + 5] != "0"
      else { continue }
      if index > 0, line[name + 1] == "T" { return true }
      family += ProcFile.fields(of: "\(folder)/children", count: 1).joined()
    }
    return false
  }

  // MARK: - The start

  private static func spawn(_ command: Command, output: Int32, errors: Int32) throws(CommandRun.Failure) -> (
    id: pid_t, path: String
  ) {
    let arguments: [String] = [command.program] + command.arguments
    let variables: [String] = command.environment.map { "\($0.key)=\($0.value)" }
    if (arguments + variables).contains(where: { $0.utf8.contains(0) }) { throw failure(EINVAL) }
    let lists: [[UnsafeMutablePointer<CChar>?]] = [arguments, variables].map { $0.map { strdup($0) } + [nil] }
    defer { for string in lists.joined() { free(string) } }

    var actions = posix_spawn_file_actions_t()
    var attributes = posix_spawnattr_t()
    var signals: (none: sigset_t, all: sigset_t) = (sigset_t(), sigset_t())
    sigfillset(&signals.all)
    let codes: [Int32] = [
      posix_spawn_file_actions_init(&actions),
      posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO),
      posix_spawn_file_actions_adddup2(&actions, errors, STDERR_FILENO),
      // SwiftNIO opens its sockets without O_CLOEXEC.
      posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1),
      posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0),
      posix_spawnattr_init(&attributes),
      posix_spawnattr_setsigmask(&attributes, &signals.none),
      posix_spawnattr_setsigdefault(&attributes, &signals.all),
      posix_spawnattr_setflags(
        &attributes, Int16(POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF)),
    ]
    defer {
      posix_spawn_file_actions_destroy(&actions)
      posix_spawnattr_destroy(&attributes)
    }
    if let code = codes.first(where: { $0 != 0 }) { throw failure(code) }

    // The new process touches each file first, because it can be killed if a mount hangs. A thread cannot.
    var result: CommandRun.Failure = .program(.notFound)
    for path in command.paths {
      var id: pid_t = 0
      switch posix_spawn(&id, path, &actions, &attributes, lists[0], lists[1]) {
      case 0: return (id, path)
      // The missing file may also be the interpreter.
      case ENOENT, ENOTDIR: if let fault = ProgramFault.find(in: path, after: ENOENT) { result = .fault(fault) }
      case ELOOP, ENAMETOOLONG, ESTALE, ENOTCONN: continue
      case EACCES, EPERM: result = .program(.denied)
      case ENOEXEC: throw ProgramFault.find(in: path, after: ENOEXEC).map { .fault($0) } ?? failure(ENOEXEC)
      case let code: throw failure(code)
      }
    }
    throw result
  }

  private static func failure(_ code: Int32) -> CommandRun.Failure {
    Shortage(errno: code).map { .shortage($0) } ?? .program(.notStarted("\(Errno(rawValue: code))"))
  }
}

extension Command {
  /// Where the program may be. Relative folders in PATH are skipped: they depend on the working directory.
  package var paths: [String] {
    if program.contains("/") { return [program] }
    return (environment["PATH"] ?? "/usr/local/bin:/usr/bin:/bin").split(separator: ":")
      .filter { $0.hasPrefix("/") }.map { "\($0)/\(program)" }
  }
}
