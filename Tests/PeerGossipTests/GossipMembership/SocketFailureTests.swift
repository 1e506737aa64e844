import Glibc
import JoinDrivers
import JoinTestKit
import Testing

@Suite("Errors of sockets")
struct SocketFailureTests {
  private func reason(_ code: Int32) -> String { SocketFailure(errno: code).cause }

  @Test("Each error of the system has its own words")
  func reasons() {
    let codes = [EACCES, EPERM, EMFILE, ENFILE, EHOSTUNREACH, ENETUNREACH, ECONNREFUSED, ECONNRESET, EPIPE, ETIMEDOUT]
    #expect(Set(codes.map(reason)).count == codes.count)
  }

  @Test(
    "The other side is not blamed for an error of this machine",
    arguments: [
      (ECONNREFUSED, "start it"), (EHOSTUNREACH, "start it"), (ENOBUFS, ""),
      (ENETUNREACH, "check the address, or give this machine a route to it"),
      (EPERM, "check the firewall, the routes and the security policy of this machine"),
      (EMFILE, "raise the limit of open files (ulimit -n, LimitNOFILE=)"),
    ])
  func connect(code: Int32, remedy: String) {
    #expect(SocketFailure(errno: code).remedy(ifRemote: "start it") == remedy)
  }

  @Test(
    "The remedy for a port that cannot be bound follows the error",
    arguments: [
      (EADDRINUSE, 8946, "stop that program, or set bind-addr to a free port"),
      (EADDRNOTAVAIL, 8946, "set bind-addr to an address of this machine"),
      (EACCES, 80, "set bind-addr to a port above 1023"), (EACCES, 8946, "check the security policy of this machine"),
      (ENOMEM, 8946, ""),
    ] as [(Int32, Int, String)])
  func bind(code: Int32, port: Int, remedy: String) {
    #expect(SocketFailure(errno: code).bindRemedy(port: port) == remedy)
  }
}
