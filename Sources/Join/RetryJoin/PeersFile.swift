import FoundationEssentials
import JoinCryptography
package import JoinDiscovery
package import JoinMembership
package import JoinPrimitives
package import LocalSystem

/// The file in which a node saves what it remembers about its own cluster and about other clusters.
///
/// A fingerprint ties the file to one machine and one cluster label. The saved addresses are dialed only if the entries
/// are also unchanged.
package struct PeersFile: Sendable {
  /// The digests that identify the configuration and the machine for which a peers file was written.
  package struct Fingerprint: Sendable {
    /// The digest that is written to the file. It leaves out the gossip key, because the key can change while the
    /// cluster stays the same.
    let current: String
    /// The digest of only the cluster label and the machine, without the entries.
    let scope: String
    /// The digests that are accepted in a file of version 2 or later. Files from earlier releases have a digest that
    /// includes the gossip key.
    let accepted: [String]
    /// The digests that are accepted in a file of version 1.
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
      (current, scope) = (accepted[0], digests([])[0])
      earlier =
        digests(entries.map { $0.redactedAsInSecondRelease(using: registry) })
        + digests(entries.map { $0.redactedAsInFirstRelease(using: registry) })
    }
  }

  /// The content of a file.
  package struct Content: Sendable, Equatable {
    /// What the node remembers. The times in the memory are seconds relative to the moment at which the file was read.
    package var memory: ClusterMemory = .init()
    /// The reason why the addresses in the file cannot be used; nil if they can be used.
    var objection: String?
    /// Whether the file exists, but cannot be read.
    var isUnreadable: Bool = false
    /// The file system error that occurred while reading the file; nil if there was none.
    var fileError: FileError?
    /// The path of the file that was read in place of the expected file; nil if there is none. Such a file was written
    /// when the host had a different name.
    var formerPath: String?

    var seeds: [Seed] { memory.peers.compactMap(Seed.init(saved:)).sorted { $0.isOrdered(before: $1) } }
  }

  private struct Node: Codable {
    let name: String
    let address: String
    let group: RaftGroup?
    /// The time at which the node was last seen, in seconds since 1970.
    let seen: Int64
  }

  private struct Document: Codable {
    var version = PeersFile.version
    let fingerprint: String
    /// The time at which the file was written, in seconds since 1970.
    let written: Int64
    let peers: [String]
    /// The time at which each member was last alive, in seconds since 1970, keyed by name. Nil in files of versions 1
    /// and 2.
    let names: [String: Int64]?
    // Releases before 0.3.0 neither write nor read the following fields.
    let peersSeen: Int64?
    let scope: String?
    let servers: [Node]?
    let strangers: [Node]?
    /// The name of the member at each address in `peers`. Nil in files before version 4.
    let peerNames: [String: String]?
  }

  /// The current version of the file format. Files of version 1 have a different fingerprint, which is computed from
  /// the entries as they appear in logs.
  private static let version = 4
  /// The maximum size of the file, in bytes. It fits the maximum number of names at their maximum length, even if JSON
  /// escapes every byte.
  private static let sizeLimit = 3 << 20

  /// The path of the file.
  package let path: String
  private let folder: String
  private let ownsFolder: Bool
  private let files: any FileSystem
  private let fingerprint: @Sendable () -> Fingerprint
  private let wallClock: any WallClock

  /// Creates a value that refers to a peers file. The file need not exist.
  ///
  /// - Parameters:
  ///   - dataDirectory: the data folder of the agent.
  ///   - nodeName: the name of the node. Nodes that share a folder have different files.
  ///   - ownsFolder: whether only this node uses the folder, as is the case for a sidecar. If so, and there is no file
  ///     for `nodeName`, the newest file in the folder is read instead.
  ///   - files: the file system from which the file is read.
  ///   - fingerprint: returns the fingerprint of the current configuration.
  package init(
    dataDirectory: String, nodeName: String, ownsFolder: Bool = false, files: any FileSystem,
    fingerprint: @escaping @Sendable () -> Fingerprint, wallClock: any WallClock = SystemWallClock()
  ) {
    folder = "\(dataDirectory)/join"
    path = "\(folder)/\(Self.fileName(of: nodeName)).json"
    self.ownsFolder = ownsFolder
    self.files = files
    self.fingerprint = fingerprint
    self.wallClock = wallClock
  }

  /// The current time, in seconds since 1970.
  var now: Int64 { Int64(wallClock.now.timeIntervalSince1970) }

  /// Reads the file. Blocks the thread until the file is read, the task is canceled, or five seconds have passed.
  package func load() -> Content {
    if let content = load(path) { return content }
    guard ownsFolder, let former = latestFile, var content = load(former), !content.isUnreadable else {
      return Content()
    }
    content.formerPath = former
    return content
  }

  private var latestFile: String? {
    let names: [String] = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
    return names.filter { $0.hasSuffix(".json") }.map { name in
      let attributes = try? FileManager.default.attributesOfItem(atPath: "\(folder)/\(name)")
      return (time: attributes?[.modificationDate] as? Date ?? .distantPast, path: "\(folder)/\(name)")
    }.max { $0.time < $1.time }?.path
  }

  /// Reads the file at `path`. Returns nil if the file does not exist.
  private func load(_ path: String) -> Content? {
    let document: Document
    do {
      let bytes = try TimedFileSystem(files).read(path, limit: Self.sizeLimit)
      document = try JSONDecoder().decode(Document.self, from: Data(bytes))
    } catch let error as FileError {
      return error.reason == .notFound ? nil : Content(objection: "\(error)", isUnreadable: true, fileError: error)
    } catch {
      return Content(objection: "the file is invalid", isUnreadable: true)
    }
    guard (1...Self.version).contains(document.version) else {
      return Content(objection: "another version of dkron has written the file", isUnreadable: true)
    }
    return content(of: document)
  }

  private func content(of document: Document) -> Content {
    let (fingerprint, now): (Fingerprint, Int64) = (fingerprint(), now)
    let hasSameEntries: Bool = (document.version == 1 ? fingerprint.earlier : fingerprint.accepted)
      .contains(document.fingerprint)
    // Treat a time in the future as the present, because the clock can be behind after a boot. Compare before
    // subtracting: the file may contain any number, so the subtraction could overflow.
    let age: (Int64) -> Int64? = { $0 < now - ClusterMemory.lifetime ? nil : min($0, now) - now }
    var content = Content()
    if !hasSameEntries {
      content.objection = "the file belongs to another configuration or machine"
    } else if let time = age(document.peersSeen ?? document.written) {
      let peers: [HostPort] = document.peers.prefix(ClusterMemory.peerLimit).compactMap { try? HostPort(parsing: $0) }
      content.memory.peers = Set(peers)
      content.memory.peersTime = time
      for peer in peers { content.memory.peerNames[peer] = document.peerNames?["\(peer)"] }
    } else {
      content.objection = "the file is older than \(ClusterMemory.lifetime / 3600) hours"
    }
    guard hasSameEntries || document.scope == fingerprint.scope else { return content }
    func nodes(_ stored: [Node]?) -> [(KnownNode, Int64)] {
      (stored ?? []).compactMap { node in
        guard let seed = (try? HostPort(parsing: node.address)).flatMap(Seed.init(saved:)), let port = seed.port
        else { return nil }
        return age(node.seen).map {
          (KnownNode(name: node.name, address: seed.address, port: port, group: node.group), $0)
        }
      }
    }
    content.memory.names.add((document.names ?? [:]).compactMap { name, time in age(time).map { (name, $0) } })
    content.memory.servers.add(nodes(document.servers))
    content.memory.strangers.add(nodes(document.strangers).filter { $0.0.group != nil })
    content.memory.strangeWorkers.add(nodes(document.strangers).filter { $0.0.group == nil })
    return content
  }

  /// Replaces the file with `memory`. `time` is the current time in seconds, on the same scale as the times in
  /// `memory`.
  func store(_ memory: ClusterMemory, at time: Int64) throws(PrivateFile.Failure) {
    let (fingerprint, now): (Fingerprint, Int64) = (fingerprint(), now)
    func nodes(_ known: RecentSet<KnownNode>) -> [Node] {
      known.times.map { Node(name: $0.name, address: "\($0.endpoint)", group: $0.group, seen: $1 - time + now) }
    }
    let document = Document(
      fingerprint: fingerprint.current, written: now, peers: memory.peers.map { "\($0)" }.sorted(),
      names: memory.names.times.mapValues { $0 - time + now },
      peersSeen: memory.peers.isEmpty || memory.peersTime == time ? nil : memory.peersTime - time + now,
      scope: fingerprint.scope, servers: nodes(memory.servers),
      strangers: nodes(memory.strangers) + nodes(memory.strangeWorkers),
      peerNames: memory.peerNames.reduce(into: [:]) { $0["\($1.key)"] = $1.value })
    guard let bytes = try? JSONEncoder().encode(document) else { return }
    try PrivateFile.makeFolder(folder)
    try PrivateFile.write(Array(bytes), to: path)
  }

  /// Returns the node name in a form that is safe as a file name. All characters are percent-encoded, except for ASCII
  /// letters, digits, `-`, `_`, and any dot that is not the first character.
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

extension Seed {
  /// Creates a seed from the address of a member. Returns nil if the host is a DNS name instead of an IP address.
  init?(saved endpoint: HostPort) {
    guard case .address(let address) = endpoint.host else { return nil }
    self.init(address, port: endpoint.port)
  }
}
