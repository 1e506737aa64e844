// swift-tools-version: 6.2

import PackageDescription

let strict: [SwiftSetting] =
  Context.environment["WARNINGS_AS_ERRORS"] == "1" ? [.treatAllWarnings(as: .error)] : []

let package = Package(
  name: "without-clouds",
  dependencies: [
    .package(name: "dkron", path: "../..", traits: []),
    .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
    .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
  ],
  targets: [
    .executableTarget(
      name: "WithoutClouds",
      dependencies: [
        .product(name: "PeerDiscovery", package: "dkron"),
        .product(name: "PeerGossip", package: "dkron"),
        .product(name: "Logging", package: "swift-log"),
        .product(name: "ServiceLifecycle", package: "swift-service-lifecycle"),
      ],
      swiftSettings: strict)
  ]
)
