import JoinPrimitives
import Testing

@testable import LocalSystem

/// Creates an interface. Each address is a string with its prefix length.
private func interface(
  _ name: String, _ flags: NetworkInterface.Flags, _ addresses: [(String, Int)],
  defaultRouteFamilies: Set<IPAddress.Family> = []
) -> NetworkInterface {
  NetworkInterface(
    name: name, flags: flags,
    addresses: addresses.compactMap { text, length in IPAddress(text).map { .init($0, prefixLength: length) } },
    defaultRouteFamilies: defaultRouteFamilies)
}

/// The interfaces of a machine with Docker, a public address, a VPN and an interface that is down.
private let interfaces = [
  interface("lo", [.up, .loopback], [("127.0.0.1", 8), ("::1", 128)]),
  interface("docker0", [.up, .broadcast], [("172.17.0.1", 16)]),
  interface(
    "eth0", [.up, .broadcast], [("10.0.0.5", 24), ("fd00::5", 64), ("fe80::5%eth0", 64)],
    defaultRouteFamilies: [.v4]),
  interface("eth1", [.up, .broadcast], [("8.8.4.4", 28)]),
  interface("wg0", [.up, .pointToPoint], [("10.8.0.6", 32)]),
  interface("eth2", [.broadcast], [("10.9.9.9", 8)]),
]

