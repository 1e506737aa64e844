// swift-tools-version: 6.2

import PackageDescription

/// The value `benchmarks` adds the programs in Benchmarks and Fuzz. `fuzz` also instruments all targets for libFuzzer.
let tools: String? = Context.environment["DKRON_TOOLS"]

/// The names of the test targets to keep, separated by spaces; nil for all. SwiftPM compiles all tests of a package to
/// run any of them. An empty value also removes their helpers, so that the package builds without the folder Tests.
let selectedTests: [Substring]? = Context.environment["DKRON_TEST_TARGETS"]?.split(separator: " ")

/// The commit that `dkron version` shows. `scripts/release` sets the variable.
let commit: String = Context.environment["SOURCE_COMMIT"] ?? ""

/// Only tests and CI set this variable, so that a new warning of a compiler or a dependency stops no user's build.
/// Neither name begins with `DKRON_`, because an agent would warn about an unknown setting.
let warnings: [SwiftSetting] =
  Context.environment["WARNINGS_AS_ERRORS"] == "1" ? [.treatAllWarnings(as: .error)] : []

let strict: [SwiftSetting] =
  warnings + [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
  ] + (tools == "fuzz" ? [.unsafeFlags(["-sanitize=fuzzer", "-enable-testing"])] : [])

/// The condition for what only the clouds and the program need. Without the trait, such packages are not downloaded.
let clouds: TargetDependencyCondition? = .when(traits: ["Clouds"])

let nioCore: Target.Dependency = .product(name: "NIOCore", package: "swift-nio")
let nioPosix: Target.Dependency = .product(name: "NIOPosix", package: "swift-nio")
let nioEmbedded: Target.Dependency = .product(name: "NIOEmbedded", package: "swift-nio")
let nioHTTP1: Target.Dependency = .product(name: "NIOHTTP1", package: "swift-nio")
let nioHTTP2: Target.Dependency = .product(name: "NIOHTTP2", package: "swift-nio-http2", condition: clouds)
let nioHTTPTypes: Target.Dependency = .product(name: "NIOHTTPTypes", package: "swift-nio-extras", condition: clouds)
let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")
let lifecycle: Target.Dependency = .product(name: "ServiceLifecycle", package: "swift-service-lifecycle")
let unixSignals: Target.Dependency = .product(name: "UnixSignals", package: "swift-service-lifecycle")
let hummingbird: Target.Dependency = .product(name: "Hummingbird", package: "hummingbird", condition: clouds)
let hummingbirdCore: Target.Dependency = .product(name: "HummingbirdCore", package: "hummingbird", condition: clouds)
let argumentParser: Target.Dependency = .product(
  name: "ArgumentParser", package: "swift-argument-parser", condition: clouds)
let subprocess: Target.Dependency = .product(name: "Subprocess", package: "swift-subprocess")
let system: Target.Dependency = .product(name: "SystemPackage", package: "swift-system")
let deque: Target.Dependency = .product(name: "DequeModule", package: "swift-collections")
let heap: Target.Dependency = .product(name: "HeapModule", package: "swift-collections")
let hashTree: Target.Dependency = .product(name: "HashTreeCollections", package: "swift-collections")
let expat: Target.Dependency = .target(name: "CExpat", condition: clouds)
let libcurl: Target.Dependency = .target(name: "CCurl", condition: clouds)
let libYAML: Target.Dependency = .target(name: "CLibYAML", condition: clouds)

/// The places of the targets. docs/internals/architecture.md describes them.
enum Folder: String {
  case agent = "Sources/Agent"
  case join = "Sources/Join"
  case discovery = "Sources/Discovery"
  case gossip = "Sources/Gossip"
  case host = "Sources/Host"
  case support = "Sources/Support"
  case testSupport = "Tests/Support"

  func library(_ name: String, _ dependencies: [Target.Dependency] = [], resources: [Resource] = []) -> Target {
    .target(
      name: name, dependencies: dependencies, path: "\(rawValue)/\(name)", resources: resources, swiftSettings: strict)
  }

