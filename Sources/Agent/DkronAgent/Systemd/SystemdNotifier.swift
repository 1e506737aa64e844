internal import Glibc
internal import LocalSystem
internal import Synchronization

/// Sends the state of the agent to systemd, as the manual page sd_notify(3) describes it.
final class SystemdNotifier: Sendable {
  /// The time to wait while systemd does not read its socket.
  private static let timeout = 5

  /// The path of systemd's socket. If it begins with `@`, the socket has a name but no file.
  private let socketPath: String
  private let descriptor: Int32
  private let isReady = Mutex(false)

  /// Returns nil if systemd has not started this process with `Type=notify`.
  init?(_ environment: Environment) {
    guard let path = environment["NOTIFY_SOCKET"] else { return nil }
    socketPath = path
    descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    var timeout = timeval(tv_sec: Self.timeout, tv_usec: 0)
    setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &timeout, socklen_t(MemoryLayout<timeval>.size))
  }

  deinit { close(descriptor) }

  /// Reports that the agent has started. Has an effect only the first time.
  func reportReady() async {
    let isFirst = isReady.withLock { !exchange(&$0, with: true) }
    if isFirst { await send("READY=1") }
  }

  /// Runs `body`, and reports that the agent reloads its configuration meanwhile.
  func whileReloading<Result>(_ body: () async -> Result) async -> Result {
    // systemd would take READY as the end of the start.
    guard isReady.withLock(\.self) else { return await body() }
    var now = timespec()
    clock_gettime(CLOCK_MONOTONIC, &now)
    await send("RELOADING=1\nMONOTONIC_USEC=\(now.tv_sec * 1_000_000 + now.tv_nsec / 1000)")
    let result: Result = await body()
    await send("READY=1")
    return result
  }

  /// Sends assignments, each on its own line. Errors are ignored, because the agent also runs without systemd.
  func send(_ assignments: String) async {
    // The threads of the executor may be busy, so only a message that has to wait needs one.
    guard sendNow(assignments, flags: Int32(MSG_DONTWAIT)) == EAGAIN else { return }
    _ = await BlockingExecutor.run { sendNow(assignments, flags: 0) }
  }

  /// Returns the code of an error.
  private func sendNow(_ assignments: String, flags: Int32) -> Int32? {
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    let path = Array(socketPath.utf8)
    guard path.count < MemoryLayout.size(ofValue: address.sun_path) else { return ENAMETOOLONG }
    withUnsafeMutableBytes(of: &address.sun_path) { bytes in
      bytes.copyBytes(from: path)
      if path.first == UInt8(ascii: "@") { bytes[0] = 0 }
    }
    // The name of a socket without a file ends with the address, and not at a NUL.
    let length = socklen_t(MemoryLayout<sa_family_t>.size + path.count)
    let text = Array(assignments.utf8)
    let count: Int = withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { sendto(descriptor, text, text.count, flags, $0, length) }
    }
    return count < 0 ? errno : nil
  }
}
