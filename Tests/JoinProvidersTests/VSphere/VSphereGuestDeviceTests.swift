import JoinDiscovery
import JoinPrimitives
import JoinTestKit
import Testing

@Suite("vSphere machines whose address is not on a virtual adapter")
struct VSphereGuestDeviceTests {
  enum Outcome: Sendable {
    case found(String)
    case foundWithWarning(String)
    case skipped(String)
  }

  /// A virtual adapter that is a port of a bridge or bond, and so has no address.
  private static let port = FakeVCenter.adapter()
  private static let docker = FakeVCenter.adapter("172.17.0.1", isGuestOnly: true)
  private static let pods = FakeVCenter.adapter("10.244.1.1", isGuestOnly: true)
  private static let bond = FakeVCenter.adapter("10.0.0.5", "fd00::5", isGuestOnly: true)
  private static let onlyInGuest = Outcome.skipped("with addresses only on bridges or bonds")

  /// The adapters, the primary address, the options of the entry, and the outcome. All networks are /24.
  private static let examples: [(String, String?, String, Outcome)] = [
    ("", "10.0.0.5", "", .foundWithWarning("10.0.0.5")),
    ("", "10.0.0.5", "subnet=10.0.0.0/24", .found("10.0.0.5")),
    ("", "10.244.0.1", "subnet=10.0.0.0/8", .foundWithWarning("10.244.0.1")),
    ("", "172.17.0.1", "subnet=172.16.0.0/12", .skipped("without an address in the subnet")),
    (
      docker + FakeVCenter.adapter("10.0.0.6"), nil, "subnet=172.16.0.0/12",
      .skipped("without an address in the subnet")
    ),
    (FakeVCenter.adapter("10.0.0.100", "10.0.0.5", isGuestOnly: true), "10.0.0.5", "", .foundWithWarning("10.0.0.5")),
    ("", "fe80::5", "", .skipped("without an address")),
    ("", "172.17.0.1", "", onlyInGuest),
    (port + docker + pods + bond, "10.0.0.5", "", .foundWithWarning("10.0.0.5")),
    (port + docker + pods + bond, "10.0.0.5", "addr_type=private_v6", .foundWithWarning("fd00::5")),
    (port + docker + pods + bond, "10.0.0.5", "subnet=10.0.0.0/8", .foundWithWarning("10.0.0.5")),
    (port + docker + pods + bond, nil, "subnet=10.0.0.0/24", .found("10.0.0.5")),
    (port + docker + pods + bond, nil, "", onlyInGuest),
    (port + docker + pods + bond, "172.17.0.1", "", onlyInGuest),
    (port + pods, "10.244.1.1", "", .foundWithWarning("10.244.1.1")),
    (port + pods, nil, "subnet=10.0.0.0/8", .foundWithWarning("10.244.1.1")),
    (docker, nil, "", onlyInGuest),
    (pods + FakeVCenter.adapter("10.0.0.6"), "10.244.1.1", "", .found("10.0.0.6")),
    (pods + FakeVCenter.adapter("10.0.0.6"), "10.244.1.1", "subnet=10.0.0.0/8", .found("10.0.0.6")),
    (bond + FakeVCenter.adapter("192.168.0.6"), "192.168.0.6", "subnet=10.0.0.0/24", .found("10.0.0.5")),
    (
      pods + FakeVCenter.adapter("203.0.113.6"), "10.244.1.1", "addr_type=private_v4",
      .skipped("without a private IPv4 address")
    ),
  ]

  @Test(
    "Such an address is used if it is the primary one or in the subnet, and any doubt is a warning", arguments: examples
  )
  func address(adapters: String, primary: String?, options: String, outcome: Outcome) async throws {
    let machine = FakeVCenter.machine("vm-1", adapters: adapters, primaryAddress: primary)
    let transport = ScriptedTransport { request in
      FakeVCenter.response(request, objects: FakeVCenter.objects(machines: 1))
        ?? .text(200, FakeVCenter.properties(machine))
    }
    let pages = try await ProviderLookup().run("\(FakeVCenter.entry) \(options)", transport)
    let warnings = pages.flatMap(\.warnings)
    switch outcome {
    case .found(let address):
      #expect(pages.flatMap(\.seeds).map { "\($0.address)" } == [address])
      #expect(warnings == [])
    case .foundWithWarning(let address):
      #expect(pages.flatMap(\.seeds).map { "\($0.address)" } == [address])
      #expect(warnings.count == 1 && warnings[0].contains("\(address) of n-vm-1"), "\(warnings)")
    case .skipped(let reason):
      #expect(pages.skipped == [reason: 1])
    }
  }
}
