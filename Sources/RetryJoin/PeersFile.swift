import FoundationEssentials
package import JoinDiscovery
import JoinMembership
import JoinPrimitives

/// A file with the addresses of the live members. They are dialed if an entry cannot be looked up.
///
/// A fingerprint ties the file to one configuration on one machine. A file with another fingerprint is not used.
package struct PeersFile: Sendable {
  /// The content of a file.
  enum Content: Sendable, Equatable {
    /// There is no file.
    case absent
    case peers([Seed])
    /// The file cannot be used.
    case discarded(reason: String)
  }

  private struct Document: Codable {
    var version = PeersFile.version
    let fingerprint: String
    /// Seconds since 1970.
    let written: Int64
    let peers: [String]
  }

  private static let version = 1
  private static let sizeLimit = 64 << 10
  /// The longest age in seconds.
  private static let longestAge: Int64 = 72 * 3600
  /// The most peers in a file, which are enough to find the others.
  private static let peerLimit = 128

  /// The path of the file.
  package let path: String
  private let folder: String
  private let fingerprint: @Sendable () -> String
  private let wallClock: any WallClock

  /// Creates the description of a file, which need not exist.
  ///
  /// - Parameters:
  ///   - dataDirectory: the data folder of the agent.
  ///   - nodeName: the name of the node. Nodes that share a folder have different files.
  ///   - fingerprint: returns a digest of the entries, the cluster, its key and the machine.
  package init(
    dataDirectory: String, nodeName: String, fingerprint: @escaping @Sendable () -> String,
    wallClock: any WallClock = SystemWallClock()
  ) {
    folder = "\(dataDirectory)/join"
    path = "\(folder)/\(Self.fileName(of: nodeName)).json"
    self.fingerprint = fingerprint
    self.wallClock = wallClock
  }

  func load() -> Content {
    let document: Document
    do {
      guard let bytes = try PrivateFile.read(path, limit: Self.sizeLimit) else { return .absent }
      document = try JSONDecoder().decode(Document.self, from: Data(bytes))
    } catch let error as PrivateFile.Failure {
      return .discarded(reason: "the file cannot be read: \(error)")
    } catch {
      return .discarded(reason: "the file is invalid")
    }
    guard document.version == Self.version else {
      return .discarded(reason: "another version of dkron has written the file")
    }
    guard document.fingerprint == fingerprint() else {
      return .discarded(reason: "the file belongs to another configuration or machine")
    }
    let now = Int64(wallClock.now.timeIntervalSince1970)
    // `now - document.written` could overflow, since the file may contain any number.
    guard document.written <= now else { return .discarded(reason: "the time in the file is in the future") }
    guard document.written >= now - Self.longestAge else {
      return .discarded(reason: "the file is older than \(Self.longestAge / 3600) hours")
    }
    return .peers(document.peers.prefix(Self.peerLimit).compactMap(Self.seed))
  }

  /// Replaces the file.
  func store(_ endpoints: Set<HostPort>) throws(PrivateFile.Failure) {
    let all = endpoints.map { "\($0)" }.sorted()
    // The selection is spread over the sorted list, so that it contains members of as many subnets as possible.
    let step = max(1, (all.count + Self.peerLimit - 1) / Self.peerLimit)
    let peers = stride(from: 0, to: all.count, by: step).map { all[$0] }
    let document = Document(
      fingerprint: fingerprint(), written: Int64(wallClock.now.timeIntervalSince1970), peers: peers)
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
