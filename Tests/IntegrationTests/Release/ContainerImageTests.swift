import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

/// Runs the release program in the file system that the Dockerfile creates.
@Suite("The container image", .realTime, .long, .needsReleaseProgram, .needsNetworkNamespaces, .needsDebianContainers)
struct ContainerImageTests {
  @Test(
    "Three containers find each other by name, are healthy, and stop without an error",
    arguments: [
      // The services of a Compose file.
      (domain: "", isOrdered: false),
      // The pods of a StatefulSet. With `OrderedReady`, a pod and its name exist only after the previous one is ready.
      (domain: ".dkron", isOrdered: false),
      (domain: ".dkron", isOrdered: true),
    ])
  func cluster(domain: String, isOrdered: Bool) async throws {
    let image = try Dockerfile()
    try await NetworkNamespaces.with("dkron-0", "dkron-1", "dkron-2", "dns") { network in
      let hosts = network.hosts.prefix(3)
      var variables = image.variables
      variables["DKRON_RETRY_JOIN"] = hosts.map { $0.name + domain }.joined(separator: ",")
      try await withNameServer(on: network["dns"]) { files in
        let options = try [
          "--console=pipe", "--kill-signal=SIGTERM", "--user=\(image.user)",
          "--bind-ro=\(Program.binary()):\(image.programPath)",
          "--resolv-conf=off", "--bind-ro=\(files.folder)/resolv.conf:/etc/resolv.conf",
        ]
        try await DebianContainer.with(.image, on: hosts, options + image.command, environment: variables) {
          try files.write("\($0.host.address) \($0.host.name)\(domain)\n", to: "names/\($0.host.name)")
          if isOrdered { try await $0.waitUntilReady() }
        } _: { containers in
          for container in containers {
            try await container.waitUntilReady()
            try await eventually("three members at '\(container.host.name)'", within: Program.convergence) {
              try await container.run("dkron", "members").components(separatedBy: " alive").count == 4
            }
            try await container.run(image.healthCheck, as: image.user)
          }
          for container in containers {
            container.process.send(SIGTERM)
            try await container.process.expectExit(.code(0))
          }
        }
      }
    }
  }

  @Test("The file system of the image without the program has at most 100 MB")
  func size() async throws {
    let output = try await runTool("du", ["--summarize", "--block-size=1M", DebianContainer.Root.image.path])
    let size = try #require(output.split(separator: "\t").first.flatMap { Int($0) }, "\(output)")
    #expect(size <= 100)
  }

  /// Runs a name server for all hosts. It serves the files in the folder `names` as soon as they are written.
  private func withNameServer(
    on host: NetworkNamespaces.Host, _ body: (Program) async throws -> Void
  ) async throws {
    try await Program.with { files in
      try files.write("nameserver \(host.address)\n", to: "resolv.conf")
      try files.write("", to: "names/none")
      let arguments = [
        "--keep-in-foreground", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--user=root", "--pid-file",
        "--hostsdir=\(files.folder)/names", "--local=/#/", "--listen-address=\(host.address)", "--bind-interfaces",
        "--log-facility=-",
      ]
      try await withProcess("dnsmasq", arguments, on: host) { process in
        try await process.waitForLine(containing: "started")
        try await body(files)
      }
    }
  }
}

/// The settings of the last stage in the Dockerfile.
private struct Dockerfile {
  let user: String
  let variables: [String: String]
  let programPath: String
  let command: [String]
  let healthCheck: [String]

  init() throws {
    let text = try String(contentsOf: BuiltTool.root.appending(path: "Dockerfile"), encoding: .utf8)
    let lines = text.components(separatedBy: "\nFROM ").last?.split(separator: "\n") ?? []

    func value(of instruction: String) throws -> Substring {
      guard let line = lines.first(where: { $0.hasPrefix("\(instruction) ") }) else {
        throw SetupError("the last stage of the Dockerfile has no \(instruction)")
      }
      return line.dropFirst(instruction.count + 1)
    }
    func words(of instruction: String) throws -> [String] {
      try JSONDecoder().decode([String].self, from: Data(value(of: instruction).drop { $0 != "[" }.utf8))
    }

    user = String(try value(of: "USER"))
    let variable = try value(of: "ENV").split(separator: "=", maxSplits: 1).map(String.init)
    variables = [variable[0]: variable[1]]
    programPath = try value(of: "COPY").split(separator: " ").last.map(String.init) ?? ""
    command = try words(of: "ENTRYPOINT") + words(of: "CMD")
    healthCheck = try words(of: "HEALTHCHECK")
  }
}

extension DebianContainer {
  /// Waits until the agent answers that it has joined, or that no other member exists.
  fileprivate func waitUntilReady() async throws {
    try await eventually("'\(host.name)' is ready", within: Program.convergence, seen: { process.errors }) {
      (try? await host.run("curl", "-fsS", "http://\(host.address):8080/ready")) != nil
    }
  }
}
