import Glibc
import JoinDiscovery
import LocalSystem
import NIOCore
import Testing

@testable import CloudHTTP

@Suite("The remedy for a request without a response")
struct TransportRemedyTests {
  private func failure(_ error: any Error, socket: String? = nil, ownRemedy: String? = nil) throws -> DiscoveryError {
    var request = CloudRequest(url: "http://api.example/")
    request.socketPath = socket
    let url = try #require(URLParts(request.url))
    let settings = try ClientSettings(request, url: url, rules: ProxyRules([:]))
    let translated = TransportErrorTranslator(request, url: url, settings: settings)
      .translate(error, didReceiveHead: false)
    return DiscoveryError(translated, in: "test", remedy: ownRemedy)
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
    #expect(try failure(IOError(errnoCode: code, reason: "connect"), socket: socket).summary.hasSuffix(end))
  }

  @Test("A connection that ends during the TLS handshake is reported as such")
  func closedInHandshake() throws {
    let request = CloudRequest(url: "https://api.example/")
    let url = try #require(URLParts(request.url))
    let settings = try ClientSettings(request, url: url, rules: ProxyRules([:]))
    let translator = TransportErrorTranslator(request, url: url, settings: settings)
    translator.progress.stage = .handshake(peer: "api.example:443")
    let error = translator.translate(IOError(errnoCode: ECONNRESET, reason: "read"), didReceiveHead: false)
    #expect(error.message == "api.example:443 closed the connection during the TLS handshake")
  }

  @Test("A cancelled request has no remedy")
  func cancellation() throws {
    #expect(try failure(CancellationError()).remedy.isEmpty)
  }

  @Test("An unusual error of the system is not called a closed connection")
  func unusualError() throws {
    let error = try failure(IOError(errnoCode: ENOBUFS, reason: "write"))
    #expect(error.message.hasSuffix("failed: No buffer space available"))
  }

  @Test(
    "A provider's remedy counts for a missing name, but not for name servers that fail",
    arguments: [(NameResolutionError.Reason.notFound, true), (.failed("SERVFAIL"), false), (.timedOut, false)])
  func remedyOfProvider(reason: NameResolutionError.Reason, counts: Bool) throws {
    let error = try failure(NameResolutionError(name: "api.example", reason: reason), ownRemedy: "check the region")
    #expect((error.remedy == "check the region") == counts)
  }
}
