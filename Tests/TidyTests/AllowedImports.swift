/// The modules that each target may import. docs/architecture.md describes the targets.
enum AllowedImports {
  private static let nio: Set<String> = ["NIOCore", "NIOPosix", "NIOHTTP1", "NIOHTTPCompression", "NIOSSL"]
  private static let core: Set<String> = ["JoinDiscovery", "JoinMembership", "JoinPrimitives"]

  /// The modules that all files may import, except those in `purePaths`.
  static let everywhere: Set<String> = ["FoundationEssentials", "Logging", "Glibc", "Musl", "Synchronization"]

  /// Path prefixes of files whose results must depend only on their arguments, and not on clocks, files or threads.
  static let purePaths = ["Sources/JoinPrimitives/", "Sources/GossipCore/", "Sources/RetryJoin/RetryJoinStateMachine"]

  /// Modules that single files may import in addition.
  static let exceptions: [String: Set<String>] = [
    // The logarithm.
    "Sources/GossipCore/Membership/Suspicion.swift": ["Glibc"],
    "Sources/GossipCore/Node/GossipTiming.swift": ["Glibc"],
    // Converts the address structures of the C library.
    "Sources/JoinPrimitives/IPAddress+Socket.swift": ["Glibc", "Musl"],
    // Threads for blocking calls.
    "Sources/JoinPrimitives/BlockingExecutor.swift": ["Dispatch", "Synchronization"],
    "Sources/JoinPrimitives/DetachedThread.swift": ["Glibc", "Musl"],
    "Sources/JoinDiscovery/Context/DetachedFileSystem.swift": ["Dispatch"],
  ]

  /// The allowed modules by target.
  static let modules: [String: Set<String>] = [
    "COpenSSL": [], "CExpat": [], "CLibYAML": [],
    "JoinPrimitives": [],
    "YAMLTree": ["CLibYAML"],
    "JoinCryptography": ["COpenSSL", "JoinPrimitives"],
    "JoinDiscovery": ["JoinPrimitives"],
    "LocalSystem": ["JoinDiscovery", "JoinPrimitives"],
    "NameResolution": nio.union(["JoinDiscovery", "JoinPrimitives"]),
    "AddressTemplate": ["JoinPrimitives"],
    "CloudSigning": ["JoinCryptography", "JoinPrimitives"],
    "CloudHTTP": nio.union([
      "AsyncHTTPClient", "CExpat", "CloudSigning", "JoinCryptography", "JoinDiscovery", "JoinPrimitives",
    ]),
    "SSHAgent": nio.union(["JoinCryptography"]),
    "JoinProviders": [
      "CloudHTTP", "CloudSigning", "JoinCryptography", "JoinDiscovery", "JoinPrimitives", "SSHAgent", "YAMLTree",
    ],
    "JoinMembership": ["JoinPrimitives"],
    "MessagePack": [],
    "GossipCore": ["HashTreeCollections", "HeapModule", "JoinMembership", "JoinPrimitives", "MessagePack"],
    "SeedDialing": nio.union(["JoinMembership", "JoinPrimitives"]),
    "StubMembership": ["JoinMembership", "JoinPrimitives", "SeedDialing"],
    "SerfMembership": nio.union(["JoinMembership", "JoinPrimitives", "MessagePack", "SeedDialing"]),
    "GossipMembership": nio.union([
      "GossipCore", "JoinCryptography", "JoinMembership", "JoinPrimitives", "SeedDialing",
    ]),
    "RetryJoin": core.union(["JoinCryptography", "ServiceLifecycle"]),
    "PeerDiscovery": core.union([
      "AddressTemplate", "CloudHTTP", "JoinProviders", "LocalSystem", "NameResolution", "RetryJoin", "ServiceLifecycle",
    ]),
    "PeerGossip": core.union([
      "AddressTemplate", "GossipCore", "GossipMembership", "LocalSystem", "NameResolution", "SeedDialing",
    ]),
    "AgentConfiguration": ["JoinDiscovery", "JoinPrimitives", "YAMLTree"],
    "StatusServer": [
      "Hummingbird", "HummingbirdCore", "JoinCryptography", "JoinMembership", "JoinPrimitives", "NIOCore",
      "NIOHTTPTypes", "ServiceLifecycle",
    ],
    "DkronAgent": core.union([
      "AddressTemplate", "AgentConfiguration", "AsyncHTTPClient", "CloudHTTP", "GossipCore", "GossipMembership",
      "JoinCryptography", "JoinProviders", "LocalSystem", "NIOCore", "NIOHTTP1", "NameResolution", "PeerDiscovery",
      "PeerGossip", "RetryJoin", "SeedDialing", "SerfMembership", "ServiceLifecycle", "StatusServer", "StubMembership",
      "UnixSignals",
    ]),
    "dkron": core.union([
      "AddressTemplate", "AgentConfiguration", "ArgumentParser", "CloudHTTP", "DkronAgent", "JoinCryptography",
      "JoinProviders", "PeerDiscovery", "PeerGossip", "StatusServer",
    ]),
    "JoinTestKit": core.union(nio).union([
      "CloudHTTP", "COpenSSL", "GossipCore", "HeapModule", "JoinCryptography", "LocalSystem",
    ]),
  ]
}
