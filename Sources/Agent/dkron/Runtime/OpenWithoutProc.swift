import Glibc

/// Replaces the C library's `open` in this process, so that it survives without `/proc` or without a free descriptor.
///
/// Dispatch, which runs Swift's tasks, opens `/proc/<thread>/stat` to check whether its threads are busy. It ends the
/// process if that fails (`src/event/workqueue.c` of swift-corelibs-libdispatch). This function then returns a number
/// that no descriptor has. Dispatch cannot read it, and asks for another thread while work is waiting.
@c(open) public func openWithoutProc(_ path: UnsafePointer<CChar>, _ flags: CInt, _ mode: CUnsignedInt) -> CInt {
  let descriptor = openat(AT_FDCWD, path, flags, mode)
  guard descriptor < 0, flags == O_RDONLY | O_NONBLOCK else { return descriptor }
  let code: CInt = errno
  defer { errno = code }
  return fnmatch("/proc/[0-9]*/stat", path, FNM_PATHNAME) == 0 ? .max : descriptor
}
