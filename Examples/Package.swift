// swift-tools-version: 6.2

import PackageDescription

let discovery: Target.Dependency = .product(name: "PeerDiscovery", package: "dkron")
let gossip: Target.Dependency = .product(name: "PeerGossip", package: "dkron")
let hummingbird: Target.Dependency = .product(name: "Hummingbird", package: "hummingbird")
let lifecycle: Target.Dependency = .product(name: "ServiceLifecycle", package: "swift-service-lifecycle")
let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")

let strict: [SwiftSetting] =
  Context.environment["WARNINGS_AS_ERRORS"] == "1" ? [.treatAllWarnings(as: .error)] : []

let package = Package(
  name: "examples",
  dependencies: [
    .package(name: "dkron", path: ".."),
    .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
    .package(url: "https://github.com/hummingbird-project/hummingbird", from: "2.28.1", traits: []),
    .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
  ],
  targets: [
    .executableTarget(name: "FindPeers", dependencies: [discovery, logging], swiftSettings: strict),
    .executableTarget(
      name: "JoinCluster", dependencies: [discovery, gossip, lifecycle, logging], swiftSettings: strict),
    .executableTarget(
      name: "PeerList", dependencies: [discovery, gossip, hummingbird, logging], swiftSettings: strict),
    .executableTarget(
      name: "WrappedDriver", dependencies: [discovery, gossip, lifecycle, logging], swiftSettings: strict),
    .target(name: "Guides", dependencies: [discovery, gossip, logging], swiftSettings: strict),
  ]
)
