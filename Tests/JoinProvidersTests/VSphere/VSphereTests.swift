import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinProviders

@Suite struct VSphereTests {
  /// Runs a lookup, and returns its pages and requests. `machines` is XML with the properties of machines. `objects` is
  /// JSON with the tagged objects.
  private func run(
    _ machines: String, objects: String = FakeVCenter.objects(machines: 20), options: String = ""
  ) async throws -> (pages: [SeedPage], requests: [CloudRequest]) {
    let transport = ScriptedTransport { request in
      FakeVCenter.response(request, objects: objects) ?? .text(200, FakeVCenter.properties(machines))
    }
    let pages = try await ProviderLookup().run("\(FakeVCenter.entry) \(options)", transport)
    return (pages, transport.requests)
  }

  // MARK: - Addresses

  struct AddressExample: Sendable, CustomTestStringConvertible {
    let testDescription: String
    /// The network adapters of a machine, as XML.
    let adapters: String
    /// The expected address; nil if the machine must be skipped.
    let address: String?
    let option: String

    init(_ description: String, _ adapters: String, _ address: String?, option: String = "") {
      testDescription = description
      self.adapters = adapters
      self.address = address
      self.option = option
    }
  }

  @Test(
    "At most one address of each machine is used",
    arguments: [
      AddressExample(
        "private IPv4 is the first choice",
        FakeVCenter.adapter("fe80::1", "2001:db8::5", "203.0.113.5", "10.0.0.5"), "10.0.0.5"),
      AddressExample(
        "public IPv4 is the second choice", FakeVCenter.adapter("2001:db8::5", "203.0.113.5"), "203.0.113.5"),
      AddressExample(
        "IPv6 is the last choice", FakeVCenter.adapter("fe80::1", "2001:db8::5"), "2001:db8::5",
        option: "addr_type=any"),
      AddressExample(
        "addresses that other machines cannot reach are ignored",
        FakeVCenter.adapter("127.0.0.1", "169.254.1.1", "fe80::1", "224.0.0.1", "0.0.0.0", "none"), nil),
      AddressExample(
        "a bridge in the guest OS is ignored",
        FakeVCenter.adapter("172.17.0.1", isGuestOnly: true) + FakeVCenter.adapter("203.0.113.5"),
        "203.0.113.5"),
      AddressExample(
        "a connected adapter takes precedence",
        FakeVCenter.adapter("10.0.0.4", isConnected: false) + FakeVCenter.adapter("10.0.0.5"), "10.0.0.5"),
      AddressExample(
        "the older address field is used if VMware Tools reports no IP configuration",
        "<GuestNicInfo><network>N</network><ipAddress>10.0.0.5</ipAddress></GuestNicInfo>", "10.0.0.5"),
      AddressExample(
        "private_v4 excludes public addresses", FakeVCenter.adapter("203.0.113.5"), nil,
        option: "addr_type=private_v4"),
      AddressExample(
        "public_v4 excludes private addresses", FakeVCenter.adapter("10.0.0.5", "203.0.113.5"), "203.0.113.5",
        option: "address_type=public_v4"),  // An alias of addr_type.
      AddressExample(
        "public_v6 excludes private addresses", FakeVCenter.adapter("fd00::5", "2001:db8::5"), "2001:db8::5",
        option: "addr_type=public_v6"),
      AddressExample(
        "subnet selects an address of any type", FakeVCenter.adapter("10.0.0.5", "203.0.113.5"), "203.0.113.5",
        option: "subnet=203.0.113.0/24"),
    ])
  func address(_ example: AddressExample) async throws {
    let (pages, _) = try await run(
      FakeVCenter.machine("vm-1", adapters: example.adapters), options: example.option)
    let seeds = pages.flatMap(\.seeds)
    #expect(seeds.map { "\($0.address)" } == [example.address].compactMap(\.self))
    #expect(seeds.allSatisfy { $0.name == "n-vm-1" })
    #expect(pages.first?.rowCount == 1)
  }

  // MARK: - Machines

