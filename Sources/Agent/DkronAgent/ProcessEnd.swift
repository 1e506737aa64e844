internal import Glibc
internal import LocalSystem

/// Ends the process at once, and with it the programs that lookups have started.
package enum ProcessEnd {
  /// Ends the process with an exit code.
  package static func end(with code: ExitCode) -> Never {
    LocalCommandRunner.killAll()
    _exit(code.rawValue)
  }

  /// Ends the process with a signal, so that its parent sees the cause. The first process of a container ignores the
  /// signal, so it exits with the code that shells use for it.
  package static func end(by number: Int32) -> Never {
    LocalCommandRunner.killAll()
    signal(number, SIG_DFL)
    // The threads of Swift's pool block this signal, so `raise` alone would have no effect.
    var unblocked = sigset_t()
    sigemptyset(&unblocked)
    sigaddset(&unblocked, number)
    pthread_sigmask(SIG_UNBLOCK, &unblocked, nil)
    raise(number)
    _exit(128 + number)
  }
}
