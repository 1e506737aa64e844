import JoinDiscovery
import JoinTestKit
import LocalSystem
import Testing

@Suite struct VSphereErrorTests {
  @Test(
    "The type of a SOAP API error determines the error code and the remedy",
    arguments: [
      ("InvalidLogin", DiscoveryError.Code.denied, "check the password and the user with its domain"),
      ("NotAuthenticated", .denied, "what ends the sessions"),
      ("NoPermission", .denied, "give user dkron@vsphere.local the role Read-only"),
      ("ManagedObjectNotFound", .badResponse, "if this persists"),
      ("InvalidProperty", .badResponse, "version 6.5"),
      ("InvalidArgument", .badResponse, "version 6.5"),
      ("SystemError", .serverFault, "if this persists"),
    ])
  func soapFault(type: String, code: DiscoveryError.Code, remedy: String) async throws {
    // The type is an attribute, or else a part of the element's name.
    for detail in [
      #"<\#(type)Fault xmlns="urn:vim25" xsi:type="\#(type)"/>"#, #"<Fault xsi:type="vim:\#(type)"><x/></Fault>"#,
      "<\(type)Fault/>",
    ] {
      let body = FakeVCenter.fault(detail: detail, " service  message")
      let transport = ScriptedTransport { FakeVCenter.response($0) ?? .text(500, body) }
      let error = try #require(await ProviderLookup().failure(FakeVCenter.entry, transport))
      #expect(error.code == code)
      #expect(error.message.contains("\(type): service message"), "\(error.message)")
      #expect(error.remedy.contains(remedy), "\(error.remedy)")
      // Only a server error is retried.
      let attempts = transport.requests.filter { FakeVCenter.soapMethod(of: $0) == "RetrievePropertiesEx" }.count
      #expect(attempts == (code == .serverFault ? 3 : 1))
    }
  }

  @Test(
    "Without a SOAP error type, the request and the HTTP status determine the error code and the remedy",
    arguments: [
      (
        "/sdk", 404, "<html>service message</html>", DiscoveryError.Code.configuration,
        "passes on requests for /sdk"
      ),
      ("/sdk", 503, "<html>service message</html>", .serverFault, "if this persists"),
      (
        "/category", 403,
        #"{"type":"com.vmware.vapi.std.errors.unauthorized","value":"#
          + #"{"messages":[{"default_message":"service message"}]}}"#,
        .denied, "read access to tags, with the role Read-only as a global permission, and select 'Propagate"
      ),
      ("/category", 401, #"{"messages":[{"default_message":"service message"}]}"#, .denied, "what ends the sessions"),
      (
        "/category", 404,
        #"{"error_type":"NOT_FOUND","messages":[{"id":"x","default_message":"service message"}]}"#,
        .badResponse, "check the options"
      ),
      ("/category", 503, "service message", .serverFault, "if this persists"),
      ("/session", 401, "service message", .denied, "neither locked nor expired"),
      ("/session", 404, "service message", .configuration, "host= is a vCenter"),
    ])
  func status(path: String, status: Int, body: String, code: DiscoveryError.Code, remedy: String) async throws {
    let transport = ScriptedTransport { request in
      request.url.hasSuffix(path)
        ? .text(status, body) : FakeVCenter.response(request) ?? FakeVCenter.page(["10.0.0.1"])
    }
    let error = try #require(await ProviderLookup().failure(FakeVCenter.entry, transport))
    #expect(error.code == code)
    #expect(error.remedy.contains(remedy), "\(error.remedy)")
    // A wrong password is sent only once, so that the vCenter does not lock the account. After 404, the legacy API is
    // tried.
    if path == "/session" { #expect(transport.requests.count == (status == 404 ? 2 : 1)) }
  }

  @Test(
    "An unknown category or tag is a configuration error",
    arguments: [
      ("dkron-role", "tag category 'dkron-role'", "category_name"),
      ("dkron-server", "tag 'dkron-server' in the category 'dkron-role'", "tag_name"),
    ])
  func unknownName(name: String, message: String, option: String) async throws {
    let transport = ScriptedTransport { request in
      guard let response = FakeVCenter.response(request) else { return FakeVCenter.page([]) }
      let body = (try? await response.body.collect(limit: 1 << 20)) ?? []
      let text = String(decoding: body, as: UTF8.self).replacing(#""\#(name)""#, with: #""other""#)
      return .text(response.status, headers: response.headers, text)
    }
    let error = try #require(await ProviderLookup().failure(FakeVCenter.entry, transport))
    #expect(error.code == .configuration)
    #expect(error.message.contains(message), "\(error)")
    #expect(error.remedy.contains("correct \(option)"))
    // DELETE ends the session.
    #expect(transport.requests.last?.method == "DELETE")
  }

  @Test("The remedy for an untrusted certificate names cacert")
  func untrustedCertificate() async throws {
    let transport = ScriptedTransport { _ throws(HTTPTransportError) in
      throw HTTPTransportError(.tls, "the certificate of vcenter.example is not trusted", cause: .untrustedIssuer)
    }
    let error = try #require(await ProviderLookup().failure(FakeVCenter.entry, transport))
    #expect(error.code == .unreachable)
    #expect(error.remedy.contains("cacert="))
  }

  @Test("The lookup fails if the response reports an ended session for every machine")
  func endedSession() async throws {
    let machines = (1...2).map { FakeVCenter.machine("vm-\($0)", error: "NotAuthenticated") }.joined()
    let transport = ScriptedTransport {
      FakeVCenter.response($0) ?? .text(200, FakeVCenter.properties(machines))
    }
    let error = try #require(await ProviderLookup().failure(FakeVCenter.entry, transport))
    #expect(error.code == .denied)
    #expect(error.message.contains("NotAuthenticated"))
  }

  @Test("A control character in the password is a configuration error")
  func controlCharacter() async throws {
    let entry = FakeVCenter.entry.replacing("password='canary-<&>-password'", with: "password=@env:PASSWORD")
    let lookup = ProviderLookup(environment: ["PASSWORD": "a\u{1}b"])
    let error = await lookup.failure(entry, ScriptedTransport { FakeVCenter.response($0) ?? FakeVCenter.page([]) })
    #expect(error?.code == .configuration)
    #expect(error?.message == "user or password contains a control character")
  }
}
