import CCurl
import Glibc
import JoinDiscovery
import LocalSystem
import Testing

@testable import CloudHTTP

@Suite("The remedy for a request without a response")
struct TransportRemedyTests {
  private func route(socket: String? = nil) throws -> Route {
    var request = CloudRequest(url: "http://api.example/")
    request.socketPath = socket
    return try Route(request, rules: ProxyRules([:]))
  }

  private func failure(_ fault: TransferFault, socket: String? = nil) throws -> DiscoveryError {
    DiscoveryError(try route(socket: socket).error(for: fault), in: "test")
  }

  @Test(
    "Each error of the system has its own end",
    arguments: [
      (ECONNREFUSED, nil, "no firewall rejects it"), (ENETUNREACH, nil, "if it needs a proxy"),
      (EHOSTUNREACH, nil, "the firewalls on the path to it"), (EPERM, nil, "of this machine forbids it"),
      (EADDRNOTAVAIL, nil, "no free address or port"), (ECONNREFUSED, "/run/a.sock", "that the service runs"),
      (EACCES, "/run/a.sock", "through its group"), (ECONNRESET, nil, "any proxy, service mesh or firewall"),
    ])
  func systemError(code: Int32, socket: String?, end: String) throws {
    let fault =
      code == ECONNRESET
      ? TransferFault(code: CURLE_RECV_ERROR, step: .head, errno: code)
      : TransferFault(code: CURLE_COULDNT_CONNECT, step: .connection, errno: code)
    #expect(try failure(fault, socket: socket).summary.hasSuffix(end))
  }

  @Test("A connection that ends during the TLS handshake is reported as such")
  func closedInHandshake() throws {
    let fault = TransferFault(code: CURLE_SSL_CONNECT_ERROR, step: .handshake("api.example:443"), errno: ECONNRESET)
    let error = try failure(fault)
    #expect(error.message == "api.example:443 closed the connection during the TLS handshake")
  }

  @Test("A cancelled request has no remedy")
  func cancellation() throws {
    #expect(DiscoveryError(try route().addressError(CancellationError()), in: "test").remedy.isEmpty)
  }

  @Test("An unusual error of the system is not called a closed connection")
  func unusualError() throws {
    let error = try failure(TransferFault(code: CURLE_SEND_ERROR, step: .head, errno: ENOBUFS))
    #expect(error.message.hasSuffix("failed: No buffer space available"))
  }

  @Test(
    "A provider's remedy counts for a missing name, but not for name servers that fail",
    arguments: [(NameResolutionError.Reason.notFound, true), (.failed("SERVFAIL"), false), (.timedOut, false)])
  func remedyOfProvider(reason: NameResolutionError.Reason, counts: Bool) throws {
    let failure = try route().addressError(NameResolutionError(name: "api.example", reason: reason))
    let error = DiscoveryError(failure, in: "test", remedy: "check the region")
    #expect((error.remedy == "check the region") == counts)
  }
}