  func systemLibrary(_ name: String, pkgConfig: String, apt: String) -> Target {
    .systemLibrary(name: name, path: "\(rawValue)/\(name)", pkgConfig: pkgConfig, providers: [.apt([apt])])
  }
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
  // SwiftPM makes a product of the program anyway. If it were listed, library users would download its packages.
  products: [
    .library(name: "PeerDiscovery", targets: ["PeerDiscovery"]),
    .library(name: "PeerGossip", targets: ["PeerGossip"]),
  ],
  traits: [
    .trait(
      name: "Clouds",
      description: "All providers except dns, mdns and srv, and the HTTP client. Needs libcurl, Expat and LibYAML."),
    .default(enabledTraits: ["Clouds"]),
  ],
  dependencies: [
    .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
    .package(url: "https://github.com/apple/swift-collections", from: "1.6.0"),
    .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
    .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
    .package(url: "https://github.com/apple/swift-nio-extras", from: "1.26.0"),
    .package(url: "https://github.com/apple/swift-nio-http2", from: "1.36.0"),
    .package(url: "https://github.com/apple/swift-system", from: "1.8.1"),
    .package(url: "https://github.com/hummingbird-project/hummingbird", from: "2.28.1", traits: []),
    .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
    .package(url: "https://github.com/swiftlang/swift-subprocess", from: "1.0.2", traits: []),
  ],
  targets: [
    .executableTarget(
      name: "dkron",
      dependencies: [
        "AgentConfiguration", "CBuildInfo", "CGlibc", "DkronAgent", "JoinCryptography", "JoinDiscovery", "JoinDrivers",
        "JoinMembership", "JoinPrimitives", "JoinProviders", "LocalSystem", "PeerDiscovery", "PeerGossip", "RetryJoin",
        argumentParser, logging, nioCore, nioPosix,
      ],
      path: "\(Folder.agent.rawValue)/dkron",
      swiftSettings: strict
    ),
    .target(
      name: "CBuildInfo", path: "\(Folder.agent.rawValue)/CBuildInfo",
      cSettings: [.define("COMMIT", to: "\"\(commit)\"")]),
    Folder.agent.library(
      "DkronAgent",
      [
        "AgentConfiguration", "CGlibc", "CloudHTTP", "GossipCore", "JoinCryptography", "JoinDiscovery", "JoinDrivers",
        "JoinMembership", "JoinPrimitives", "JoinProviders", "LocalSystem", "PeerDiscovery", "PeerGossip", "RetryJoin",
        hummingbird, hummingbirdCore, lifecycle, logging, nioCore, nioHTTP1, nioHTTP2, nioHTTPTypes, nioPosix,
        unixSignals,
      ],
      resources: [.embedInCode("StatusServer/Page/index.html")]),
    Folder.agent.library(
      "AgentConfiguration",
      ["JoinCryptography", "JoinDiscovery", "JoinPrimitives", "LocalSystem", "YAMLTree"]),

    Folder.join.library(
      "PeerDiscovery",
      [
        "JoinDiscovery", "JoinMembership", "JoinPrimitives", "LocalSystem", "RetryJoin", lifecycle, logging,
        .target(name: "CloudHTTP", condition: clouds), .target(name: "JoinProviders", condition: clouds),
      ]),
    Folder.join.library(
      "RetryJoin",
      [
        "JoinCryptography", "JoinDiscovery", "JoinMembership", "JoinPrimitives", "LocalSystem", hashTree, heap,
        lifecycle, logging,
      ]),
    Folder.join.library("JoinMembership", ["JoinPrimitives", hashTree]),
    Folder.join.library(
      "JoinDrivers", ["JoinMembership", "JoinPrimitives", "LocalSystem", logging, nioCore, nioPosix]),

    Folder.discovery.library("JoinDiscovery", ["JoinPrimitives", "LocalSystem", logging]),
    Folder.discovery.library(
      "JoinProviders",
      ["CloudHTTP", "JoinCryptography", "JoinDiscovery", "JoinPrimitives", "LocalSystem", "YAMLTree", logging]),
    Folder.discovery.library(
      "CloudHTTP",
      [
        "JoinCryptography", "JoinDiscovery", "JoinPrimitives", "LocalSystem", expat, libcurl, logging, nioCore,
        nioPosix,
      ]),

    Folder.gossip.library(
      "PeerGossip",
      [
        "GossipCore", "JoinCryptography", "JoinDrivers", "JoinMembership", "JoinPrimitives", "LocalSystem", hashTree,
        logging, nioCore, nioPosix,
      ]),
    Folder.gossip.library("GossipCore", ["JoinMembership", "JoinPrimitives", hashTree, heap]),

    Folder.host.library("LocalSystem", ["CGlibc", "JoinPrimitives", deque, logging, nioCore, nioPosix, system]),

    Folder.support.library("JoinPrimitives"),
    Folder.support.library("JoinCryptography", ["COpenSSL", "JoinPrimitives"]),
    Folder.support.library("YAMLTree", ["JoinPrimitives", libYAML]),
    .systemLibrary(name: "CGlibc", path: "\(Folder.support.rawValue)/CGlibc"),
    Folder.support.systemLibrary("COpenSSL", pkgConfig: "libcrypto", apt: "libssl-dev"),
    Folder.support.systemLibrary("CCurl", pkgConfig: "libcurl", apt: "libcurl4-openssl-dev"),
    Folder.support.systemLibrary("CExpat", pkgConfig: "expat", apt: "libexpat1-dev"),
    Folder.support.systemLibrary("CLibYAML", pkgConfig: "yaml-0.1", apt: "libyaml-dev"),

    Folder.testSupport.library(
      "JoinSimulation",
      [
        "GossipCore", "JoinDiscovery", "JoinDrivers", "JoinMembership", "JoinPrimitives", "PeerGossip", "RetryJoin",
        "SimulationKit", hashTree,
      ]),
    Folder.testSupport.library("SimulationKit", ["GossipCore", "JoinMembership", "JoinPrimitives", heap]),
    Folder.testSupport.library(
      "JoinTestKit",
      [
        "COpenSSL", "CloudHTTP", "GossipCore", "JoinCryptography", "JoinDiscovery", "JoinDrivers", "JoinMembership",
        "JoinPrimitives", "LocalSystem", logging, nioCore, nioHTTP1, nioHTTP2, nioPosix, subprocess, system,
      ]),
    Folder.testSupport.library(
      "ProgramTestKit",
      [
        "CloudHTTP", "JoinDiscovery", "JoinMembership", "JoinPrimitives", "JoinProviders", "JoinTestKit", "LocalSystem",
      ]),

    tests(
      "Dkron",
      [
        "AgentConfiguration", "DkronAgent", "JoinDiscovery", "JoinMembership", "JoinPrimitives", "JoinProviders",
        "JoinTestKit", "LocalSystem", "PeerGossip", "RetryJoin", "dkron", argumentParser,
      ]),
    tests(
      "DkronAgent",
      [
        "AgentConfiguration", "DkronAgent", "GossipCore", "JoinDiscovery", "JoinMembership", "JoinPrimitives",
        "JoinProviders", "JoinTestKit", "LocalSystem", "PeerDiscovery", "PeerGossip", "RetryJoin", lifecycle, logging,
        nioCore, nioEmbedded,
      ],
      fixtures: true),
    tests(
      "AgentConfiguration",
      ["AgentConfiguration", "JoinDiscovery", "JoinPrimitives", "JoinTestKit", "LocalSystem", "YAMLTree"],
      fixtures: true),
    tests("PeerDiscovery", ["JoinTestKit", "LocalSystem", "PeerDiscovery", lifecycle, logging]),
    tests(
      "RetryJoin",
      [
        "JoinDiscovery", "JoinMembership", "JoinPrimitives", "JoinTestKit", "LocalSystem", "RetryJoin", "SimulationKit",
        hashTree, lifecycle, logging,
      ]),
    tests("JoinMembership", ["JoinMembership", "JoinPrimitives"]),
    tests(
      "JoinDrivers",
      ["JoinDrivers", "JoinMembership", "JoinPrimitives", "JoinTestKit", "LocalSystem", logging, nioCore, nioPosix]),
    tests("JoinDiscovery", ["JoinDiscovery", "JoinPrimitives", "JoinTestKit", "LocalSystem"]),
    tests(
      "JoinProviders",
      [
        "CloudHTTP", "JoinCryptography", "JoinDiscovery", "JoinPrimitives", "JoinProviders", "JoinTestKit",
        "LocalSystem", "PeerDiscovery",
      ],
      fixtures: true),
    tests(
      "CloudHTTP",
      [
        "CloudHTTP", "JoinCryptography", "JoinDiscovery", "JoinPrimitives", "JoinTestKit", "LocalSystem", libcurl,
        logging, nioCore, nioPosix,
      ],
      fixtures: true),
    tests(
      "PeerGossip",
      [
        "GossipCore", "JoinCryptography", "JoinDrivers", "JoinMembership", "JoinPrimitives", "JoinTestKit",
        "LocalSystem", "PeerDiscovery", "PeerGossip", hashTree, logging, nioCore, nioPosix,
      ]),
    tests("GossipCore", ["GossipCore", "JoinMembership", "JoinPrimitives", "JoinTestKit", "SimulationKit", hashTree]),
    tests(
      "LocalSystem",
      ["JoinDiscovery", "JoinPrimitives", "JoinTestKit", "LocalSystem", "PeerDiscovery", nioCore, nioPosix]),
    tests("JoinPrimitives", ["JoinPrimitives", "JoinTestKit"]),
    tests("JoinCryptography", ["JoinCryptography", "JoinPrimitives", "JoinTestKit"], fixtures: true),
    tests("YAMLTree", ["YAMLTree"]),
    tests("JoinSimulation", ["JoinSimulation", "JoinTestKit"]),
    tests("JoinTestKit", ["JoinTestKit", "LocalSystem", nioCore, nioPosix]),
    tests(
      "EndToEnd",
      [
        "CloudHTTP", "DkronAgent", "GossipCore", "JoinCryptography", "JoinDiscovery", "JoinDrivers", "JoinMembership",
        "JoinPrimitives", "JoinProviders", "JoinTestKit", "LocalSystem", "PeerGossip", "ProgramTestKit", "dkron",
        logging,
      ]),
    tests(
      "Integration",
      [
        "CloudHTTP", "JoinDiscovery", "JoinMembership", "JoinPrimitives", "JoinProviders", "JoinTestKit", "LocalSystem",
        "PeerGossip",
        "ProgramTestKit", "dkron",
      ]),
    tests("Tidy", []),
  ]
)

if let selectedTests {
  package.targets.removeAll { target in
    let isHelper = target.path?.hasPrefix(Folder.testSupport.rawValue) == true
    return target.isTest ? !selectedTests.contains(target.name[...]) : isHelper && selectedTests.isEmpty
  }
}

// These programs use declarations that only this package sees. Users of the package do not need to build them.
if tools != nil {
  package.targets += [
    .executableTarget(
      name: "simulate", dependencies: ["GossipCore", "JoinPrimitives", "JoinSimulation", "SimulationKit"],
      path: "Benchmarks/Simulate", swiftSettings: strict),
    .target(name: "CFuzzer", path: "Fuzz/CFuzzer"),
    .executableTarget(
      name: "fuzz",
      dependencies: [
        "AgentConfiguration", "CFuzzer", "CloudHTTP", "GossipCore", "JoinCryptography", "JoinDiscovery",
        "JoinMembership", "JoinPrimitives", "JoinProviders", "JoinTestKit", "LocalSystem", "PeerGossip", "YAMLTree",
      ],
      path: "Fuzz/Targets", swiftSettings: strict),
  ]
}
