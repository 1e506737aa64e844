import Foundation
import Glibc
import JoinTestKit
import Testing

@testable import DkronAgent

@Suite("Requests to the agent on this machine", .realTime)
struct LocalAgentTests {
  /// Creates a socket that never accepts a connection, like that of a stopped process.
  private func listen(at path: String) throws -> Int32 {
    let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0)
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path.utf8) }
    let size = socklen_t(MemoryLayout<sockaddr_un>.size)
    let bound = withUnsafePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { bind(descriptor, $0, size) }
    }
    try #require(bound == 0 && Glibc.listen(descriptor, 4) == 0)
    return descriptor
  }

  @Test("The error says whether the agent does not run or does not answer, also if its old socket still exists")
  func noAnswer() async throws {
    try await withTemporaryFolder { folder in
      let agent = LocalAgent(dataDirectory: folder, timeout: .milliseconds(300))
      func errorMessage() async -> String? {
        await #expect(throws: CommandFailure.self) { try await agent.get("/health") }?.message
      }
      #expect(await errorMessage()?.hasPrefix("no agent answers at \(folder)/dkron.sock; start one") == true)
      let listener = try listen(at: "\(folder)/dkron.sock")
      #expect(await errorMessage()?.contains("did not answer within 300ms; see its log, and restart it") == true)
      close(listener)
      #expect(await errorMessage()?.hasPrefix("no agent answers at \(folder)/dkron.sock; start one") == true)
    }
  }
}
