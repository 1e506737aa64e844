import CloudHTTP
import FoundationEssentials
import JoinDiscovery
import JoinTestKit

@testable import ProgramTestKit

/// A simulated vCenter from the govmomi project. It records each call in a file before it answers.
struct VCSim: Sendable {
  static let program = BuiltTool.path("vcsim/vcsim")

  /// The content of the vCenter, in the JSON format that `Tests/Simulators/vcsim` reads.
  struct Inventory: Sendable, Encodable {
    var user = "dkron@vsphere.local"
    var password = "canary & <ü>\"'"
    var categories: [Category]
    /// The tags of a cluster, as an example of an object that is not a machine.
    var clusterTags: [String] = []
    var machines: [Machine]
    /// The files for the server certificate, its key and the recorded calls. `withVCSim` sets them.
    fileprivate(set) var certificate = ""
    fileprivate(set) var key = ""
    fileprivate(set) var calls = ""
  }

  /// A tag category with the names of its tags.
  struct Category: Sendable, Encodable {
    let name: String
    let tags: [String]
  }

  /// A virtual machine. Its tags have the form `category/name`.
  struct Machine: Sendable, Encodable {
    var name: String
    var powerState = "poweredOn"
    var tags: [String]
    var cards: [Card]
    /// Whether the machine is deleted although the vCenter still lists it under its tags.
    var gone = false
  }

  /// A network card as VMware Tools reports it.
  struct Card: Sendable, Encodable {
    var network = "VM Network"
    /// Negative for a card that exists only inside the guest.
    var device = 4000
    var connected = true
    /// Addresses in the format of old VMware Tools.
    var listed: [String] = []
    /// Addresses in the current format.
    var configured: [String] = []

    /// A card of a machine with current VMware Tools.
    init(_ addresses: String...) { configured = addresses }
    /// A card of a machine with old VMware Tools.
    init(listed addresses: String...) { listed = addresses }
    /// A bridge for containers inside the guest.
    init(bridge address: String) {
      (network, device, configured) = ("", -1, [address])
    }
  }

  let inventory: Inventory
  /// The host and port, as an entry gives them.
  let host: String
  /// The authority that signed the server certificate.
  let authority: TestAuthority

  /// Runs `body` and returns its result with the calls that it made, such as `GET /path` or `SOAP Method`.
  func calls<Result: Sendable>(of body: () async throws -> Result) async throws -> (result: Result, calls: [String]) {
    let before = try recordedCalls().count
    let result = try await body()
    return (result, Array(try recordedCalls().dropFirst(before)))
  }

  private func recordedCalls() throws -> [String] {
    try authority.text("calls").split(separator: "\n").map(String.init)
  }
}

/// Runs a vCenter with this inventory for as long as `body` runs.
func withVCSim<Result: Sendable>(
  _ inventory: VCSim.Inventory, _ body: (VCSim) async throws -> Result
) async throws -> Result {
  try await withTestAuthority(names: "IP:127.0.0.1") { authority in
    var inventory = inventory
    inventory.certificate = authority.path("server.pem")
    inventory.key = authority.path("server.key")
    inventory.calls = authority.path("calls")
    let path = authority.path("inventory.json")
    try JSONEncoder().encode(inventory).write(to: URL(filePath: path))
    // The simulator leaves temporary files behind. In this folder, they are removed with the authority.
    let environment = ["TMPDIR": authority.folder]
    return try await withProcess(VCSim.program, [path], environment: environment) { process in
      let line = try await process.waitForLine(containing: "listening on https://")
      let host = String(line.trimmingPrefix("listening on https://"))
      return try await body(VCSim(inventory: inventory, host: host, authority: authority))
    }
  }
}
