internal import Glibc
package import JoinPrimitives
internal import NIOCore

/// A TCP port of 127.0.0.1 that listens, but accepts no connection until a test says so.
package final class LoopbackListener: Sendable {
  /// The port on 127.0.0.1.
  package let port: UInt16
  private let descriptor: Int32
  /// Connections that fill the backlog.
  private let fillers: [Int32]

  /// Starts to listen. With `isFull`, the backlog is full. The kernel then drops the packets of new clients, as if the
  /// host did not exist. `listensOnAllAddresses` adds 127.0.0.2 and all other addresses of this machine.
  package init(isFull: Bool = false, listensOnAllAddresses: Bool = false) throws {
    let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    self.descriptor = descriptor
    let address = try SocketAddress(ipAddress: listensOnAllAddresses ? "0.0.0.0" : "127.0.0.1", port: 0)
    // The structure `sockaddr_in`, whose bytes 2 and 3 are the port.
    var bound = [UInt8](repeating: 0, count: 16)
    var length = socklen_t(bound.count)
    let isListening =
      address.withSockAddr { bind(descriptor, $0, socklen_t($1)) } == 0
      && listen(descriptor, isFull ? 0 : 128) == 0
      && bound.withUnsafeMutableBytes {
        getsockname(descriptor, $0.baseAddress?.assumingMemoryBound(to: sockaddr.self), &length)
      } == 0
    guard isListening else { throw IOError(errnoCode: errno, reason: "cannot listen on \(address)") }
    port = UInt16(bound[2]) << 8 | UInt16(bound[3])
    let target = try SocketAddress(ipAddress: "127.0.0.1", port: Int(port))
    fillers = (0..<(isFull ? 4 : 0)).map { _ in
      let filler = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_NONBLOCK.rawValue), 0)
      _ = target.withSockAddr { connect(filler, $0, socklen_t($1)) }
      return filler
    }
  }

  deinit {
    for open in fillers + [descriptor] { _ = close(open) }
  }

  /// The address and port as a seed.
  package var seed: Seed { Seed(.loopbackV4, port: port) }

  /// Accepts a connection, and returns whether the client closes it within five seconds without sending data.
  package func clientClosesConnection() -> Bool {
    let connection = acceptConnection()
    defer { _ = close(connection) }
    var byte: UInt8 = 0
    return recv(connection, &byte, 1, 0) == 0
  }

  /// Accepts a connection, waits for data, and sends `response`.
  package func respondOnce(_ response: String) { respondOnce(Array(response.utf8)) }

  /// Does the same with bytes.
  package func respondOnce(_ response: [UInt8]) {
    let connection = acceptConnection()
    defer { _ = close(connection) }
    var buffer = [UInt8](repeating: 0, count: 4096)
    guard recv(connection, &buffer, buffer.count, 0) > 0 else { return }
    _ = send(connection, response, response.count, Int32(MSG_NOSIGNAL))
    // Closing a connection with unread data resets it, and the client might lose the response.
    while recv(connection, &buffer, buffer.count, 0) > 0 {}
  }

  /// Accepts a connection. Reading from it fails after five seconds without data.
  private func acceptConnection() -> Int32 {
    let connection = accept(descriptor, nil, nil)
    var timeout = timeval(tv_sec: 5, tv_usec: 0)
    _ = setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &timeout, socklen_t(MemoryLayout<timeval>.size))
    return connection
  }
}