@Suite("Address templates")
struct AddressTemplateTests {
  @Test(
    "Equal addresses keep their order, and another one can only win a tie among more than twelve",
    arguments: [
      (40, nil, "10.0.0.1"), (13, "10.0.0.7", "10.0.0.7"), (12, "10.0.0.7", "10.0.0.1"), (13, "10.1.0.1", "10.0.0.1"),
    ] as [(Int, String?, String)])
  func ties(count: Int, winner: String?, expected: String) throws {
    let addresses = [("10.1.0.1", 28)] + (1..<count).map { ("10.0.0.\($0)", 24) }
    let machine = [interface("eth0", [.up], addresses)]
    let tieWinner = winner.flatMap { IPAddress($0) }
    #expect(try AddressTemplate.render("{{ GetPrivateIP }}", interfaces: machine, tieWinner: tieWinner) == expected)
    let all = try AddressTemplate.render(#"{{ GetPrivateInterfaces | join "address" " " }}"#, interfaces: machine)
    #expect(all == (addresses.dropFirst() + addresses.prefix(1)).map(\.0).joined(separator: " "))
  }

  @Test(
    "A template has the same result as with go-sockaddr",
    arguments: [
      ("plain", "plain"),
      ("{{ GetPrivateIP }}", "10.0.0.5"),
      ("{{ GetPublicIP }}", "8.8.4.4"),
      // This function includes interfaces that are down. Large subnets come first.
      ("{{ GetPrivateIPs }}", "10.9.9.9 172.17.0.1 10.0.0.5 10.8.0.6 fd00::5"),
      (#"{{ GetInterfaceIP "docker" }}"#, "172.17.0.1"),
      (#"{{ GetInterfaceIP "eth9" }}"#, ""),
      (#"{{ GetDefaultInterfaces | include "type" "IPv6" | join "string" "," }}"#, "fd00::5/64,fe80::5/64"),
      (#"{{ . | include "network" "10.0.0.0/8" | exclude "name" "wg|eth2" | attr "address" }}"#, "10.0.0.5"),
      (#"{{ GetPrivateInterfaces | sort "type,-address" | limit 2 | join "name" " " }}"#, "docker0 wg0"),
      (#"{{ GetDefaultInterfaces | limit 1 | math "network" "-2" | attr "address" }}"#, "10.0.0.254"),
      (
        #"{{ range $i, $a := . | include "rfc" "1918" }}{{ $i }}:{{ $a.Name }} {{ end }}"#,
        "0:docker0 1:eth0 2:wg0 3:eth2 "
      ),
      (#"{{ with GetInterfaceIP "eth9" }}{{ . }}{{ else }}{{ GetPrivateIP }}{{ end }}"#, "10.0.0.5"),
      ("a {{- /* no spaces */ -}} b {{- 1 }}", "ab1"),
      ("{{ 15e-1 }} {{ 0x3p-1 }}", "1.5 1.5"),
      (#"{{ if and (gt (len .) 3) (eq "a" `a`) }}{{ printf "%03d|%q" 7 "x" }}{{ end }}"#, #"007|"x""#),
    ])
  func results(template: String, result: String) throws {
    #expect(try AddressTemplate.render(template, interfaces: interfaces) == result)
  }

  @Test(
    "An error has a position, and a suggestion for a misspelled word",
    arguments: [
      ("{{ GetPrivatIP }}", 3, "unknown function 'GetPrivatIP'; did you mean 'GetPrivateIP'?"),
      ("{{ if false }}{{ nonsense }}{{ end }}", 17, "unknown function 'nonsense'"),
      ("a {{ GetPrivateIP", 2, "'{{' is not closed"),
      ("{{ GetInterfaceIP 1 }}", 18, "'GetInterfaceIP' needs a string, not a value of type int"),
      (#"{{ . | attr "adress" }}"#, 7, "unknown attribute 'adress'; did you mean 'address'?"),
      (#"{{ . | math "mask" "-0" }}"#, 7, "invalid prefix length '-0'; use a number such as '24'"),
      (#"{{ . | include "nam" "x" }}"#, 7, "cannot filter by 'nam'; did you mean 'name'?"),
      (#"{{ . | include "name" "(?=x)" }}"#, 7, "cannot use the regular expression '(?=x)': '(?=' is not supported"),
      (#"{{ printf "%x" 1.5 }}"#, 3, "'printf' does not support '%x' for floating-point numbers; use '%v'"),
      ("{{ range . }}", 3, "'range' without '{{ end }}'"),
    ])
  func errors(template: String, offset: Int, message: String) {
    let error = #expect(throws: TemplateError.self) {
      try AddressTemplate.render(template, interfaces: interfaces)
    }
    #expect(error?.offset == offset)
    #expect(error?.message == message)
    #expect(error?.dependsOnAddresses == false)
  }

  @Test("The excerpt for an error shows the line and marks the position")
  func excerpt() {
    let template = "{{ . }}\n{{ wrong }}\n"
    let error = #expect(throws: TemplateError.self) { try AddressTemplate.render(template, interfaces: []) }
    #expect(error?.excerpt(of: template) == "{{ wrong }}\n   ^")
  }

  @Test(
    "An error says whether a valid template failed only because of the current addresses",
    arguments: ["{{ GetDefaultInterfaces }}", "{{ . | offset 1 }}", "{{ index . 0 }}"])
  func validTemplate(template: String) {
    let error = #expect(throws: TemplateError.self) { try AddressTemplate.render(template, interfaces: []) }
    #expect(error?.dependsOnAddresses == true)
  }

  @Test(
    "An IPv6 address gets brackets before a port, and the endpoint is nil if no address matches",
    arguments: [
      ("{{ GetPrivateIP }}:8946", "10.0.0.5:8946"),
      (#"{{ GetInterfaceIP "eth9" }}:8946"#, nil),
      (#"{{ GetInterfaceIP "eth9" }}"#, nil),
      (#"{{ . | include "address" "fd00" | attr "address" }}:8946"#, "[fd00::5]:8946"),
      (#"{{ . | include "address" "fd00" | attr "address" }}"#, "fd00::5"),
      // An endpoint without a template is returned unchanged.
      (":8946", ":8946"),
      ("::", "::"),
    ])
  func endpoints(template: String, endpoint: String?) throws {
    #expect(try AddressTemplate.evaluateEndpoint(template, interfaces: interfaces) == endpoint)
  }

  @Test(
    "A template that needs too much time or memory is rejected",
    arguments: [
      // Too many characters.
      String(repeating: "x", count: 10_001),
      // Too many levels of parentheses and blocks.
      "{{ \(String(repeating: "(", count: 51))1\(String(repeating: ")", count: 51)) }}",
      String(repeating: "{{ if 1 }}", count: 51) + String(repeating: "{{ end }}", count: 51),
      // The length of the string doubles 40 times.
      #"{{ $x := "1234567890" }}"# + String(repeating: "{{ $x = print $x $x }}", count: 40),
      // The nested loops would run 9^20 times, since `interfaces` has 9 addresses.
      String(repeating: "{{ range $ }}", count: 20) + String(repeating: "{{ end }}", count: 20),
      // The length of the list quadruples 40 times.
      #"{{ . "# + String(repeating: #"| include "type" "ip|ip|ip|ip" "#, count: 40) + "}}",
      // Too much padding.
      #"{{ printf "%99999d" 1 }}"#,
    ])
  func limits(template: String) {
    #expect(throws: TemplateError.self) { try AddressTemplate.render(template, interfaces: interfaces) }
  }

  @Test("This machine has a loopback interface")
  func loopback() throws {
    let loopback = try #require(NetworkInterface.all().first { $0.flags.contains(.loopback) })
    #expect(loopback.assignedAddresses.contains(.init(.loopbackV4, prefixLength: 8)))
    #expect(loopback.mtu > 0)
    #expect(loopback.hardwareAddress.isEmpty)
  }

  /// Go's own evaluator crashes with this template.
  @Test("A `range` cannot assign two values to one variable")
  func sameVariable() {
    #expect(throws: TemplateError.self) {
      try AddressTemplate.render("{{ range $, $ = GetAllInterfaces }}{{ end }}", interfaces: [])
    }
  }
}
