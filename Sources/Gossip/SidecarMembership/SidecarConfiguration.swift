package import GossipMembership
internal import JoinMembership
internal import LocalSystem
package import NodeAddress

/// The address and the secrets of the program that a sidecar joins.
package struct SidecarConfiguration: Sendable {
  let address: ProgramAddress
  let label: ClusterLabel
  private let key: GossipKey?
  private let keyRingFile: String?

  /// Creates a configuration. The keys in `keyRingFile` replace `key` while that file exists.
  package init(address: ProgramAddress, key: GossipKey?, keyRingFile: String?, label: ClusterLabel) {
    self.address = address
    self.key = key
    self.keyRingFile = keyRingFile
    self.label = label
  }

  /// What to do if the program has another key.
  var keyRemedy: String {
    guard let keyRingFile else { return "set encrypt to its current key, and restart the sidecar" }
    return "check that \(FileError.shownPath(keyRingFile)) exists and is its keyring file"
  }

  /// Returns the current keys of the program; nil if it does not encrypt.
  func readKeys() async throws(MembershipError) -> KeyRing? {
    let configured: KeyRing? = key.map { KeyRing(primary: $0) }
    guard let keyRingFile else { return configured }
    let bytes: [UInt8]
    do {
      bytes = try await BlockingExecutor.run { () throws(FileError) in
        try InterruptibleFileSystem(DetachedFileSystem.local).readUTF8(keyRingFile, limit: KeyRingFile.sizeLimit)
      }
    } catch {
      // Some programs write the file only when the keys change.
      if error.reason == .notFound, let configured { return configured }
      let remedy: String =
        switch error.reason {
        case .notFound: "start the program, or correct the path"
        case .denied: "let this user read the file and enter its folders, for example with setfacl"
        default: error.remedy(or: "use only encrypt")
        }
      throw MembershipError(.denied, "cannot read sidecar-keyring-file: \(error)", remedy: remedy)
    }
    do {
      return try KeyRingFile(path: keyRingFile).decode(bytes)
    } catch {
      throw MembershipError(.denied, error.problem, remedy: "set sidecar-keyring-file to the program's keyring file")
    }
  }
}
