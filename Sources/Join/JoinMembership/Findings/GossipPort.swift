/// Chooses the advice for a seed that accepts connections, but does not answer gossip. The advice depends on whether
/// the dialed port is likely to be the right gossip port.
package struct GossipPort: Sendable {
  package let dialed: UInt16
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

  /// Whether the dialed port is the product's default gossip port, or the gossip port of the node that would join.
  package var isLikelyRight: Bool { dialed == own || dialed == product.usualPort }

  /// The advice for the operator. If the port is probably wrong, the advice is to correct it. Otherwise, the advice is
  /// to check whether another program answers at that port.
  package var remedy: String {
    if isLikelyRight {
      return "check whether a proxy, a service mesh or another program takes the gossip port \(dialed)"
    }
    return "use the seed's gossip port, " + (product.usualPort.map { "usually \($0)" } ?? Product.usualPorts)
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
