internal import FoundationEssentials
internal import Glibc
internal import NIOCore
internal import Synchronization

/// A named pipe with a writer and a reader. The reader can stop reading, close its end and open it again.
package final class NamedPipe: Sendable {
  private struct Reader {
    var descriptor: Int32
    var bytes: [UInt8] = []
  }

  package let path: String
  /// A descriptor for writing.
  package let writer: Int32
  private let reader: Mutex<Reader>

  /// Creates a pipe in the temporary folder. `writerFlags` are flags for the descriptor `writer`, such as `O_NONBLOCK`.
  package init(writerFlags: Int32 = 0) throws {
    path = FileManager.default.temporaryDirectory.appending(path: "pipe-\(UUID().uuidString)").path
    guard mkfifo(path, 0o600) == 0 else { throw IOError(errnoCode: errno, reason: "cannot create \(path)") }
    // The reader comes first, because opening a pipe for writing waits for a reader.
    reader = Mutex(Reader(descriptor: try Self.open(path, O_RDONLY | O_NONBLOCK)))
    writer = try Self.open(path, O_WRONLY | writerFlags)
  }

  deinit {
    closeReader()
    close(writer)
    unlink(path)
  }

  /// Reads what the pipe contains, without waiting for more. Returns everything that this method has read so far.
  package func read() -> String {
    reader.withLock { reader in
      var buffer = [UInt8](repeating: 0, count: 1 << 16)
      while case let count = Glibc.read(reader.descriptor, &buffer, buffer.count), count > 0 {
        reader.bytes += buffer.prefix(count)
      }
      return String(decoding: reader.bytes, as: UTF8.self)
    }
  }

  /// Fills the pipe, so that a writer has to wait for the reader.
  package func fill() throws {
    let descriptor = try Self.open(path, O_WRONLY | O_NONBLOCK)
    defer { close(descriptor) }
    while write(descriptor, "\n", 1) == 1 {}
  }

  /// Closes the reading end. Writing fails until `openReader` is called.
  package func closeReader() {
    reader.withLock { reader in
      _ = close(reader.descriptor)
      reader.descriptor = -1
    }
  }

  /// Opens the reading end again.
  package func openReader() throws {
    let descriptor = try Self.open(path, O_RDONLY | O_NONBLOCK)
    reader.withLock { $0.descriptor = descriptor }
  }

  private static func open(_ path: String, _ flags: Int32) throws -> Int32 {
    let descriptor = Glibc.open(path, flags | O_CLOEXEC)
    guard descriptor >= 0 else { throw IOError(errnoCode: errno, reason: "cannot open \(path)") }
    return descriptor
  }
}
