// swift-tools-version: 6.2

import PackageDescription

let strict: [SwiftSetting] = [
  .swiftLanguageMode(.v6),
  .treatAllWarnings(as: .error),
  .enableUpcomingFeature("ExistentialAny"),
  .enableUpcomingFeature("InternalImportsByDefault"),
  .enableUpcomingFeature("MemberImportVisibility"),
]

let nioCore: Target.Dependency = .product(name: "NIOCore", package: "swift-nio")
let nioPosix: Target.Dependency = .product(name: "NIOPosix", package: "swift-nio")
let nioHTTP1: Target.Dependency = .product(name: "NIOHTTP1", package: "swift-nio")
let nioSSL: Target.Dependency = .product(name: "NIOSSL", package: "swift-nio-ssl")
let nioHTTPTypes: Target.Dependency = .product(name: "NIOHTTPTypes", package: "swift-nio-extras")
let nioHTTPCompression: Target.Dependency = .product(name: "NIOHTTPCompression", package: "swift-nio-extras")
let asyncHTTPClient: Target.Dependency = .product(name: "AsyncHTTPClient", package: "async-http-client")
let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")
let lifecycle: Target.Dependency = .product(name: "ServiceLifecycle", package: "swift-service-lifecycle")
let unixSignals: Target.Dependency = .product(name: "UnixSignals", package: "swift-service-lifecycle")
let hummingbird: Target.Dependency = .product(name: "Hummingbird", package: "hummingbird")
let hummingbirdCore: Target.Dependency = .product(name: "HummingbirdCore", package: "hummingbird")
let argumentParser: Target.Dependency = .product(name: "ArgumentParser", package: "swift-argument-parser")
let heap: Target.Dependency = .product(name: "HeapModule", package: "swift-collections")
let hashTree: Target.Dependency = .product(name: "HashTreeCollections", package: "swift-collections")

func library(_ name: String, _ dependencies: [Target.Dependency] = [], resources: [Resource] = []) -> Target {
  .target(name: name, dependencies: dependencies, resources: resources, swiftSettings: strict)
}

func tests(_ name: String, _ dependencies: [Target.Dependency], fixtures: Bool = false) -> Target {
  .testTarget(
    name: "\(name)Tests",
    dependencies: dependencies,
    resources: fixtures ? [.copy("Fixtures")] : [],
    swiftSettings: strict
  )
}

