import Foundation
import JoinTestKit
import Testing

@testable import ProgramTestKit

extension ProgramTests {
  @Suite("A sidecar whose default file is Dkron's", .needsNetworkNamespaces)
  struct SidecarFiles {
    @Test("The agent, a reload and the commands leave Dkron its port and folder, also through a link")
    func linkedFile() async throws {
      let variables = ["DKRON_MEMBERSHIP": "sidecar", "DKRON_SIDECAR_DKRON_CONFIG": "./mount//dkron.yml"]
      try await NetworkNamespaces.with("pod") { network in
        try await Program.with { program in
          try program.write("http-addr: ':8080'\ndata-dir: theirs\n", to: "mount/dkron.yml")
          try FileManager.default.createSymbolicLink(atPath: "\(program.folder)/config", withDestinationPath: "mount")
          try await program.start(["agent"], on: network["pod"], variables: variables) { sidecar in
            #expect(try await sidecar.waitForLine(containing: "HTTP server started").contains(":8947"))
            try program.write("http-addr: ':8081'\ndata-dir: moved\n", to: "mount/dkron.yml")
            sidecar.send(SIGHUP)
            try await sidecar.waitForLine(containing: "reloaded")
            try await eventually("the sidecar is healthy") {
              try await program.run(["health"], on: network["pod"], variables: variables).status == .code(0)
            }
            try await sidecar.stop()
            #expect(!sidecar.errors.contains("restart"))
            #expect(!FileManager.default.fileExists(atPath: "\(program.folder)/theirs"))
          }
        }
      }
    }
  }
}
