// swift-tools-version: 6.2

// Fuzz tests for all decoders and parsers. Their libraries are links to the sources of the main package, built with the
// instrumentation of libFuzzer. `scripts/fuzz` runs them.

import PackageDescription

let instrumented: [SwiftSetting] = [
  .swiftLanguageMode(.v6),
  .enableUpcomingFeature("ExistentialAny"),
  .enableUpcomingFeature("InternalImportsByDefault"),
  .enableUpcomingFeature("MemberImportVisibility"),
  .unsafeFlags(["-sanitize=fuzzer", "-enable-testing"]),
]

func library(_ name: String, _ dependencies: [Target.Dependency] = []) -> Target {
  .target(name: name, dependencies: dependencies, swiftSettings: instrumented)
}

let package = Package(
  name: "fuzz",
  dependencies: [
    .package(url: "https://github.com/apple/swift-collections", from: "1.6.0"),
    .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
  ],
  targets: [
    .systemLibrary(name: "COpenSSL", pkgConfig: "libcrypto", providers: [.apt(["libssl-dev"])]),
    .systemLibrary(name: "CExpat", pkgConfig: "expat", providers: [.apt(["libexpat1-dev"])]),
    .systemLibrary(name: "CLibYAML", pkgConfig: "yaml-0.1", providers: [.apt(["libyaml-dev"])]),
    .target(name: "CFuzzer"),

    library("JoinPrimitives"),
    library("MessagePack"),
    library("JoinMembership", ["JoinPrimitives"]),
    library(
      "GossipCore",
      [
        "JoinMembership", "JoinPrimitives", "MessagePack",
        .product(name: "HashTreeCollections", package: "swift-collections"),
        .product(name: "HeapModule", package: "swift-collections"),
      ]),
    library("JoinCryptography", ["COpenSSL", "JoinPrimitives"]),
    // Only labels and encryption, without the rest of GossipMembership.
    library("GossipEnvelope", ["GossipCore", "JoinCryptography", "JoinPrimitives"]),
    library("YAMLTree", ["CLibYAML"]),
    library("LocalSystem", ["JoinPrimitives"]),
    library("JoinDiscovery", ["JoinPrimitives", "LocalSystem", .product(name: "Logging", package: "swift-log")]),
    library("AddressTemplate", ["JoinPrimitives"]),
    // Only the XML parser, without the rest of CloudHTTP.
    library("CloudHTTP", ["CExpat"]),
    library("EC2Response", ["CloudHTTP", "JoinDiscovery", "JoinPrimitives"]),
    // Only the function `hex`, without the rest of JoinTestKit.
    library("JoinTestKit"),
    .executableTarget(
      name: "fuzz",
      dependencies: [
        "AddressTemplate", "CFuzzer", "CloudHTTP", "EC2Response", "GossipCore", "GossipEnvelope", "JoinDiscovery",
        "JoinMembership", "JoinPrimitives", "JoinTestKit", "MessagePack", "YAMLTree",
      ],
      path: "Sources/Fuzz",
      swiftSettings: instrumented,
      // scripts/fuzz finds this library in the toolchain: libFuzzer without its main function.
      linkerSettings: [
        .unsafeFlags(["-use-ld=lld"] + (Context.environment["FUZZER_RUNTIME"].map { ["-Xlinker", $0] } ?? [])),
        .linkedLibrary("stdc++"),
      ]),
  ]
)
