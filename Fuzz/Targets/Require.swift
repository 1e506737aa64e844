import Glibc

/// Aborts the process with a message if the condition is false. An optimized build would omit the message of
/// `precondition`.
func require(_ condition: Bool, _ message: String) {
  if condition { return }
  let line = Array("requirement failed: \(message)\n".utf8)
  _ = write(STDERR_FILENO, line, line.count)
  abort()
}
