internal import Glibc
package import JoinPrimitives
import NIOCore

/// The local address that the kernel uses to reach another machine.
package enum SourceAddress {
  /// Returns the address for a destination, or nil if there is no route. This sends nothing, because connecting a UDP
  /// socket only selects a route.
  static func find(for destination: IPAddress) -> IPAddress? {
    let isV6 = destination.family == .v6
    let descriptor = socket(isV6 ? AF_INET6 : AF_INET, Int32(SOCK_DGRAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    if isV6 {
      // Avoid temporary addresses (RFC 8981), which expire: 72 is `IPV6_ADDR_PREFERENCES`, 2 `IPV6_PREFER_SRC_PUBLIC`.
      var preference: Int32 = 2
      setsockopt(descriptor, Int32(IPPROTO_IPV6), 72, &preference, socklen_t(MemoryLayout<Int32>.size))
    }
    // Nothing is sent to this port, which is that of the discard service.
    guard let target = try? SocketAddress(ipAddress: "\(destination)", port: 9),
      target.withSockAddr({ connect(descriptor, $0, socklen_t($1)) }) == 0
    else { return nil }
    var storage = sockaddr_storage()
    var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
    return withUnsafeMutablePointer(to: &storage) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { address in
        getsockname(descriptor, address, &length) == 0 ? IPAddress(address) : nil
      }
    }
  }

  /// Returns whether a program listens at an address of this machine. It binds a socket that does not listen, and so
  /// is in the way of no server that starts at the same time.
  package static func isInUse(_ address: IPAddress, port: UInt16) -> Bool {
    let type = Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue)
    let descriptor: Int32 = socket(address.family == .v6 ? AF_INET6 : AF_INET, type, 0)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    var isOn: Int32 = 1
    setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &isOn, socklen_t(MemoryLayout<Int32>.size))
    guard let target = try? SocketAddress(ipAddress: "\(address)", port: Int(port)) else { return false }
    return target.withSockAddr { bind(descriptor, $0, socklen_t($1)) != 0 && errno == EADDRINUSE }
  }
}
