import Glibc

/// Replaces the C library's `open` in this process, so that the program also works without `/proc`.
///
/// Dispatch, which runs Swift's tasks, opens `/proc/<thread>/stat` to check whether its threads are busy. It ends the
/// process if that fails (`src/event/workqueue.c` of swift-corelibs-libdispatch). This function opens the root folder
/// instead. Dispatch cannot read it, and adds one thread per second while work is waiting.
///
/// Another executor does not help: with NIO's, timers still run on Dispatch. Swift 6.3 can replace them only through an
/// experimental interface that is not public.
@c(open) public func openWithoutProc(_ path: UnsafePointer<CChar>, _ flags: CInt, _ mode: CUnsignedInt) -> CInt {
  let descriptor = openat(AT_FDCWD, path, flags, mode)
  guard descriptor < 0, errno == ENOENT, fnmatch("/proc/*/stat", path, 0) == 0 else { return descriptor }
  return openat(AT_FDCWD, "/", O_RDONLY | O_CLOEXEC)
}
