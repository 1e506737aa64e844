import FoundationEssentials
import HashTreeCollections
import JoinCryptography
package import JoinDiscovery
import JoinMembership
package import JoinPrimitives

/// A file with the addresses of the live members, which are dialed if an entry cannot be looked up. It also has their
/// names, by which a node recognizes its cluster after a restart.
///
/// A fingerprint ties the file to one configuration on one machine. A file with another fingerprint is not used.
@_documentation(visibility: internal)
public struct PeersFile: Sendable {
  /// The digests of a configuration and a machine.
  package struct Fingerprint: Sendable {
    /// The digest that is written. It leaves out the gossip key, which can change while the cluster stays.
    let current: String
    /// The digests that a file of version 2 or 3 can have. Earlier releases have included the key.
    let accepted: [String]
    /// The digests that earlier releases have written into a file of version 1.
    let earlier: [String]

    /// Creates the fingerprint of entries, a cluster label and the ID of a machine.
    ///
    /// - Parameter keys: the values that `encrypt` may have had when an earlier release wrote the file.
    package init(
      entries: [JoinEntry], registry: ProviderRegistry, environment: Environment, label: String, machine: String,
      keys: [Secret]
    ) {
      func digests(_ texts: [String]) -> [String] {
        ([""] + keys.map { $0.reveal() }).map { key in
          let parts: [String] = texts + [label, key, machine]
          return Hex.encode(Digest.sha256(Array(parts.map { "\($0.utf8.count):\($0)" }.joined().utf8)))
        }
      }
      accepted = digests(
        Set(entries.map { LoopEntry($0, registry: registry, environment: environment).identity }).sorted())
      current = accepted[0]
      earlier =
        digests(entries.map { $0.withoutFinalDot.redacted(using: registry) })
        + digests(entries.map { $0.withoutFinalDot.redactedAsInFirstRelease(using: registry) })
    }
  }

  /// The content of a file.
  enum Content: Sendable, Equatable {
    /// There is no file.
    case absent
    case peers([Seed], names: SavedNames = SavedNames())
    /// The file cannot be used.
    case discarded(reason: String)
  }

  private struct Document: Codable {
    var version = PeersFile.version
    let fingerprint: String
    /// Seconds since 1970.
    let written: Int64
    let peers: [String]
    /// When each member was last alive, in seconds since 1970. Versions 1 and 2 have no names.
    let names: [String: Int64]?
  }

  /// Version 1 has another fingerprint, which is made of the entries as logs show them.
  private static let version = 3
  /// Enough for the most and the longest names, even if JSON escapes all their bytes.
  private static let sizeLimit = 1 << 20
  /// The longest age in seconds.
  static let longestAge: Int64 = 72 * 3600
  /// The most peers in a file, which are enough to find the others.
  private static let peerLimit = 128

  /// The path of the file.
  public let path: String
  private let folder: String
  private let files: any FileSystem
  private let fingerprint: @Sendable () -> Fingerprint
  private let wallClock: any WallClock

  /// Creates the description of a file, which need not exist.
  ///
  /// - Parameters:
  ///   - dataDirectory: the data folder of the agent.
  ///   - nodeName: the name of the node. Nodes that share a folder have different files.
  ///   - files: reads the file.
  ///   - fingerprint: returns the fingerprint of the current configuration.
  package init(
    dataDirectory: String, nodeName: String, files: any FileSystem, fingerprint: @escaping @Sendable () -> Fingerprint,
    wallClock: any WallClock = SystemWallClock()
  ) {
    folder = "\(dataDirectory)/join"
    path = "\(folder)/\(Self.fileName(of: nodeName)).json"
    self.files = files
    self.fingerprint = fingerprint
    self.wallClock = wallClock
  }

  /// Seconds since 1970.
  var now: Int64 { Int64(wallClock.now.timeIntervalSince1970) }

  /// Blocks the thread until the file is read, the task is cancelled, or five seconds have passed.
  func load() -> Content {
    let document: Document
    do {
      let bytes = try InterruptibleFileSystem(files).read(path, limit: Self.sizeLimit)
      document = try JSONDecoder().decode(Document.self, from: Data(bytes))
    } catch let error as FileError {
      return error.reason == .notFound ? .absent : .discarded(reason: "\(error)")
    } catch {
      return .discarded(reason: "the file is invalid")
    }
    guard (1...Self.version).contains(document.version) else {
      return .discarded(reason: "another version of dkron has written the file")
    }
    let fingerprint = fingerprint()
    guard (document.version == 1 ? fingerprint.earlier : fingerprint.accepted).contains(document.fingerprint) else {
      return .discarded(reason: "the file belongs to another configuration or machine")
    }
    let now: Int64 = now
    // `now - document.written` could overflow, since the file may contain any number.
    guard document.written <= now else { return .discarded(reason: "the time in the file is in the future") }
    guard document.written >= now - Self.longestAge else {
      return .discarded(reason: "the file is older than \(Self.longestAge / 3600) hours")
    }
    return .peers(
      document.peers.prefix(Self.peerLimit).compactMap(Self.seed), names: SavedNames(document.names ?? [:], at: now))
  }

  /// Returns the peers to store. The order of a tree is random and stable, so they are from many subnets, and most
  /// changes of a large cluster do not affect them.
  static func selection(of names: TreeDictionary<HostPort, [String]>) -> [HostPort: String] {
    Dictionary(uniqueKeysWithValues: names.prefix(peerLimit).map { ($0.key, $0.value.last ?? "") })
  }

  /// Replaces the file.
  func store(_ endpoints: some Sequence<HostPort>, names: SavedNames) throws(PrivateFile.Failure) {
    let peers: [String] = endpoints.map { "\($0)" }.sorted()
    let document = Document(fingerprint: fingerprint().current, written: now, peers: peers, names: names.times)
    guard let bytes = try? JSONEncoder().encode(document) else { return }
    try PrivateFile.makeFolder(folder)
    try PrivateFile.write(Array(bytes), to: path)
  }

  private static func seed(_ text: String) -> Seed? {
    guard let endpoint = try? HostPort(parsing: text), case .address(let address) = endpoint.host else { return nil }
    return Seed(address, port: endpoint.port)
  }

  /// Returns the name with percent escapes for all characters except ASCII letters, digits, `-`, `_`, and dots after
  /// the first character.
  private static func fileName(of nodeName: String) -> String {
    var name = ""
    for byte in nodeName.utf8 {
      let character = Character(UnicodeScalar(byte))
      let isPlain =
        byte < 0x80 && (character.isLetter || character.isNumber || "-_".contains(character))
        || (character == "." && !name.isEmpty)
      name += isPlain ? String(character) : "%" + (byte < 16 ? "0" : "") + String(byte, radix: 16)
    }
    return name
  }
}