  @Test("Skipped machines are counted by reason, and the result warns of machines that the user cannot see")
  func skippedMachines() async throws {
    let machines =
      FakeVCenter.machine("vm-1", adapters: FakeVCenter.adapter("10.0.0.1"))
      + FakeVCenter.machine("vm-2", adapters: FakeVCenter.adapter("10.0.0.2"), powerState: "poweredOff")
      + FakeVCenter.machine("vm-3", adapters: "")
      + FakeVCenter.machine("vm-4", adapters: FakeVCenter.adapter("fe80::1"))
      + FakeVCenter.machine("vm-5", error: "NoPermission")
      + FakeVCenter.machine("vm-6", error: "ManagedObjectNotFound")
      + FakeVCenter.machine("vm-7", error: "SystemError")
      + FakeVCenter.machine("vm-99", adapters: FakeVCenter.adapter("10.0.0.99"))
    // vm-1 to vm-8 have the tag. The vCenter leaves out vm-8, as if the user could not see it, and adds vm-99.
    let objects = FakeVCenter.objects(machines: 8, others: #",{"type":"HostSystem","id":"host-1"}"#)
    let (pages, _) = try await run(machines, objects: objects)
    #expect(pages.addresses == ["10.0.0.1"])
    #expect(
      pages.skipped == [
        "not running": 1, "without a network reported by VMware Tools": 1, "without an address": 1,
        "not readable by this user": 1, "deleted": 1, "not readable because of an error": 1, "without the tag": 1,
        "not a virtual machine": 1,
      ])
    #expect(pages.map(\.rowCount).reduce(0, +) == 9 && pages.contains(where: \.isPartial))
    #expect(
      pages.flatMap(\.warnings) == [
        "1 of 8 machines with the tag are not visible to user dkron@vsphere.local; "
          + "give this user the role Read-only on them"
      ])
    #expect(pages.first?.origin == "https://vcenter.example, user dkron@vsphere.local, password from the entry")
  }

  @Test("If no virtual machine has the tag, the lookup succeeds without the SOAP API")
  func noMachines() async throws {
    let (pages, requests) = try await run("", objects: #"{"type":"Folder","id":"group-1"}"#)
    #expect(pages.map(\.rowCount) == [1])
    #expect(pages.first?.skipped == ["not a virtual machine": 1])
    #expect(!requests.contains { $0.url.hasSuffix("/sdk") })
  }

  @Test("One request returns the properties of up to 500 machines")
  func batches() async throws {
    let (_, requests) = try await run("", objects: FakeVCenter.objects(machines: 1001))
    #expect(
      requests.compactMap(FakeVCenter.soapMethod) == [
        "Login", "RetrievePropertiesEx", "RetrievePropertiesEx", "RetrievePropertiesEx", "Logout",
      ])
    let sizes = requests.map { String(decoding: $0.body, as: UTF8.self).ranges(of: "<objectSet>").count }
    #expect(sizes.filter { $0 > 0 } == [500, 500, 1])
  }

  // MARK: - Sessions

  @Test(
    "The REST session and the SOAP session are ended even if reading the machines fails or is cancelled",
    arguments: [false, true])
  func logout(isCancelled: Bool) async throws {
    let transport = ScriptedTransport { request throws(HTTPTransportError) in
      if let response = FakeVCenter.response(request) { return response }
      guard isCancelled else { return .text(500, FakeVCenter.fault("NoPermission", "no")) }
      await suspendUntilCancelled()
      throw HTTPTransportError(.cancelled, "the request was cancelled")
    }
    try await withDeadline(for: "the end of the lookup") {
      let lookup = Task { await ProviderLookup().failure(FakeVCenter.entry, transport) }
      // Eight requests find the machines in a REST session, and end it. The ninth one logs in to the SOAP API, and the
      // tenth one reads the machines.
      _ = try await transport.waitForRequests(count: 10)
      if isCancelled { lookup.cancel() }
      #expect(await lookup.value?.code == (isCancelled ? .cancelled : .denied))
    }
    let logouts = transport.requests.filter(FakeVCenter.isLogout)
    #expect(logouts.map(\.method) == ["DELETE", "POST"])
    #expect(logouts.allSatisfy { $0.timeout == VCenter.logoutTimeout })
    #expect(logouts.last?.header("Cookie") == #"vmware_soap_session="canary-cookie-0123""#)
  }

  @Test("A lookup succeeds even if a session cannot be ended, and the log contains no session ID")
  func failedLogout() async throws {
    let transport = ScriptedTransport { request in
      if FakeVCenter.isLogout(request) { return .text(500, request.echo) }
      return FakeVCenter.response(request) ?? FakeVCenter.page(["10.0.0.1"])
    }
    let lookup = ProviderLookup()
    #expect(try await lookup.run(FakeVCenter.entry, transport).addresses == ["10.0.0.1"])
    #expect(transport.requests.filter(FakeVCenter.isLogout).count == 2)
    #expect(!lookup.log.text.contains("canary"))
  }

  // MARK: - Options

  @Test("insecure_ssl=true disables the certificate check for all requests, with a warning")
  func insecure() async throws {
    let (pages, requests) = try await run("", options: "insecure_ssl=true")
    #expect(requests.allSatisfy { $0.tls.isInsecure })
    #expect(
      pages.first?.warnings == ["insecure_ssl=true: the certificate of the service is not checked; use cacert instead"])
    #expect(try await run("").requests.allSatisfy { !$0.tls.isInsecure })
  }

  @Test(
    "The host can have a port, or be an https URL or an http URL on this machine",
    arguments: [
      ("vc.example:8443", "https://vc.example:8443/api/session"),
      ("https://vc.example", "https://vc.example/api/session"),
      ("https://vc.example/sdk", "https://vc.example/api/session"),
      ("http://127.0.0.1:8989", "http://127.0.0.1:8989/api/session"),
    ])
  func host(_ host: String, url: String) async throws {
    let transport = ScriptedTransport(.text(401, ""))
    let lookup = ProviderLookup(environment: [
      "VSPHERE_SERVER": host, "VSPHERE_USER": "u", "VSPHERE_PASSWORD": "canary-password",
      "VSPHERE_ALLOW_UNVERIFIED_SSL": "1",
    ])
    _ = await lookup.failure("provider=vsphere category_name=c tag_name=t", transport)
    #expect(transport.requests.map(\.url) == [url])
    #expect(transport.requests.first?.tls.isInsecure == true)
  }

  @Test(
    "An invalid host is a configuration error",
    arguments: ["http://vc.example", "https://u@vc.example", "vc.example/path", "vc.example?x=y"])
  func invalidHost(_ host: String) async throws {
    let transport = ScriptedTransport()
    let error = await ProviderLookup().failure(
      "provider=vsphere category_name=c tag_name=t user=u password=p host='\(host)'", transport)
    #expect(error?.code == .configuration)
    #expect(transport.requests.isEmpty)
  }
}
