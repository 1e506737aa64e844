internal import FoundationEssentials
internal import Glibc
internal import JoinPrimitives
internal import LocalSystem

/// A socket that receives the messages of a service for systemd.
package final class NotifySocket: Sendable {
  /// The path for `NOTIFY_SOCKET`.
  package let path: String
  private let messages = AwaitableValue<[String]>([])
  private let descriptor: Int32

  /// Creates the socket. A path that begins with `@` is a name without a file.
  package init(path: String) throws {
    self.path = path
    descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &address.sun_path) { bytes in
      bytes.copyBytes(from: path.utf8)
      if path.hasPrefix("@") { bytes[0] = 0 }
    }
    let length = socklen_t(MemoryLayout<sa_family_t>.size + path.utf8.count)
    let result = withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { bind(descriptor, $0, length) }
    }
    guard result == 0 else { throw CocoaError(.fileWriteUnknown) }
    try DetachedThread.start { [descriptor, messages] in
      var buffer = [UInt8](repeating: 0, count: 8192)
      while true {
        let count = recv(descriptor, &buffer, buffer.count, 0)
        // `shutdown` ends the last call.
        if count <= 0 { break }
        messages.change { $0.append(String(decoding: buffer.prefix(count), as: UTF8.self)) }
      }
      close(descriptor)
    }
  }

  deinit { shutdown(descriptor, Int32(SHUT_RDWR)) }

  /// The messages that `messages(until:)` has not removed.
  package var unreadMessages: [String] { messages.current }

  /// Waits for the first message that contains `text`, and removes it and the messages before it. Returns them.
  @discardableResult
  package func messages(until text: String) async throws -> [String] {
    try await messages.first { messages in
      guard let index = messages.firstIndex(where: { $0.contains(text) }) else { return nil }
      defer { messages.removeFirst(index + 1) }
      return Array(messages[...index])
    }
  }
}
