import JoinPrimitives
import JoinTestKit
import Testing

@testable import LocalSystem

@Suite("Host names in bind-addr and advertise-addr")
struct AddressSettingsTests {
  private let interfaces = [
    NetworkInterface(
      name: "eth0",
      addresses: ["10.0.0.5", "10.0.0.6", "fd00::5"].compactMap { IPAddress($0) }.map { .init($0, prefixLength: 24) })
  ]

  private let resolver = ScriptedResolver(
    addresses: [
      "web-1": ["127.0.1.1", "10.0.0.5"], "both": ["10.0.0.9", "fd00::5"], "nat": ["203.0.113.7"],
      "localhost": ["127.0.0.1"], "two": ["10.0.0.5", "10.0.0.6"],
    ].mapValues { $0.compactMap { IPAddress($0) } })

  static let settings: [(AddressSettings, AddressSettings)] = [
    (
      AddressSettings(bind: "web-1:8947", advertise: "nat"),
      AddressSettings(bind: "10.0.0.5:8947", advertise: "203.0.113.7")
    ),
    (AddressSettings(bind: "both", advertise: "both:1"), AddressSettings(bind: "fd00::5", advertise: "[fd00::5]:1")),
    (AddressSettings(bind: "10.0.0.6", advertise: "two"), AddressSettings(bind: "10.0.0.6", advertise: "10.0.0.6")),
    (AddressSettings(bind: "localhost:1"), AddressSettings(bind: "127.0.0.1:1")),
    (
      AddressSettings(bind: ":8946", advertise: "{{ GetPublicIP }}"),
      AddressSettings(bind: ":8946", advertise: "{{ GetPublicIP }}")
    ),
  ]

  @Test(
    "Only a host name is replaced, and by a loopback address only if it has no other", arguments: settings)
  func resolves(_ settings: AddressSettings, to resolved: AddressSettings) async throws {
    #expect(try await settings.resolved(by: resolver, on: interfaces) == resolved)
  }

  @Test(
    "The error for a host name without an address of this machine contains the setting and the name",
    arguments: ["nat", "gone"])
  func unresolved(_ name: String) async throws {
    let error = await #expect(throws: NodeAddressError.self) {
      _ = try await AddressSettings(bind: name).resolved(by: resolver, on: interfaces)
    }
    #expect(error?.description.hasPrefix("bind-addr: \(name)") == true)
  }

  @Test("The error for the name of a network interface contains the template to use instead")
  func interface() async throws {
    await #expect(
      throws: NodeAddressError.invalid(
        "advertise-addr: eth0 is a network interface; write '{{ GetInterfaceIP \"eth0\" }}:8946'")
    ) {
      _ = try await AddressSettings(advertise: "eth0:8946").resolved(by: resolver, on: interfaces)
    }
  }

  private struct FailingResolver: NameResolver {
    let error: NameResolutionError

    func addresses(of name: String, family: IPAddress.Family?, timeout: Duration) throws(NameResolutionError)
      -> [IPAddress]
    {
      throw error
    }
  }

  @Test("A failed lookup keeps its cause and its remedy", arguments: [NameResolutionError.Reason.notFound, .timedOut])
  func failedLookup(_ reason: NameResolutionError.Reason) async {
    let failure = NameResolutionError(
      name: "me.example", reason: reason, configuration: ResolverConfiguration(parsing: "nameserver 10.0.0.53"))
    let error = await #expect(throws: NodeAddressError.self) {
      _ = try await AddressSettings(advertise: "me.example").resolved(by: FailingResolver(error: failure), on: [])
    }
    #expect(error?.description == "advertise-addr: \(failure); \(failure.remedy)")
    #expect(error?.remedy == failure.remedy)
    #expect(error?.isTemporary == true)
  }
}
