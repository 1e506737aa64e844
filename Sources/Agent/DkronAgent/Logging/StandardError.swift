internal import Glibc
internal import JoinPrimitives
internal import LocalSystem

/// The standard error of this process. A write blocks while the reader is slow, so the agent logs with `LogWriter`.
package enum StandardError {
  /// Writes all of `text`, and ignores errors.
  @Sendable package static func write(_ text: String) {
    _ = writeAll(text, to: STDERR_FILENO)
  }

  /// Whether systemd's journal receives the output. systemd then sets `JOURNAL_STREAM` to the device and inode, but a
  /// shell may have redirected standard error since then.
  package static var isJournal: Bool {
    var status = stat()
    guard let stream = getenv("JOURNAL_STREAM"), fstat(STDERR_FILENO, &status) == 0 else { return false }
    return String(cString: stream) == "\(status.st_dev):\(status.st_ino)"
  }

  /// Whether standard error is a terminal.
  package static var isTerminal: Bool { isatty(STDERR_FILENO) == 1 }
}

/// The standard output of this process.
package enum StandardOutput {
  package static var isTerminal: Bool { isatty(STDOUT_FILENO) == 1 }

  /// Writes all of `text`. Ends the process if this fails, because the output would be incomplete.
  @Sendable package static func write(_ text: String) {
    guard let code = writeAll(text, to: STDOUT_FILENO) else { return }
    // A reader such as `grep -q` needs no more.
    if code == EPIPE { ProcessEnd.end(with: .success) }
    StandardError.write("\(ProgramName.current): cannot write to standard output: \(String(cString: strerror(code)))\n")
    ProcessEnd.end(with: .unavailable)
  }

  /// Ends the process as soon as its reader has ended. A command that rarely writes would notice this only late.
  package static func exitWithReader() {
    try? DetachedThread.start {
      // Without requested events, `poll` returns only for errors.
      var output = pollfd(fd: STDOUT_FILENO, events: 0, revents: 0)
      while poll(&output, 1, -1) < 0 {}
      ProcessEnd.end(with: .success)
    }
  }
}

/// Writes all of `text`, and waits while the reader is slow. Returns the `errno` if this fails.
func writeAll(_ text: String, to descriptor: Int32) -> Int32? {
  var text = text
  return text.withUTF8 { bytes in
    var rest = bytes[...]
    while !rest.isEmpty {
      let count = Glibc.write(descriptor, UnsafeBufferPointer(rebasing: rest).baseAddress, rest.count)
      if count > 0 {
        rest = rest.dropFirst(count)
        continue
      }
      switch errno {
      case EINTR: continue
      case EAGAIN:
        var waiting = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
        poll(&waiting, 1, -1)
      case let code: return code
      }
    }
    return nil
  }
}
