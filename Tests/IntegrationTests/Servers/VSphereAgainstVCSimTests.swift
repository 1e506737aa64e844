import CloudHTTP
import JoinPrimitives
import JoinTestKit
import LocalSystem
import Testing

@testable import JoinDiscovery
@testable import ProgramTestKit

@Suite("vSphere lookups against the vCenter simulator of govmomi", .realTime, .needs(VCSim.program, "openssl"))
struct VSphereAgainstVCSimTests {
  private static let tag = "dkron-role/dkron-server"
  private static let inventory = VCSim.Inventory(
    categories: [
      .init(name: "environment", tags: ["dkron-server", "test"]),
      .init(name: "dkron-role", tags: ["Dkron-Server", "dkron-agent", "dkron-server", "none"]),
    ],
    clusterTags: [tag],
    machines: [
      .init(name: "usual", tags: [tag], cards: [.init("10.0.0.1", "fe80::1")]),
      .init(name: "two cards", tags: [tag, "environment/test"], cards: [.init("203.0.113.2"), .init("10.0.0.2")]),
      .init(name: "<6> & only", tags: [tag], cards: [.init("fe80::3", "2001:db8::3")]),
      .init(name: "with containers", tags: [tag], cards: [.init(bridge: "172.17.0.1"), .init("10.0.0.4")]),
      .init(name: "old tools", tags: [tag], cards: [.init(listed: "10.0.0.5")]),
      .init(name: "off", powerState: "poweredOff", tags: [tag], cards: [.init("10.0.0.6")]),
      .init(name: "suspended", powerState: "suspended", tags: [tag], cards: [.init("10.0.0.7")]),
      .init(name: "no tools", tags: [tag], cards: []),
      .init(name: "link-local", tags: [tag], cards: [.init("169.254.0.9", "fe80::9")]),
      .init(name: "deleted", tags: [tag], cards: [.init("10.0.0.10")], gone: true),
      .init(name: "other tag", tags: ["dkron-role/dkron-agent"], cards: [.init("10.0.0.11")]),
      .init(name: "other case", tags: ["dkron-role/Dkron-Server"], cards: [.init("10.0.0.12")]),
      .init(name: "other category", tags: ["environment/dkron-server"], cards: [.init("10.0.0.13")]),
      .init(name: "no tag", tags: [], cards: [.init("10.0.0.14")]),
    ])

  /// Looks up machines by tag. Returns the report, the addresses with their machines in order, and the API calls.
  private func lookUp(
    at center: VCSim, _ transport: CurlTransport, category: String = "dkron-role", tag: String = "dkron-server",
    password: String? = nil, options: String = "insecure_ssl=true", log: LogCapture
  ) async throws -> (report: EntryReport, found: [String], calls: [String]) {
    let entry =
      "provider=vsphere host=\(center.host) category_name=\(category) tag_name=\(tag) "
      + "user=\(center.inventory.user) password=@env:CANARY \(options)"
    let (result, calls) = try await center.calls {
      try await transport.lookUp(
        entry, environment: ["CANARY": password ?? center.inventory.password],
        files: ["/ca.pem": center.authority.text("ca.pem")], log: log)
    }
    return (result.report, result.seeds.map { "\($0.address) \($0.name ?? "")" }.sorted(), calls)
  }

  @Test("A lookup finds the running machines with the tag, and counts the others by the reason for skipping them")
  func machines() async throws {
    let log = LogCapture()
    try await withVCSim(Self.inventory) { center in
      try await CurlTransport.with(environment: [:]) { transport in
        let all = try await lookUp(at: center, transport, log: log)
        #expect(all.report.error == nil)
        #expect(
          all.found == [
            "10.0.0.1 usual", "10.0.0.2 two cards", "10.0.0.4 with containers", "10.0.0.5 old tools",
            "2001:db8::3 <6> & only",
          ])
        // Nine machines and the cluster. The vCenter returns no row for the deleted machine, which still has the tag.
        #expect(all.report.rowCount == 10)
        let skipped = Dictionary(uniqueKeysWithValues: all.report.skipped.map { ($0.reason, $0.count) })
        #expect(
          skipped == [
            "not running": 2, "without a network reported by VMware Tools": 1,
            "without an address": 1,
            "not a virtual machine": 1,
          ])
        #expect(all.report.warnings.contains { $0.hasPrefix("1 of 10 machines with the tag are not visible") })
        #expect(
          all.report.origin
            == "https://\(center.host), user dkron@vsphere.local, password from @env:CANARY in the entry")
        #expect(Self.kinds(all.calls) == Self.completeLookup)

