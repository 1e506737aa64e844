import Glibc
import Testing

@testable import dkron

@Suite("open without /proc")
struct OpenWithoutProcTests {
  @Test("Only a missing stat file of a thread is replaced; other missing files are errors")
  func stat() {
    let flags = O_RDONLY | O_NONBLOCK
    let descriptor = openWithoutProc("/proc/0/stat", flags, 0)
    #expect(descriptor >= 0 && fcntl(descriptor, F_GETFD) == -1, "a number that no descriptor has")
    #expect(openWithoutProc("/proc/0/stat", O_RDONLY, 0) == -1, "only for the flags of Dispatch")
    for path in ["/proc/0/status", "/proc/0", "/nowhere/stat"] {
      #expect(openWithoutProc(path, flags, 0) == -1)
      #expect(errno == ENOENT)
    }
  }
}