let package = Package(
  name: "dkron",
  products: [
    .executable(name: "dkron", targets: ["dkron"]),
    .library(name: "PeerDiscovery", targets: ["PeerDiscovery"]),
    .library(name: "PeerGossip", targets: ["PeerGossip"]),
    // The products of the first release. New programs use PeerDiscovery.
    .library(
      name: "JoinDiscovery",
      targets: ["AddressTemplate", "CloudHTTP", "JoinDiscovery", "JoinPrimitives", "JoinProviders", "NameResolution"]),
    .library(name: "RetryJoin", targets: ["RetryJoin", "JoinMembership"]),
  ],
  dependencies: [
    .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
    .package(url: "https://github.com/apple/swift-collections", from: "1.6.0"),
    .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
    .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
    .package(url: "https://github.com/apple/swift-nio-extras", from: "1.26.0"),
    .package(url: "https://github.com/apple/swift-nio-ssl", from: "2.37.6"),
    .package(url: "https://github.com/hummingbird-project/hummingbird", from: "2.28.1", traits: []),
    .package(url: "https://github.com/swift-server/async-http-client", from: "1.37.0"),
    .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
  ],
  targets: [
    .systemLibrary(name: "COpenSSL", pkgConfig: "libcrypto", providers: [.apt(["libssl-dev"])]),
    .systemLibrary(name: "CExpat", pkgConfig: "expat", providers: [.apt(["libexpat1-dev"])]),
    .systemLibrary(name: "CLibYAML", pkgConfig: "yaml-0.1", providers: [.apt(["libyaml-dev"])]),

    library("JoinPrimitives"),
    library("YAMLTree", ["CLibYAML"]),
    library("JoinCryptography", ["COpenSSL", "JoinPrimitives"]),
    library("LocalSystem", ["JoinPrimitives"]),
    library("JoinDiscovery", ["JoinPrimitives", "LocalSystem", logging]),
    library("NameResolution", ["JoinDiscovery", "JoinPrimitives", nioCore, nioPosix]),
    library("AddressTemplate", ["JoinPrimitives"]),
    library("CloudSigning", ["JoinCryptography", "JoinPrimitives"]),
    library(
      "CloudHTTP",
      [
        "CExpat", "CloudSigning", "JoinCryptography", "JoinDiscovery", "JoinPrimitives",
        asyncHTTPClient, logging, nioCore, nioHTTP1, nioHTTPCompression, nioPosix, nioSSL,
      ]
    ),
    library("SSHAgent", ["JoinCryptography", nioCore, nioPosix]),
    library(
      "JoinProviders",
      [
        "CloudHTTP", "CloudSigning", "JoinCryptography", "JoinDiscovery", "JoinPrimitives", "SSHAgent", "YAMLTree",
        logging,
      ]
    ),
    library("JoinMembership", ["JoinPrimitives"]),
    library("MessagePack"),
    library("GossipCore", ["JoinMembership", "JoinPrimitives", "MessagePack", hashTree, heap]),
    library("SeedDialing", ["JoinMembership", "JoinPrimitives", nioCore, nioPosix]),
    library("StubMembership", ["JoinMembership", "JoinPrimitives", "SeedDialing", logging]),
    library(
      "SerfMembership",
      ["JoinMembership", "JoinPrimitives", "MessagePack", "SeedDialing", logging, nioCore, nioPosix]
    ),
    library(
      "GossipMembership",
      [
        "GossipCore", "JoinCryptography", "JoinMembership", "JoinPrimitives", "SeedDialing", logging, nioCore, nioPosix,
      ]
    ),
    library(
      "RetryJoin", ["JoinCryptography", "JoinDiscovery", "JoinMembership", "JoinPrimitives", logging, lifecycle]),
    library(
      "PeerDiscovery",
      [
        "AddressTemplate", "CloudHTTP", "JoinDiscovery", "JoinMembership", "JoinPrimitives", "JoinProviders",
        "LocalSystem", "NameResolution", "RetryJoin", lifecycle, logging,
      ]
    ),
    library(
      "PeerGossip",
      [
        "AddressTemplate", "GossipCore", "GossipMembership", "JoinDiscovery", "JoinMembership", "JoinPrimitives",
        "LocalSystem", "NameResolution", "SeedDialing", logging,
      ]
    ),
    library("AgentConfiguration", ["JoinDiscovery", "JoinPrimitives", "YAMLTree"]),
    library(
      "StatusServer",
      [
        "JoinCryptography", "JoinMembership", "JoinPrimitives", hummingbird, hummingbirdCore, lifecycle, logging,
        nioCore, nioHTTPTypes,
      ],
      resources: [.embedInCode("Page/index.html")]),
    library(
      "DkronAgent",
      [
        "AddressTemplate", "AgentConfiguration", "CloudHTTP", "GossipCore", "GossipMembership", "JoinCryptography",
        "JoinDiscovery", "JoinMembership", "JoinPrimitives", "JoinProviders", "LocalSystem", "NameResolution",
        "PeerDiscovery", "PeerGossip", "RetryJoin", "SeedDialing", "SerfMembership", "StatusServer", "StubMembership",
        asyncHTTPClient, logging, lifecycle, nioCore, nioHTTP1, unixSignals,
      ]
    ),
    .executableTarget(
      name: "dkron",
      dependencies: [
        "AddressTemplate", "AgentConfiguration", "CloudHTTP", "DkronAgent", "JoinCryptography", "JoinDiscovery",
        "JoinMembership", "JoinPrimitives", "JoinProviders", "PeerDiscovery", "PeerGossip", "StatusServer",
        argumentParser, logging,
      ],
      swiftSettings: strict,
      // As a shared library, Dispatch finds the function in OpenWithoutProc.swift only if the program exports it.
      linkerSettings: [.unsafeFlags(["-Xlinker", "--export-dynamic-symbol=open"])]
    ),

    library(
      "JoinTestKit",
      [
        "CloudHTTP", "COpenSSL", "GossipCore", "JoinCryptography", "JoinDiscovery", "JoinMembership", "JoinPrimitives",
        "LocalSystem", heap, logging, nioCore, nioPosix, nioHTTP1,
      ]
    ),
    tests(
      "JoinTestKit",
      ["JoinDiscovery", "JoinMembership", "JoinPrimitives", "JoinTestKit", "LocalSystem", logging, nioCore, nioPosix]),
    tests("JoinPrimitives", ["JoinPrimitives"]),
    tests("YAMLTree", ["YAMLTree"]),
    tests("JoinCryptography", ["JoinCryptography", "JoinPrimitives", "JoinTestKit"], fixtures: true),
    tests("JoinDiscovery", ["JoinDiscovery", "JoinPrimitives", "JoinTestKit"]),
    tests("LocalSystem", ["JoinDiscovery", "JoinPrimitives", "JoinTestKit", "LocalSystem"]),
    tests(
      "NameResolution", ["JoinDiscovery", "JoinPrimitives", "JoinTestKit", "NameResolution", nioCore, nioPosix]),
    tests("AddressTemplate", ["AddressTemplate", "JoinPrimitives"]),
    tests("CloudSigning", ["CloudSigning", "JoinCryptography", "JoinPrimitives", "JoinTestKit"], fixtures: true),
    tests(
      "CloudHTTP", ["CloudHTTP", "JoinDiscovery", "JoinPrimitives", "JoinTestKit", "LocalSystem", asyncHTTPClient]),
    tests("SSHAgent", ["JoinCryptography", "JoinTestKit", "SSHAgent", nioCore, nioPosix]),
    tests(
      "JoinProviders",
      [
        "CloudHTTP", "CloudSigning", "JoinCryptography", "JoinDiscovery", "JoinPrimitives", "JoinProviders",
        "JoinTestKit", "PeerDiscovery", "SSHAgent",
      ],
      fixtures: true
    ),
    tests("SeedDialing", ["JoinMembership", "JoinPrimitives", "JoinTestKit", "SeedDialing", nioCore, nioPosix]),
    tests("StubMembership", ["JoinMembership", "JoinPrimitives", "JoinTestKit", "SeedDialing", "StubMembership"]),
    tests("MessagePack", ["JoinTestKit", "MessagePack"]),
    tests("GossipCore", ["GossipCore", "JoinMembership", "JoinPrimitives", "JoinTestKit", "MessagePack", hashTree]),
    tests(
      "SerfMembership",
      [
        "JoinMembership", "JoinPrimitives", "JoinTestKit", "MessagePack", "SeedDialing", "SerfMembership", nioCore,
        nioPosix,
      ]
    ),
    tests(
      "GossipMembership",
      [
        "GossipCore", "GossipMembership", "JoinCryptography", "JoinMembership", "JoinPrimitives", "JoinTestKit",
        "SeedDialing", logging, nioCore, nioPosix,
      ]
    ),
    tests(
      "RetryJoin",
      [
        "JoinDiscovery", "JoinMembership", "JoinPrimitives", "JoinTestKit", "LocalSystem", "NameResolution",
        "RetryJoin", logging, lifecycle,
      ]
    ),
    tests("PeerDiscovery", ["JoinTestKit", "PeerDiscovery", lifecycle, logging]),
    tests(
      "PeerGossip",
      ["AddressTemplate", "JoinDiscovery", "JoinPrimitives", "JoinTestKit", "PeerDiscovery", "PeerGossip", logging]),
    tests(
      "AgentConfiguration", ["AgentConfiguration", "JoinDiscovery", "JoinPrimitives", "JoinTestKit", "YAMLTree"],
      fixtures: true),
    tests(
      "Dkron", ["AgentConfiguration", "JoinDiscovery", "JoinProviders", "JoinTestKit", "dkron", argumentParser]),
    tests("StatusServer", ["JoinMembership", "JoinPrimitives", "JoinTestKit", "StatusServer"]),
    tests(
      "DkronAgent",
      [
        "AddressTemplate", "AgentConfiguration", "DkronAgent", "GossipCore", "GossipMembership", "JoinDiscovery",
        "JoinMembership", "JoinPrimitives", "JoinProviders", "JoinTestKit", "LocalSystem", "PeerGossip", "RetryJoin",
        logging,
      ]),
    tests(
      "EndToEnd",
      [
        "AddressTemplate", "CloudHTTP", "GossipCore", "GossipMembership", "JoinCryptography", "JoinDiscovery",
        "JoinMembership", "JoinPrimitives", "JoinProviders", "JoinTestKit", "LocalSystem", "MessagePack",
        "SerfMembership", "StatusServer", "dkron", logging,
      ]
    ),
    tests("Tidy", []),
  ]
)
