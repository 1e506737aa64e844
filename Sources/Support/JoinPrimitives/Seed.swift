/// The address of a possible peer.
///
/// A lookup does not contact its seeds, so a seed may be down, or be this machine.
public struct Seed: Hashable, Sendable {
  /// The IP address.
  public let address: IPAddress
  /// The port; nil if neither the entry nor the provider names one.
  public var port: UInt16?
  /// The name in log lines and errors, for example a host name, an instance ID or a pod name.
  public let name: String?
  /// Whether the provider reports the machine or pod as ready. Ready seeds are dialed first.
  public let isReady: Bool

  /// Creates a seed from the values of its properties.
  public init(_ address: IPAddress, port: UInt16? = nil, name: String? = nil, isReady: Bool = true) {
    self.address = address
    self.port = port
    self.name = name
    self.isReady = isReady
  }

  /// Returns a copy of the seed with this port.
  package func withPort(_ port: UInt16) -> Seed {
    var seed = self
    seed.port = port
    return seed
  }

  /// Returns a copy of the seed, with this port if the seed has none.
  package func withPort(ifMissing port: UInt16) -> Seed { withPort(self.port ?? port) }

  /// The address with its port, if there is one. It prints as `10.0.0.5:8946` or `[fd00::5]:8946`.
  public var endpoint: HostPort { HostPort(address, port: port) }
}
