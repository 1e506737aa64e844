// Written against the product JoinDiscovery of 3f4969f: address templates, alone and in a lookup.
import AddressTemplate
import CloudHTTP
import JoinDiscovery
import JoinPrimitives
import JoinProviders
import Logging
import NameResolution

let interfaces = [
  NetworkInterface(name: "lo", addresses: [.loopbackV4]),
  NetworkInterface(name: "eth0", addresses: ["203.0.113.5", "fd00::5"].compactMap { IPAddress($0) }),
  NetworkInterface(name: "eth1", addresses: ["10.0.0.5"].compactMap { IPAddress($0) }, isUp: false),
]
for (text, count) in [("{{ GetPrivateIP }}:8946", 3), ("{{ GetPrivateIP }}", 1), ("{{ Zebra }}", 3), ("{{", 3)] {
  do throws(AddressTemplateError) {
    print(try AddressTemplate.evaluate(text, interfaces: Array(interfaces.prefix(count))))
  } catch {
    switch error {
    case .unclosed(let text): print("unclosed", text)
    case .unknown(let name): print("unknown", name)
    case .noAddress: print("no address")
    }
  }
}
print(AddressTemplate.isTemplate("a"), AddressTemplate.privateAddress(of: interfaces)?.family == .v6)
print(NetworkInterface.all().contains { $0.name == "lo" && $0.isUp && $0.addresses.contains(.loopbackV4) })

let transport = AsyncHTTPTransport(environment: [:], files: LocalFileSystem())
let session = DiscoverySession(
  registry: BuiltinProviders.registry,
  context: DiscoveryContext(
    http: transport, resolver: SystemResolver(), files: LocalFileSystem(), environment: [:],
    logger: Logger(label: "example"))
) { [interfaces] in try AddressTemplate.evaluate($0, interfaces: interfaces) }
let report = await session.lookUp(try JoinEntry.parse("{{ GetPrivateIP }}:1")) { print($0.seeds.map(\.endpoint)) }
print(report.found, report.error == nil)
await transport.shutdown()
