package import JoinMembership
package import JoinPrimitives

/// The address and port of a node, with the received bytes.
///
/// An IPv4 address has 4 bytes or, from a node bound to 0.0.0.0, 16 bytes. Memberlist compares the bytes, so a node
/// passes them on unchanged. `hasSameEndpoint` ignores the difference.
package struct PeerAddress: Sendable, Hashable, CustomStringConvertible {
  /// The 4 or 16 bytes of the address, as received.
  package let bytes: [UInt8]
  /// The address in its canonical form.
  package let address: IPAddress
  /// The port for packets and streams.
  package private(set) var port: UInt16

  /// Creates an address from received bytes; nil unless there are 4 or 16.
  init?(bytes: [UInt8], port: UInt16) {
    guard let address = IPAddress(bytes: bytes) else { return nil }
    self.bytes = bytes
    self.address = address
    self.port = port
  }

  /// Creates an address in its canonical form.
  package init(_ address: IPAddress, port: UInt16) {
    bytes = address.bytes
    self.address = address
    self.port = port
  }

  package init(_ node: KnownNode) { self.init(node.address, port: node.port) }

  /// The canonical address and port.
  package var endpoint: HostPort { HostPort(address, port: port) }

  /// Whether both have the same canonical address and port. Zones are ignored, since nodes do not send them.
  package func hasSameEndpoint(as other: PeerAddress) -> Bool {
    address.bytes == other.address.bytes && port == other.port
  }

  /// Returns the address with `port` if its own port is 0. In a message, 0 stands for the port of the receiver.
  func withPort(ifMissing port: UInt16) -> PeerAddress {
    var result = self
    if result.port == 0 { result.port = port }
    return result
  }

  /// The address and port, for logs.
  package var description: String { endpoint.description }
}