        for (type, expected) in [
          ("private_v4", ["10.0.0.1 usual", "10.0.0.2 two cards", "10.0.0.4 with containers", "10.0.0.5 old tools"]),
          ("public_v4", ["203.0.113.2 two cards"]), ("public_v6", ["2001:db8::3 <6> & only"]),
        ] {
          let some = try await lookUp(
            at: center, transport, options: "insecure_ssl=true address_type=\(type)", log: log)
          #expect(some.found == expected, "\(type)")
        }
        let agents = try await lookUp(at: center, transport, tag: "dkron-agent", log: log)
        #expect(agents.found == ["10.0.0.11 other tag"])
        let otherCategory = try await lookUp(at: center, transport, category: "environment", log: log)
        #expect(otherCategory.found == ["10.0.0.13 other category"])
      }
    }
    #expect(!log.text.contains("canary"))
  }

  @Test("An untrusted certificate and a wrong password, category or tag each have their own error")
  func mistakes() async throws {
    let log = LogCapture()
    try await withVCSim(Self.inventory) { center in
      try await CurlTransport.with(environment: [:]) { transport in
        let untrusted = try await lookUp(at: center, transport, options: "", log: log)
        #expect(untrusted.report.error?.code == .unreachable)
        #expect(untrusted.report.error?.message.contains("certificate") == true)
        #expect(untrusted.report.error?.remedy.hasPrefix("set cacert=") == true)
        #expect(untrusted.calls == [])

        let trusted = try await lookUp(at: center, transport, tag: "dkron-agent", options: "cacert=/ca.pem", log: log)
        #expect(trusted.found == ["10.0.0.11 other tag"])

        let password = try await lookUp(at: center, transport, password: "canary", log: log)
        #expect(password.report.error?.code == .denied)
        #expect(password.report.error?.message.contains("does not accept user dkron@vsphere.local") == true)
        #expect(Self.kinds(password.calls) == ["POST /api/session", "POST /rest/com/vmware/cis/session"])

        let category = try await lookUp(at: center, transport, category: "dkron-roles", log: log)
        #expect(category.report.error?.code == .configuration)
        #expect(category.report.error?.message.contains("no tag category 'dkron-roles'") == true)
        #expect(
          Self.kinds(category.calls) == [
            "POST /api/session", "POST /rest/com/vmware/cis/session", "GET /rest/com/vmware/cis/tagging/category",
            "GET /rest/com/vmware/cis/tagging/category/ID", "DELETE /rest/com/vmware/cis/session",
          ])

        let tag = try await lookUp(at: center, transport, tag: "DKRON-SERVER", log: log)
        #expect(tag.report.error?.code == .configuration)
        #expect(tag.report.error?.message.contains("no tag 'DKRON-SERVER' in the category 'dkron-role'") == true)
        #expect(tag.calls.last == "DELETE /rest/com/vmware/cis/session")

        let unused = try await lookUp(at: center, transport, tag: "none", log: log)
        #expect(unused.report.error == nil)
        #expect(unused.report.rowCount == 0)
        #expect(!unused.calls.contains { $0.hasPrefix("SOAP") })
      }

      // With the root certificate in a file, the lookup needs no insecure_ssl and does not mention it.
      let roots = Environment(["SSL_CERT_FILE": center.authority.path("ca.pem")])
      try await CurlTransport.with(environment: roots) { transport in
        let trusted = try await lookUp(at: center, transport, options: "", log: log)
        #expect(trusted.found.count == 5)
        #expect(!trusted.report.warnings.contains { $0.contains("insecure_ssl") })
      }
    }
    #expect(!log.text.contains("canary"))
  }

  @Test("A lookup reads the properties of a thousand machines page by page")
  func manyMachines() async throws {
    let machines = (0..<1000).map {
      VCSim.Machine(name: "m\($0)", tags: [Self.tag], cards: [.init("10.1.\($0 / 250).\($0 % 250 + 1)")])
    }
    let categories = [VCSim.Category(name: "dkron-role", tags: ["dkron-server"])]
    try await withVCSim(VCSim.Inventory(categories: categories, machines: machines)) { center in
      try await CurlTransport.with(environment: [:]) { transport in
        let all = try await lookUp(at: center, transport, log: LogCapture())
        #expect(all.report.error == nil)
        #expect(all.report.found == 1000)
        #expect(Set(all.found).count == 1000)
        // A request names up to 500 machines, and a response contains up to 100 of them.
        let counts = Dictionary(grouping: all.calls.filter { $0.hasPrefix("SOAP") }) { $0 }.mapValues(\.count)
        #expect(
          counts == [
            "SOAP Login": 1, "SOAP RetrievePropertiesEx": 2, "SOAP ContinueRetrievePropertiesEx": 8, "SOAP Logout": 1,
          ])
      }
    }
  }

  private static let completeLookup: Set = [
    "POST /api/session",
    "POST /rest/com/vmware/cis/session",
    "GET /rest/com/vmware/cis/tagging/category",
    "GET /rest/com/vmware/cis/tagging/category/ID",
    "POST /rest/com/vmware/cis/tagging/tag/ID?~action=list-tags-for-category",
    "GET /rest/com/vmware/cis/tagging/tag/ID",
    "POST /rest/com/vmware/cis/tagging/tag-association/ID?~action=list-attached-objects",
    "DELETE /rest/com/vmware/cis/session",
    "SOAP Login", "SOAP RetrievePropertiesEx", "SOAP Logout",
  ]

  /// Returns the different calls, without the IDs of categories and tags.
  private static func kinds(_ calls: [String]) -> Set<String> {
    Set(calls.map { $0.replacing(/id:[^?]+/, with: "ID") })
  }
}
