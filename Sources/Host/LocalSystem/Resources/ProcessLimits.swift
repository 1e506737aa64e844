internal import CGlibc
internal import Dispatch
internal import Glibc

/// The limits that the system sets for this process.
package enum ProcessLimits {
  /// How many descriptors may be open.
  package static var descriptors: Int { Int(clamping: limit(of: openFiles).rlim_cur) }

  /// How many threads and processes may exist: the lower of `ulimit -u` and the `pids.max` of the control groups. Other
  /// processes of the same user or group count too.
  package static var threads: Int { min(Int(clamping: limit(of: __RLIMIT_NPROC).rlim_cur), groupLimit.threads) }

  /// The number of cores that the process may run on. Dispatch counts these, and ignores a quota of CPU time.
  static let cores: Int = {
    var cores = cpu_set_t()
    guard sched_getaffinity(0, MemoryLayout<cpu_set_t>.size, &cores) == 0 else {
      return sysconf(Int32(_SC_NPROCESSORS_ONLN))
    }
    return withUnsafeBytes(of: cores) { $0.reduce(0) { $0 + $1.nonzeroBitCount } }
  }()

  private static let openFiles: __rlimit_resource = RLIMIT_NOFILE

  /// The lowest `pids.max` of the control groups, and whether the process may have groups that it does not see, as in
  /// a container. Read only once, since that needs a descriptor and takes a while.
  private static let groupLimit: (threads: Int, mayBeLower: Bool) = {
    // A line is `0::/path` with version 2 of the control groups, and `5:pids:/path` with version 1.
    let groups: [[Substring]] = ProcFile.fields(of: "/proc/self/cgroup", count: 1)
      .map { $0[0].split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false) }
      .filter { $0.count == 3 && ["", "pids"].contains($0[1]) }
    let limits: [Int] = groups.flatMap { group in
      let folders: [String] = group[2].split(separator: "/").map(String.init)
      return (0...folders.count).compactMap { depth in
        let path: String = folders.prefix(depth).reduce("/sys/fs/cgroup/" + String(group[1])) { $0 + "/" + $1 }
        return ProcFile.fields(of: path + "/pids.max", count: 1).first.flatMap { Int($0[0]) }
      }
    }
    func topHas(_ file: String) -> Bool { groups.contains { access("/sys/fs/cgroup/\($0[1])/\(file)", F_OK) == 0 } }
    // Every group has the first file. The topmost one of the machine has neither of the others.
    return (limits.min() ?? .max, !topHas("cgroup.procs") || topHas("pids.max") || topHas("cgroup.type"))
  }()

  /// Raises the limit of descriptors to `target`, as far as the system allows. Only a program does this, not a library.
  package static func raiseDescriptors(to target: Int) {
    var limit: rlimit = limit(of: openFiles)
    guard limit.rlim_cur < target else { return }
    limit.rlim_cur = min(limit.rlim_max, rlim_t(target))
    setrlimit(__rlimit_resource_t(openFiles.rawValue), &limit)
  }

  /// Returns whether this many further descriptors can be opened now.
  package static func hasFreeDescriptors(_ count: Int) -> Bool {
    var opened: [Int32] = []
    defer { for descriptor in opened { close(descriptor) } }
    while opened.count < count {
      let descriptor: Int32 =
        opened.first.map { fcntl($0, F_DUPFD_CLOEXEC, 0) }
        ?? socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
      guard descriptor >= 0 else { return Shortage(errno: errno) != .descriptors }
      opened.append(descriptor)
    }
    return true
  }

  /// Returns whether this many further threads can start now.
  package static func hasFreeThreads(_ count: Int) -> Bool { certainlyFreeThreads >= count || canStartThreads(count) }

  /// The number of threads that can start even if all threads of the machine count against the limit; 0 if unknown.
  private static var certainlyFreeThreads: Int {
    // Their stacks count against these limits.
    let hasMemoryLimit: Bool = [RLIMIT_AS, RLIMIT_DATA].contains { limit(of: $0).rlim_cur != .max }
    // The fourth field has the running and all threads of the machine: `2/417`.
    guard !groupLimit.mayBeLower, !hasMemoryLimit,
      let counts = ProcFile.fields(of: "/proc/loadavg", count: 4).first?[3],
      let all = Int(counts.drop { $0 != "/" }.dropFirst()), all > 0
    else { return 0 }
    return threads - all
  }

  /// Starts and ends threads, which takes a tenth of the time of a small lookup.
  private static func canStartThreads(_ count: Int) -> Bool {
    let gate = DispatchSemaphore(value: 0)
    var started: [pthread_t] = []
    defer {
      for _ in started { gate.signal() }
      for thread in started { pthread_join(thread, nil) }
      withExtendedLifetime(gate) {}
    }
    while started.count < count {
      var thread = pthread_t()
      let code: Int32 = pthread_create(
        &thread, nil,
        { gate in
          if let gate { Unmanaged<DispatchSemaphore>.fromOpaque(gate).takeUnretainedValue().wait() }
          return nil
        }, Unmanaged.passUnretained(gate).toOpaque())
      guard code == 0 else { return false }
      started.append(thread)
    }
    return true
  }

  private static func limit(of resource: __rlimit_resource) -> rlimit {
    var limit = rlimit(rlim_cur: .max, rlim_max: .max)
    getrlimit(__rlimit_resource_t(resource.rawValue), &limit)
    return limit
  }
}
