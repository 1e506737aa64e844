import JoinCryptography
import JoinDiscovery

extension DiscoveryProvider {
  /// Returns 32 random hexadecimal digits, which make a signed request or token unique.
  static func nonce() throws(DiscoveryError) -> String {
    do {
      return Hex.encode(try SecureRandom.bytes(16))
    } catch {
      // The retry loop treats this like a temporary failure of the service.
      throw Self.error(
        .serverFault, "cannot create a nonce: \(error)", remedy: "check the random number generator of this machine")
    }
  }
}
