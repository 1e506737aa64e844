import Foundation
import JoinTestKit
import Testing

@testable import DkronAgent

@Suite("The folder for the agent's socket")
struct AgentSocketTests {
  @Test("The folder is created with its parent folders, and only its owner has access")
  func creation() async throws {
    try await withTemporaryFolder { folder in
      let socket = try AgentSocket(folder: "\(folder)/a/b")
      #expect(socket.path == "\(folder)/a/b/dkron.sock")
      let mode = try FileManager.default.attributesOfItem(atPath: "\(folder)/a/b")[.posixPermissions] as? Int
      #expect(mode == 0o700)
    }
  }

  @Test("If a part of the path is a file, the error names it", arguments: ["", "/a", "/a/b"])
  func file(_ rest: String) async throws {
    try await withTemporaryFolder { folder in
      let file = "\(folder)/file"
      try Data().write(to: URL(filePath: file))
      let error = #expect(throws: AgentSocketError.self) { try AgentSocket(folder: file + rest) }
      #expect(error == .notAFolder(file))
      #expect(error?.description == "'\(file)' is not a folder; use another path")
    }
  }

  @Test("The error for a path that is too long for a socket contains the limit")
  func longPath() {
    let error = #expect(throws: AgentSocketError.self) {
      try AgentSocket(folder: "/" + String(repeating: "x", count: 120))
    }
    #expect(error == .tooLong(bytes: 132))
    #expect(error?.description.contains("the limit is 107") == true)
  }

  @Test("The error for a folder that cannot be created names the part of the path that is the cause")
  func invalidFolder() {
    let error = #expect(throws: AgentSocketError.self) { try AgentSocket(folder: "/proc/dkron/data") }
    // The permissions of /proc do not apply to root.
    #expect(error == .notCreated("/proc/dkron", code: ENOENT) || error == .permissionDenied("/proc"))
  }
}
