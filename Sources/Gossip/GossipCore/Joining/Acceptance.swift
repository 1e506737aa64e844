/// Whether the cluster has accepted this node, and at which addresses members may still list it.
struct Acceptance: Sendable {
  private static let maximumFormerAddresses: Int = 8

  /// Whether a member has pinged this node at its current address, passed on its alive message, or listed it.
  private(set) var isAccepted: Bool = false
  /// The last address before the current one at which members accepted this node.
  private var lastAcceptedAddress: PeerAddress?
  /// Earlier addresses of this node, the latest last. An old message with one of them is not a name conflict.
  private var formerAddresses: [PeerAddress] = []

  /// The address at which members list this node, if that is not the current one.
  var listedAddress: PeerAddress? { isAccepted ? nil : lastAcceptedAddress }

  func isFormer(_ address: PeerAddress) -> Bool { formerAddresses.contains { $0.hasSameEndpoint(as: address) } }

  mutating func confirm() { isAccepted = true }

  /// Records that members list this node at another address.
  mutating func revoke(listedAt address: PeerAddress) { (isAccepted, lastAcceptedAddress) = (false, address) }

  mutating func addFormer(_ address: PeerAddress) {
    if !isFormer(address) { formerAddresses = formerAddresses.suffix(Self.maximumFormerAddresses - 1) + [address] }
  }

  mutating func move(from old: PeerAddress, to new: PeerAddress) {
    addFormer(old)
    formerAddresses.removeAll { $0.hasSameEndpoint(as: new) }
    if isAccepted { revoke(listedAt: old) }
  }
}
