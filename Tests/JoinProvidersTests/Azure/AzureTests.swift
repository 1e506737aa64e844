import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@Suite("Azure")
struct AzureTests {
  // MARK: - Addresses

  @Test("One address of each machine is returned, and the skipped interfaces are counted")
  func privateAddresses() async throws {
    let cloud = FakeAzure(lists: [FakeAzure.interfacesPath: try Fixture.text("azure/interfaces.json")])
    let pages = try await ProviderLookup().run(FakeAzure.entryWithSecret, cloud.transport)
    #expect(pages.addresses == ["10.1.0.4", "10.1.0.5"])
    #expect(pages.flatMap(\.seeds).map(\.name) == ["dk-1", "dk-2"])
    #expect(pages.first?.origin == "subscription sub-1, credentials from the entry")
    #expect(pages.map(\.rowCount).reduce(0, +) == 7)
    #expect(
      pages.skipped == [
        "of a machine already found": 1, "not attached to a machine": 1, "without the tag": 2,
        "with invalid data": 1,
      ])
    #expect(pages.flatMap(\.warnings) == [])
  }

  private static func primary(_ address: String, of machine: String) -> String {
    FakeAzure.interface(address, machine: machine, isPrimary: true)
  }

  private static func secondary(_ address: String, of machine: String) -> String {
    FakeAzure.interface(address, machine: machine, isPrimary: false)
  }

  @Test(
    "The primary interface is preferred, even if it is on a later page",
    arguments: [
      (
        firstPage: [primary("10.0.0.1", of: "a"), secondary("10.0.1.1", of: "a")],
        secondPage: [primary("10.0.0.2", of: "b")], expected: ["10.0.0.1", "10.0.0.2"]
      ),
      ([secondary("10.0.1.1", of: "a")], [primary("10.0.0.1", of: "a")], ["10.0.0.1"]),
      (
        [secondary("10.0.1.1", of: "a"), secondary("10.0.2.1", of: "a")], [secondary("10.0.1.2", of: "b")],
        ["10.0.1.1", "10.0.1.2"]
      ),
      // The letter case of a machine's name does not matter.
      (
        [primary("10.0.0.1", of: "a")], [secondary("10.0.1.1", of: "a"), primary("10.0.0.9", of: "A")], ["10.0.0.1"]
      ),
    ])
  func primaryInterfaces(firstPage: [String], secondPage: [String], expected: [String]) async throws {
    let cloud = FakeAzure(lists: [
      FakeAzure.interfacesPath: FakeAzure.list(firstPage, next: "https://management.azure.com/second"),
      "/second": FakeAzure.list(secondPage),
    ])
    let result = try await ProviderLookup().run(FakeAzure.entryWithSecret, cloud.transport)
    #expect(result.addresses == expected)
    #expect(result.map(\.rowCount).reduce(0, +) == firstPage.count + secondPage.count)
    for page in result { #expect(page.rowCount == page.seeds.count + page.skipped.values.reduce(0, +)) }
  }

  @Test(
    "addr_type selects a public address",
    arguments: [
      ("public_v4", "203.0.113.4", "without a public IPv4 address"),
      ("public_v6", "2001:db8::4", "without a public IPv6 address"),
    ])
  func publicAddresses(type: String, address: String, skipReason: String) async throws {
    // Azure may write the same ID in different letter case.
    let folder = "/subscriptions/s/resourceGroups/rg1/providers/Microsoft.Network/PUBLICIPAddresses"
    var cloud = FakeAzure(lists: [FakeAzure.interfacesPath: try Fixture.text("azure/interfaces.json")])
    cloud.lists[FakeAzure.publicAddressesPath] = """
      {"value":[{"id":"\(folder)/dk-1-v4","properties":{"ipAddress":"203.0.113.4"}},
      {"id":"\(folder)/dk-1-v6","properties":{"ipAddress":"2001:db8::4"}},
      {"id":"\(folder)/other","properties":{"ipAddress":"203.0.113.99"}},{"id":"\(folder)/unused"}]}
      """
    let entry = "\(FakeAzure.entryWithSecret) addr_type=\(type)"
    let pages = try await ProviderLookup().run(entry, cloud.transport)
    #expect(pages.addresses == [address])
    // Three interfaces of machines have the tag. Only dk-1-nic has public addresses.
    #expect(pages.skipped[skipReason] == 2)

    cloud.lists[FakeAzure.publicAddressesPath] = #"{"value":[]}"#
    let withoutAddresses = try await ProviderLookup().run(entry, cloud.transport)
    #expect(withoutAddresses.addresses == [])
    #expect(withoutAddresses.skipped[skipReason] == 3)
  }

  @Test(
    "An address is chosen by its type or subnet, also from secondary interfaces",
    arguments: [
      ("addr_type=private_v6", ["fd00:1::4"]), ("subnet=10.9.0.0/16,10.1.0.6", ["10.1.0.6", "10.9.0.4"]),
      ("subnet=10.1.0.0/16", ["10.1.0.4", "10.1.0.5"]), ("subnet=203.0.113.0/24", []),
    ])
  func addresses(options: String, expected: [String]) async throws {
    let transport = FakeAzure(lists: [FakeAzure.interfacesPath: try Fixture.text("azure/interfaces.json")]).transport
    let pages = try await ProviderLookup().run("\(FakeAzure.entryWithSecret) \(options)", transport)
    #expect(pages.addresses.sorted() == expected)
    #expect(transport.requests.count == 3)
  }

  @Test(
    "addr_type=hostname uses the name in the internal DNS of Azure",
    arguments: [
      (#"{"internalFqdn":"web.internal.example"}"#, "vm-1", ["web.internal.example"]),
      (#"{"internalDomainNameSuffix":"x.internal.cloudapp.net"}"#, "Web-1", ["web-1.x.internal.cloudapp.net"]),
      // A machine in a scale set has another host name, which the list does not contain.
      (#"{"internalDomainNameSuffix":"x.internal.cloudapp.net"}"#, "workers_3", []), ("null", "vm-1", []),
    ])
  func hostNames(dnsSettings: String, machine: String, expected: [String]) async throws {
    let interface = FakeAzure.interface("10.0.0.1", machine: machine, dnsSettings: dnsSettings)
    let cloud = FakeAzure(lists: [FakeAzure.interfacesPath: FakeAzure.list([interface])])
    let pages = try await ProviderLookup().run("\(FakeAzure.entryWithSecret) addr_type=hostname", cloud.transport)
    #expect(pages.flatMap(\.hosts).map(\.description) == expected)
    #expect(pages.skipped == (expected.isEmpty ? ["without a host name": 1] : [:]))
  }

  // MARK: - Tags

  @Test("An entry can require several tags, each with several values")
  func severalTags() async throws {
    let tags = [
      #"{"Role":"server","env":"test"}"#, #"{"role":"agent","env":"test"}"#, #"{"role":"server","env":"prod"}"#,
      #"{"role":"server"}"#, "null",
    ]
    let interfaces = tags.enumerated().map { FakeAzure.interface("10.0.0.\($0)", tags: $1) }
    let transport = FakeAzure(lists: [FakeAzure.interfacesPath: FakeAzure.list(interfaces)]).transport
    let credentials = "subscription_id=sub-1 tenant_id=t-1 client_id=c-1 secret_access_key=canary-secret"
    for options in ["tag.role=server,agent tag.env=test", "tag.role=server,agent tag_name=env tag_value=test"] {
      let pages = try await ProviderLookup().run("provider=azure \(credentials) \(options)", transport)
      #expect(pages.addresses == ["10.0.0.0", "10.0.0.1"])
      #expect(pages.skipped == ["without the tag": 3])
    }
  }

  /// Returns a cloud with three machines, two of which have the tag, and a fourth whose interface has it.
  ///
  /// `states` are the power states of the machines.
  private func cloud(states: [String: String]) -> FakeAzure {
    let untagged = ["10.0.0.1", "10.0.0.2", "10.0.0.3"].map { FakeAzure.interface($0, tags: "{}") }
    var cloud = FakeAzure(lists: [
      FakeAzure.interfacesPath: FakeAzure.list(untagged + [FakeAzure.interface("10.0.0.9")])
    ])
    cloud.lists[FakeAzure.machinesPath] = """
      {"value":[{"id":"\(FakeAzure.machineID("10.0.0.1").uppercased())","tags":{"dkron":"server"}},
      {"id":"\(FakeAzure.machineID("10.0.0.2"))","tags":{"DKRON":"server"}},
      {"id":"\(FakeAzure.machineID("10.0.0.3"))","tags":{"dkron":"client"}},
      {"id":"\(FakeAzure.machineID("10.0.0.9"))"}]}
      """
    cloud.lists[FakeAzure.machineStatesPath] = FakeAzure.list(
      states.map { FakeAzure.machine(id: FakeAzure.machineID($0), state: $1) })
    return cloud
  }

  @Test(
    "tag_on selects whether the machine, its interface or at least one of the two must have the tag",
    arguments: [("vm", ["10.0.0.2"], 4), ("both", ["10.0.0.2", "10.0.0.9"], 4), ("nic", ["10.0.0.9"], 3)])
  func tagOn(resource: String, expected: [String], requestCount: Int) async throws {
    let states = ["10.0.0.1": "deallocated", "10.0.0.2": "running", "10.0.0.9": "starting"]
    let transport = cloud(states: states).transport
    let pages = try await ProviderLookup().run("\(FakeAzure.entryWithSecret) tag_on=\(resource)", transport)
    #expect(pages.addresses == expected)
    // A token, the interfaces and the power states; for the tags of machines, also the machines.
    #expect(transport.requests.count == requestCount)
    #expect(pages.skipped["of a machine that is not running"] == (resource == "nic" ? nil : 1))
  }

  @Test(
    "A machine whose interface has the tag is skipped unless it runs or starts",
    arguments: [("running", 1), ("starting", 1), ("unknown", 1), ("deallocated", 0), ("stopped", 0), ("stopping", 0)])
  func powerState(state: String, found: Int) async throws {
    let pages = try await ProviderLookup().run(FakeAzure.entryWithSecret, cloud(states: ["10.0.0.9": state]).transport)
    #expect(pages.addresses.count == found)
  }

  @Test(
    "If the power states cannot be read, stopped machines are included, and a warning says so",
    arguments: [(403, "AuthorizationFailed"), (429, "TooManyRequests"), (503, "ServerBusy"), (0, "a silent server")])
  func unknownStates(status: Int, code: String) async throws {
    let cloud = cloud(states: ["10.0.0.1": "deallocated"])
    let transport = ScriptedTransport { request throws(HTTPTransportError) in
      guard FakeAzure.asksForStates(request) else { return try cloud.response(to: request) }
      if status == 0 { throw HTTPTransportError(.timedOut, "no answer in time", cause: .stalled) }
      return FakeAzure.error(status, code)
    }
    let pages = try await ProviderLookup().run("\(FakeAzure.entryWithSecret) tag_on=vm", transport)
    #expect(pages.addresses == ["10.0.0.1", "10.0.0.2"])
    #expect(pages.flatMap(\.warnings).first?.hasPrefix("stopped machines are not skipped") == true)
  }

  @Test("If Azure leaves out the machines that the identity may not read, they are kept with a warning")
  func hiddenStates() async throws {
    var cloud = FakeAzure()
    #expect(try await ProviderLookup().report(FakeAzure.entryWithSecret, cloud.transport).warnings == [])
    cloud.lists[FakeAzure.machineStatesPath] = FakeAzure.list([])
    let report = try await ProviderLookup().report(FakeAzure.entryWithSecret, cloud.transport)
    #expect(report.found == 1)
    #expect(report.warnings.count == 1 && report.warnings.allSatisfy { $0.hasSuffix("virtualMachines/read") })
  }

  @Test("All pages of the power states share a quarter of the time, and those that were read count")
  func slowStates() async throws {
    let cloud = cloud(states: [:])
    let lookup = ProviderLookup()
    let transport = ScriptedTransport { [clock = lookup.clock] request throws(HTTPTransportError) in
      guard request.url.contains("statusOnly") else { return try cloud.response(to: request) }
      try? await clock.sleep(for: .seconds(6))
      let stopped = FakeAzure.machine(id: FakeAzure.machineID("10.0.0.1"), state: "deallocated")
      return .text(200, FakeAzure.list([stopped], next: "\(request.url)&more"))
    }
    let pages = try await lookup.run("\(FakeAzure.entryWithSecret) tag_on=vm", transport)
    #expect(pages.addresses == ["10.0.0.2"])
    #expect(pages.flatMap(\.warnings).first?.hasSuffix("the list takes more than 15s") == true)
    let timeouts = transport.requests.filter { $0.url.contains("statusOnly") }.map(\.timeout)
    #expect(timeouts == [.seconds(15), .seconds(9), .seconds(3)])
  }

  @Test(
    "If the identity sees nothing, the result names its role and not the spelling",
    arguments: ["", "tag_on=vm", "tag_on=both"])
  func noMatch(options: String) async throws {
    let empty = #"{"value":[]}"#
    let cloud = FakeAzure(lists: [
      FakeAzure.interfacesPath: empty, FakeAzure.machinesPath: empty, FakeAzure.machineStatesPath: empty,
    ])
    let report = try await ProviderLookup().report("\(FakeAzure.entryWithSecret) \(options)", cloud.transport)
    #expect(report.summary.contains("Azure hides what an identity may not read"), "\(report.summary)")
    #expect(!report.summary.contains("spelling") && report.warnings == [])
  }

  @Test("If only network interfaces have the tag that machines must have, the result says so")
  func tagOnInterface() async throws {
    let cloud = FakeAzure(lists: [
      FakeAzure.interfacesPath: FakeAzure.page(["10.0.0.1"]), FakeAzure.machinesPath: #"{"value":[]}"#,
    ])
    let report = try await ProviderLookup().report("\(FakeAzure.entryWithSecret) tag_on=vm", cloud.transport)
    #expect(report.summary.contains("a network interface has the tag, but no virtual machine"), "\(report.summary)")
  }

  // MARK: - Scale sets

  private static let scaleSetEntry =
    "provider=azure resource_group='rg 1' vm_scale_set=dk subscription_id=sub-1 tenant_id=t-1 client_id=c-1 "
    + "secret_access_key=canary-secret"
  private static let scaleSetPath =
    "/resourceGroups/rg%201/providers/microsoft.Compute/virtualMachineScaleSets/dk"

  @Test("The addresses of a scale set come from its own lists of interfaces, public addresses and states")
  func scaleSet() async throws {
    let machine =
      "/subscriptions/s/resourceGroups/rg1/providers/Microsoft.Compute/virtualMachineScaleSets/dk/virtualMachines/7"
    var cloud = FakeAzure(lists: [
      "\(Self.scaleSetPath)/networkInterfaces?api-version=2018-10-01": """
      {"value":[{"name":"nic","id":"\(machine)/networkInterfaces/nic","properties":{"primary":true,
      "virtualMachine":{"id":"\(machine)"},"ipConfigurations":[{"name":"ipc","properties":{
      "privateIPAddress":"10.1.1.4","primary":true,"publicIPAddress":{"id":"\(machine)/p"}}}]}}]}
      """,
      "\(Self.scaleSetPath)/publicIPAddresses?api-version=2018-10-01": """
      {"value":[{"id":"\(machine)/p","properties":{"ipAddress":"203.0.113.7"}}]}
      """,
    ])
    let pages = try await ProviderLookup().run(Self.scaleSetEntry, cloud.transport)
    #expect(pages.addresses == ["10.1.1.4"])
    #expect(pages.first?.seeds.first?.name == "dk_7")
    let publicPages = try await ProviderLookup().run("\(Self.scaleSetEntry) addr_type=public_v4", cloud.transport)
    #expect(publicPages.addresses == ["203.0.113.7"])

    cloud.lists["\(Self.scaleSetPath)/virtualMachines?api-version=2023-09-01&$expand=instanceView"] = FakeAzure.list([
      FakeAzure.machine(id: machine.uppercased(), state: "deallocated")
    ])
    let stoppedPages = try await ProviderLookup().run(Self.scaleSetEntry, cloud.transport)
    #expect(stoppedPages.skipped == ["of a machine that is not running": 1])
  }

  @Test("A missing scale set is an error, and the result for an empty one says so")
  func missingScaleSet() async throws {
    var cloud = FakeAzure()
    let error = try #require(await ProviderLookup().failure(Self.scaleSetEntry, cloud.transport))
    #expect(error.code == .configuration && error.remedy.contains("vm_scale_set="))
    cloud.lists["\(Self.scaleSetPath)/networkInterfaces?api-version=2018-10-01"] = #"{"value":[]}"#
    let report = try await ProviderLookup().report(Self.scaleSetEntry, cloud.transport)
    #expect(report.summary.contains("the scale set has no network interfaces"), "\(report.summary)")
  }

  @Test("The running machines of a flexible scale set are found in the ordinary lists", arguments: [false, true])
  func flexibleScaleSet(hasEmptyList: Bool) async throws {
    func machine(_ name: String, _ properties: String) -> String {
      #"{"id":"\#(FakeAzure.machineID(name))","properties":{\#(properties)}}"#
    }
    let machines = [("10.0.0.1", "/Sets/DK"), ("10.0.0.2", "/sets/dk"), ("10.0.0.3", "/sets/other")]
    var cloud = FakeAzure(lists: [
      "\(Self.scaleSetPath)?api-version=2023-09-01":
        #"{"id":"/sets/dk","properties":{"orchestrationMode":"Flexible"}}"#,
      FakeAzure.machinesPath: FakeAzure.list(
        machines.map { machine($0, #""virtualMachineScaleSet":{"id":"\#($1)"}"#) }),
      FakeAzure.machineStatesPath: FakeAzure.list([
        machine("10.0.0.2", #""instanceView":{"statuses":[{"code":"PowerState/deallocated"}]}"#)
      ]),
      FakeAzure.interfacesPath: FakeAzure.page(["10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4"]),
    ])
    if hasEmptyList { cloud.lists["\(Self.scaleSetPath)/networkInterfaces?api-version=2018-10-01"] = #"{"value":[]}"# }
    let pages = try await ProviderLookup().run(Self.scaleSetEntry, cloud.transport)
    #expect(pages.addresses == ["10.0.0.1"])
    #expect(pages.skipped == ["outside of the scale set": 2, "of a machine that is not running": 1])
  }
}
