import Glibc
import JoinDrivers
import JoinTestKit
import Testing

@testable import DkronAgent

@Suite("Errors if the status server cannot listen", .realTime)
struct ListenErrorTests {
  private func failure(_ address: StatusServer.Address) async -> SocketFailure? {
    await #expect(throws: SocketFailure.self) {
      try await StatusServer(address: address, source: FakeStatusSource()).run()
    }
  }

  @Test("The error for a port that is in use says to use another port")
  func portInUse() async throws {
    let listener = try LoopbackListener()
    let failure = await failure(.tcp(host: "127.0.0.1", port: Int(listener.port)))
    #expect(failure?.isAddressInUse == true)
    #expect(failure?.bindRemedy(for: "http-addr", port: 8080).hasSuffix("http-addr to a free port") == true)
  }

  @Test("The error for an address of another machine says that this machine does not have it")
  func otherMachine() async {
    let failure = await failure(.tcp(host: "192.0.2.1", port: 0))
    #expect(failure == SocketFailure(errno: EADDRNOTAVAIL))
  }

  @Test("The error for a host name without an address contains the name")
  func unknownName() async {
    let failure = await failure(.tcp(host: "no-such-host.invalid", port: 0))
    #expect(failure?.cause.contains("'no-such-host.invalid'") == true)
  }
}
