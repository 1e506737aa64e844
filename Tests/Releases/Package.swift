// swift-tools-version: 6.2

// Programs that were written against the libraries of each release. They never change.

import PackageDescription

let hummingbird: Target.Dependency = .product(name: "Hummingbird", package: "hummingbird")
let lifecycle: Target.Dependency = .product(name: "ServiceLifecycle", package: "swift-service-lifecycle")
let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")

/// The programs may use deprecated names.
let quiet: [SwiftSetting] = [.unsafeFlags(["-suppress-warnings"])]

/// The name of the target ends with the release, because the programs share their build folder with the examples.
func program(_ name: String, of release: String, _ products: [String], _ others: [Target.Dependency] = []) -> Target {
  .executableTarget(
    name: "\(name)_\(release)",
    dependencies: products.map { .product(name: $0, package: "dkron") } + others + [logging],
    path: "\(release)/programs/\(name)",
    swiftSettings: quiet)
}

/// The code of the articles, which is only compiled.
func guides(of release: String) -> Target {
  .target(
    name: "Guides_\(release)",
    dependencies: ["PeerDiscovery", "PeerGossip"].map { .product(name: $0, package: "dkron") } + [logging],
    path: "\(release)/programs/Guides", swiftSettings: quiet)
}

let package = Package(
  name: "releases",
  dependencies: [
    .package(name: "dkron", path: "../.."),
    .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
    .package(url: "https://github.com/hummingbird-project/hummingbird", from: "2.28.1", traits: []),
    .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
  ],
  targets: [
    program("Aliases", of: "3f4969f", ["JoinDiscovery", "RetryJoin"]),
    program("Lookup", of: "3f4969f", ["JoinDiscovery"]),
    program("OwnContext", of: "3f4969f", ["JoinDiscovery"]),
    program("OwnDriver", of: "3f4969f", ["JoinDiscovery", "RetryJoin"]),
    program("OwnProvider", of: "3f4969f", ["JoinDiscovery"]),
    program("OwnSource", of: "3f4969f", ["JoinDiscovery", "RetryJoin"]),
    program("Templates", of: "3f4969f", ["JoinDiscovery"]),

    program("BesideHummingbird", of: "5d91a85", ["PeerDiscovery"], [hummingbird]),
    program("FindPeers", of: "5d91a85", ["PeerDiscovery"]),
    program("JoinCluster", of: "5d91a85", ["PeerDiscovery", "PeerGossip"], [lifecycle]),
    guides(of: "5d91a85"),

    // The guides of this release are those of the one before.
    program("FindPeers", of: "ee3f8fd", ["PeerDiscovery"]),
    program("JoinCluster", of: "ee3f8fd", ["PeerDiscovery", "PeerGossip"], [lifecycle]),
    program("PeerList", of: "ee3f8fd", ["PeerDiscovery", "PeerGossip"], [hummingbird]),
    program("Sidecar", of: "ee3f8fd", ["PeerDiscovery", "PeerGossip"]),

    // The other examples of this release are those of the one before. Those of ec2792d, af180deb and 3f4e8a8f use
    // the same declarations.
    program("WithoutClouds", of: "bac610e", ["PeerDiscovery", "PeerGossip"], [lifecycle]),
    program("WrappedDriver", of: "bac610e", ["PeerDiscovery", "PeerGossip"], [lifecycle]),
    guides(of: "bac610e"),
  ]
)
