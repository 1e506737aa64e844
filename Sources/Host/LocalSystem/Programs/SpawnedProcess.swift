internal import FoundationEssentials
internal import Glibc

/// How a process has ended.
package enum ExitStatus: Sendable, Equatable {
  /// It exited with this code.
  case code(Int32)
  /// A signal killed it.
  case signal(Int32)

  /// Decodes the status that `waitpid` reports.
  package init(waitStatus: Int32) {
    let signal = waitStatus & 0x7F
    self = signal == 0 ? .code((waitStatus >> 8) & 0xFF) : .signal(signal)
  }
}

/// A child process with pipes for its output. The caller must close both pipes and wait for the process.
package struct SpawnedProcess: Sendable {
  /// The process ID, which is also the ID of its process group.
  package let id: Int32
  /// The descriptor from which to read its standard output.
  package let output: Int32
  /// The descriptor from which to read its standard error.
  package let errors: Int32

  /// Starts a program with these environment variables and no others. Standard input is empty, signals have their
  /// default actions, and all other descriptors are closed. The process has a group of its own, so that its children
  /// can be killed with it. `argumentZero` is the name by which the program was called; the default is its path.
  package init(
    path: String, argumentZero: String? = nil, arguments: [String], environment: [String: String]
  ) throws(SystemError) {
    let output = try Self.pipe()
    defer { _ = close(output.write) }
    let errors: (read: Int32, write: Int32)
    do {
      errors = try Self.pipe()
    } catch {
      _ = close(output.read)
      throw error
    }
    defer { _ = close(errors.write) }

    var actions = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0)
    posix_spawn_file_actions_adddup2(&actions, output.write, STDOUT_FILENO)
    posix_spawn_file_actions_adddup2(&actions, errors.write, STDERR_FILENO)
    // Libraries may open descriptors without FD_CLOEXEC. A child would keep their connections open.
    // Those that other threads open until the start get the lowest free numbers, which the range also covers.
    for descriptor in 3...(Self.openDescriptors.max() ?? 2) + 256 {
      posix_spawn_file_actions_addclose(&actions, descriptor)
    }

    var attributes = posix_spawnattr_t()
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }
    var noSignals = sigset_t()
    var allSignals = sigset_t()
    sigemptyset(&noSignals)
    sigfillset(&allSignals)
    posix_spawnattr_setsigmask(&attributes, &noSignals)
    posix_spawnattr_setsigdefault(&attributes, &allSignals)
    posix_spawnattr_setpgroup(&attributes, 0)
    posix_spawnattr_setflags(
      &attributes, Int16(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETPGROUP))

    var id: pid_t = 0
    let variables = environment.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
    let code = Self.withCStrings([argumentZero ?? path] + arguments) { argv in
      Self.withCStrings(variables) { envp in posix_spawn(&id, path, &actions, &attributes, argv, envp) }
    }
    guard code == 0 else {
      _ = close(output.read)
      _ = close(errors.read)
      throw SystemError(code: code)
    }
    self.id = id
    self.output = output.read
    self.errors = errors.read
  }

  /// Finds a program in the folders of PATH. A name with a slash is a path already. Relative folders are skipped,
  /// because they depend on the working directory.
  package static func path(of program: String, environment: [String: String]) throws(SystemError) -> String {
    if program.contains("/") { return program }
    var error = SystemError(code: ENOENT)
    for folder in (environment["PATH"] ?? "/usr/local/bin:/usr/bin:/bin").split(separator: ":") {
      guard folder.hasPrefix("/") else { continue }
      let candidate = "\(folder)/\(program)"
      if access(candidate, X_OK) == 0 { return candidate }
      if errno != ENOENT, errno != ENOTDIR { error = SystemError(code: errno) }
    }
    throw error
  }

  /// Kills the process and its children.
  package func kill() {
    _ = Glibc.kill(-id, SIGKILL)
    // The process may have left its group.
    _ = Glibc.kill(id, SIGKILL)
  }

  /// The open descriptors except standard input, output and error.
  private static var openDescriptors: [Int32] {
    guard let names = try? FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd") else {
      // Without /proc, try the numbers below 65,536. Higher ones are rare, because Linux assigns the lowest free
      // number.
      return (3..<min(getdtablesize(), 1 << 16)).filter { fcntl($0, F_GETFD) >= 0 }
    }
    return names.compactMap { Int32($0) }.filter { $0 > 2 }
  }

  /// Creates a pipe that children do not inherit.
  static func pipe() throws(SystemError) -> (read: Int32, write: Int32) {
    var ends: [Int32] = [0, 0]
    guard Glibc.pipe(&ends) == 0 else { throw SystemError(code: errno) }
    for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
    return (ends[0], ends[1])
  }

  private static func withCStrings<Result>(
    _ strings: [String], _ body: ([UnsafeMutablePointer<CChar>?]) -> Result
  ) -> Result {
    let copies = strings.map { strdup($0) }
    defer { for copy in copies { free(copy) } }
    return body(copies + [nil])
  }
}
