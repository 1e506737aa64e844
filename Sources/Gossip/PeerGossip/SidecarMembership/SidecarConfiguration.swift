internal import GossipCore
internal import JoinMembership
internal import LocalSystem

/// The address and the secrets of the program that a sidecar joins.
package struct SidecarConfiguration: Sendable {
  let address: ProgramAddress
  let label: ClusterLabel
  /// Whether the sidecar only shows the members until it is asked to join.
  var isPassive: Bool = false
  /// Whether the program may run its handlers for events that are older than its join.
  var replaysEvents: Bool = false
  package var interfaces: ProgramInterfaces = .init()
  private let keys: KeyRing?
  private let keyOrigin: KeyOrigin
  private let keyRingFile: String?

  /// Creates a configuration. The keys in `keyRingFile` replace `keys` while that file exists.
  init(
    address: ProgramAddress, keys: KeyRing?, keyOrigin: KeyOrigin, keyRingFile: String?, label: ClusterLabel
  ) {
    self.address = address
    self.keys = keys
    self.keyOrigin = keyOrigin
    self.keyRingFile = keyRingFile
    self.label = label
  }

  /// Returns the current address of the program. While its port is closed, that is the last one.
  func find(last: PeerAddress?) async throws(MembershipError) -> PeerAddress {
    do {
      let (address, port) = try await address.find(last: last?.address)
      return PeerAddress(address, port: port)
    } catch {
      throw MembershipError(
        .configuration, "cannot tell which node the sidecar is for: \(error.cause)",
        remedy: error.remedy ?? "set sidecar-addr to the gossip address of Dkron, Consul or Nomad")
    }
  }

  /// The keys from the settings.
  var configuredKeys: ProgramKeys { ProgramKeys(ring: keys, origin: keyOrigin) }

  /// Returns the current keys of the program.
  func readKeys() async throws(MembershipError) -> ProgramKeys {
    var configured: ProgramKeys = configuredKeys
    guard let keyRingFile else { return configured }
    let bytes: [UInt8]
    do {
      bytes = try await BlockingExecutor.run { () throws(FileError) in
        try TimedFileSystem().readUTF8(keyRingFile, limit: KeyRingFile.sizeLimit)
      }
    } catch {
      // Programs write the file only when they have a key, and some only when that changes.
      configured.missingFile = keyRingFile
      if error.reason == .notFound { return configured }
      let remedy = error.remedy(or: "use only encrypt")
      throw MembershipError(.denied, "cannot read sidecar-keyring-file: \(error)", remedy: remedy)
    }
    do {
      return ProgramKeys(ring: try KeyRingFile(path: keyRingFile).decode(bytes), origin: .keyRingFile(keyRingFile))
    } catch {
      throw MembershipError(.denied, error.problem, remedy: "set sidecar-keyring-file to the program's keyring file")
    }
  }
}
