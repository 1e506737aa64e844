internal import Glibc
package import JoinPrimitives

/// The local address that the kernel uses to reach another machine.
package enum SourceAddress {
  /// Returns the address for a destination, or nil if there is no route. This sends nothing, because connecting a UDP
  /// socket only selects a route.
  package static func find(for destination: IPAddress) -> IPAddress? {
    let isV6 = destination.family == .v6
    let descriptor = socket(isV6 ? AF_INET6 : AF_INET, Int32(SOCK_DGRAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    if isV6 {
      // Avoid temporary addresses (RFC 8981), which expire: 72 is `IPV6_ADDR_PREFERENCES`, 2 `IPV6_PREFER_SRC_PUBLIC`.
      var preference: Int32 = 2
      setsockopt(descriptor, Int32(IPPROTO_IPV6), 72, &preference, socklen_t(MemoryLayout<Int32>.size))
    }
    var storage = sockaddr_storage()
    return withUnsafeMutablePointer(to: &storage) { pointer in
      // Nothing is sent to this port, which is that of the discard service.
      let size = fill(pointer, with: destination, port: 9)
      return pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { address in
        guard connect(descriptor, address, size) == 0 else { return nil }
        var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
        guard getsockname(descriptor, address, &length) == 0 else { return nil }
        return IPAddress(address)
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
    var storage = sockaddr_storage()
    return withUnsafeMutablePointer(to: &storage) { pointer in
      let size: socklen_t = fill(pointer, with: address, port: port)
      return pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(descriptor, $0, size) != 0 && errno == EADDRINUSE
      }
    }
  }

  /// Writes an address with a port. Returns the size in bytes.
  private static func fill(_ storage: UnsafeMutablePointer<sockaddr_storage>, with address: IPAddress, port: UInt16)
    -> socklen_t
  {
    let port: in_port_t = port.bigEndian
    switch address.family {
    case .v4:
      return storage.withMemoryRebound(to: sockaddr_in.self, capacity: 1) { pointer in
        pointer.pointee.sin_family = sa_family_t(AF_INET)
        pointer.pointee.sin_port = port
        withUnsafeMutableBytes(of: &pointer.pointee.sin_addr) { $0.copyBytes(from: address.bytes) }
        return socklen_t(MemoryLayout<sockaddr_in>.size)
      }
    case .v6:
      return storage.withMemoryRebound(to: sockaddr_in6.self, capacity: 1) { pointer in
        pointer.pointee.sin6_family = sa_family_t(AF_INET6)
        pointer.pointee.sin6_port = port
        withUnsafeMutableBytes(of: &pointer.pointee.sin6_addr) { $0.copyBytes(from: address.bytes) }
        pointer.pointee.sin6_scope_id = address.zone.map { UInt32($0) ?? if_nametoindex($0) } ?? 0
        return socklen_t(MemoryLayout<sockaddr_in6>.size)
      }
    }
  }
}
