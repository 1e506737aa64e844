/// Chooses the advice for a seed that accepts connections, but does not answer gossip. The advice depends on whether
/// the dialed port is likely to be the right gossip port.
package struct GossipPort: Sendable {
  private let dialed: UInt16
  private let own: UInt16?
  private let product: Product

  /// - Parameters:
  ///   - own: the gossip port of the node that would join; nil if it is unknown.
  ///   - product: the product of the node that would join. The default is Dkron, because this agent uses Dkron's ports.
  package init(_ dialed: UInt16, own: UInt16?, product: Product = .dkron) {
    self.dialed = dialed
    self.own = own
    self.product = product
  }

  /// Returns the advice for the operator.
  ///
  /// The port is probably wrong, unless it is the product's default or that of the node that would join. `suspect` is
  /// a cause other than a proxy that fits the observation at the right port.
  package func remedy(ifRight suspect: String? = nil) -> String {
    guard dialed == own || dialed == product.usualPort else {
      return "use the seed's gossip port, " + (product.usualPort.map { "usually \($0)" } ?? Product.usualPorts)
    }
    return "check whether \(suspect.map { "\($0), or " } ?? "")a proxy or a service mesh takes the port"
  }
}

extension Product {
  /// Examples of gossip ports, for use in a message when the product has no default port.
  static let usualPorts: String = "such as 8946 for Dkron, 8301 for Consul or 9094 for Alertmanager"

  /// The default gossip port; nil for `serf` and `memberlist`, which each cover several programs.
  var usualPort: UInt16? {
    switch self {
    case .dkron: 8946
    case .consulLAN: 8301
    case .consulWAN: 8302
    case .nomad: 4648
    case .serf, .memberlist: nil
    }
  }
}
