import GossipCore
import JoinDrivers
import JoinMembership
public import JoinPrimitives
import LocalSystem

extension GossipDriver {
  /// The name, addresses and secrets of a gossip node.
  ///
  /// Logs and errors use the names of the `dkron` program's options: `node-name` for ``name``, `bind-addr` for
  /// ``bindAddress``, `advertise-addr` for ``advertiseAddress``, `encrypt` for ``encryptionKey``, and `cluster-label`
  /// for ``clusterLabel``.
  public struct Configuration: Sendable {
    /// The name of this node, unique in the cluster and at most 128 bytes long; nil for the host name.
    public var name: String?
    /// The address at which this node listens, over both TCP and UDP; nil to let the driver choose one.
    ///
    /// Write `10.0.0.5`, `10.0.0.5:8946`, `:8946` for all addresses, a host name, or an address template such as
    /// `{{ GetInterfaceIP "eth1" }}`. The default port is 8946. Port 0 means any free port.
    public var bindAddress: String?
    /// The address at which other members reach this node, for example behind a NAT; nil for the bound one.
    ///
    /// It has the same forms as ``bindAddress``, but needs a host. The driver looks up a host name again, about
    /// twice a minute, and moves the node if the name no longer has its address.
    public var advertiseAddress: String?
    /// The keys and values that other members see, at most 512 bytes when encoded.
    public var tags: [String: String]
    /// The key that encrypts all messages: 16, 24 or 32 random bytes in base64, the same on all members.
    ///
    /// While you change the key, write several with commas between them. The first one encrypts, and all decrypt.
    ///
    /// Without a key, every machine that reaches the port can join the cluster and read its members. The driver then
    /// uses a public address only if ``bindAddress`` or ``advertiseAddress`` names it.
    public var encryptionKey: Secret?
    /// A name that separates clusters in one network, at most 255 bytes long and the same on all members.
    public var clusterLabel: String?
    /// The intervals and timeouts with which failed members are found.
    public var profile: Profile
    /// The time until a failed member is removed; nil for the default.
    package var reconnectTimeout: Duration?
    /// The folder that stores changed keys; nil if they are not stored.
    package var dataDirectory: String?

    /// Creates a configuration from the values of its properties.
    public init(
      name: String? = nil, bindAddress: String? = nil, advertiseAddress: String? = nil, tags: [String: String] = [:],
      encryptionKey: Secret? = nil, clusterLabel: String? = nil, profile: Profile = .lan
    ) {
      self.name = name
      self.bindAddress = bindAddress
      self.advertiseAddress = advertiseAddress
      self.tags = tags
      self.encryptionKey = encryptionKey
      self.clusterLabel = clusterLabel
      self.profile = profile
    }
  }

  /// The intervals and timeouts for a kind of network. Use the same profile on all members.
  ///
  /// The cases are final: no release adds one, so a `switch` needs no `default`.
  public enum Profile: Sendable {
    /// One data center. A node probes another member every second.
    case lan
    /// Several regions, or the internet. A node probes another member every five seconds, and waits longer.
    case wan
    /// One machine, for example in tests.
    case local

    /// The intervals and timeouts of gossip.
    fileprivate var timing: GossipTiming {
      switch self {
      case .lan: .lan
      case .wan: .wan
      case .local: .local
      }
    }

    /// The timeout for connecting to a seed.
    package var connectTimeout: Duration { self == .wan ? SeedDialer.wideTimeout : SeedDialer.localTimeout }
  }
}

extension GossipDriver.Configuration {
  /// Throws if a value is invalid.
  func validate() throws(MembershipError) {
    let name = name ?? Environment.process.hostName
    guard (1...128).contains(name.utf8.count) else {
      throw .invalid("name", "it has \(name.utf8.count) bytes", remedy: "use a name of 1 to 128 bytes, such as web-1")
    }
    _ = try ClusterLabel(configured: clusterLabel)
    do {
      _ = try MemberTags.encode(tags)
    } catch {
      throw .invalid("tags", "they have \(error.bytes) bytes when encoded", remedy: "shorten them to 512 bytes")
    }
    _ = try KeyRing(configured: encryptionKey)
    if let advertiseAddress, !Self.isReachable(advertiseAddress) {
      throw .invalid(
        "advertiseAddress", "other members cannot dial '\(advertiseAddress)'",
        remedy: "write the address at which they reach this node")
    }
  }

  /// Whether the node will have a key, from ``encryptionKey`` or from its data folder.
  var hasKey: Bool {
    get async { encryptionKey != nil ? true : await keyRingFile?.mayExist ?? false }
  }

  private var keyRingFile: KeyRingFile? { dataDirectory.map { KeyRingFile(folder: $0) } }

  /// Returns the configuration of the node at its addresses.
  func node(at addresses: NodeAddresses) -> GossipMembershipConfiguration {
    var node = GossipMembershipConfiguration(
      name: name ?? Environment.process.hostName, bindAddress: addresses.boundAddress, port: addresses.boundPort,
      tags: tags, randomSeed: .random(in: .min ... .max))
    node.advertised = HostPort(
      addresses.advertisedAddress, port: addresses.advertisedPort == 0 ? nil : addresses.advertisedPort)
    node.timing = profile.timing
    node.reconnectTimeout = reconnectTimeout ?? node.reconnectTimeout
    node.key = encryptionKey
    node.keyRingFile = keyRingFile
    node.label = ClusterLabel(clusterLabel ?? "") ?? .none
    return node
  }

  /// Returns false for an address such as `0.0.0.0` or `:8946`. Choosing the addresses reports other mistakes.
  private static func isReachable(_ text: String) -> Bool {
    guard let endpoint = try? ListenAddress(parsing: text) else { return true }
    if case .address(let address)? = endpoint.host, address.isUnassignable { return false }
    return endpoint.host != nil && endpoint.port != 0
  }
}
