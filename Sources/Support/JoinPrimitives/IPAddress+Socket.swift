package import Glibc

extension IPAddress {
  /// Creates an address from a socket address; nil for families other than IPv4 and IPv6.
  package init?(_ socketAddress: UnsafePointer<sockaddr>) {
    switch Int32(socketAddress.pointee.sa_family) {
    case AF_INET:
      let bytes = socketAddress.withMemoryRebound(to: sockaddr_in.self, capacity: 1) { pointer in
        withUnsafeBytes(of: pointer.pointee.sin_addr) { Array($0) }
      }
      self.init(bytes: bytes)
    case AF_INET6:
      let (bytes, scope) = socketAddress.withMemoryRebound(to: sockaddr_in6.self, capacity: 1) { pointer in
        (withUnsafeBytes(of: pointer.pointee.sin6_addr) { Array($0) }, pointer.pointee.sin6_scope_id)
      }
      self.init(bytes: bytes, zone: scope == 0 ? nil : Self.interfaceName(scope))
    default: return nil
    }
  }

  /// Returns the name of an interface, or its index if it has no name.
  package static func interfaceName(_ index: UInt32) -> String {
    var name = [CChar](repeating: 0, count: Int(IF_NAMESIZE))
    guard if_indextoname(index, &name) != nil else { return String(index) }
    return String(decoding: name.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
  }

  /// Parses an IPv4 address; nil if it is invalid.
  static func parseIPv4(_ text: String) -> UInt128? {
    var address = in_addr()
    // The C function would ignore everything after a null byte.
    guard inet_pton(AF_INET, text, &address) == 1, !text.utf8.contains(0) else { return nil }
    return UInt128(UInt32(bigEndian: address.s_addr))
  }

  /// Parses an IPv6 address without a zone, and returns its bytes; nil if it is invalid.
  static func parseIPv6(_ text: String) -> [UInt8]? {
    var bytes = [UInt8](repeating: 0, count: 16)
    guard inet_pton(AF_INET6, text, &bytes) == 1, !text.utf8.contains(0) else { return nil }
    return bytes
  }
}
